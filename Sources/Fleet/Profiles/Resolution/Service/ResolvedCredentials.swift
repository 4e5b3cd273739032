internal import Diagnostics
internal import FleetModel

/// What a service's `credentials` come to on one node.
struct ResolvedCredentials {
  /// Where the service finds the files of each credential.
  var paths: [Name: Evaluation.CredentialPaths] = [:]
  /// The files that the node must get. A change to one of them restarts the service.
  var deliveries: [Delivery] = []
  /// The files of which systemd gives the service a copy.
  var systemdCredentials: [Credential] = []
  var report: Report = .init()
}
