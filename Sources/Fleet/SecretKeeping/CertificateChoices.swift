public import FleetModel
internal import SecretGeneration
public import SecretStore

/// What an operator wants of certificates, beyond renewing those that are due.
public struct CertificateChoices {
  public var renewsAll = false
  /// Whether all are renewed, each with a new private key.
  public var replacesKeys = false
  public var clients: [(name: Name, authority: Name)] = []
  public var rotation: (authority: Authority, step: RotationStep)?

  public init() {}

  var renewal: MintingRequest.Renewal { replacesKeys ? .withNewKeys : renewsAll ? .all : .due }
}
