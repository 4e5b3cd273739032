internal import Bundles
internal import Diagnostics
internal import Encodings
internal import FleetModel

/// A group as one of its voters sees it: where it can ask each voter whether it runs and is ready.
struct VoterGroup {
  /// The ways to ask one voter.
  private struct Voter {
    let node: Name
    /// `HOST/PORT` for each TCP port that accepts connections only while the voter runs.
    var endpoints: [String] = []
    /// The readiness check, if it can be sent to this voter.
    var probe: String?

    var json: JSONValue {
      .object([
        "node": .string(node.description), "endpoints": .string(endpoints.joined(separator: " ")),
        "probe": probe.map(JSONValue.string),
      ])
    }
  }

  let service: Service
  private let group: QuorumGroup
  private let own: Voter
  /// The other voters that can be asked.
  private let others: [Voter]

  /// Returns `nil` if the node does not have the group's service.
  init?(_ group: QuorumGroup, seenFrom node: Node, in evaluation: Evaluation) {
    guard let service = node.services.first(where: { $0.name.value == group.service.value }) else {
      return nil
    }
    self.service = service
    self.group = group
    // On NixOS, the installer has no release that would name the certificates.
    let readiness = service.health.ready.flatMap { $0.usesTLS && node.target.isNixOS ? nil : $0 }
    own = Self.voter(evaluation.entry, of: service, readiness: readiness, in: evaluation)
    others = group.voters.filter { $0.value != node.name.value }.compactMap {
      evaluation.context.entry($0.value)
    }
    .map { Self.voter($0, of: service, readiness: readiness, in: evaluation) }.filter {
      !$0.endpoints.isEmpty
    }
  }

  var name: Name { group.name.value }
  /// Whether enough other voters can be asked to prove a majority.
  var canAskMajority: Bool { others.count >= group.majority }

  /// The description that backup-majority.sh reads.
  var json: JSONValue {
    let localProbe = own.probe == nil ? nil : service.health.ready?.operand(sentTo: nil)
    return .object([
      "service": .string(service.name.value.description), "units": .strings(service.startedUnits),
      "majority": .integer(group.majority), "localProbe": localProbe.map(JSONValue.string), "own": own.json,
      "others": .array(others.map(\.json)),
    ])
  }

  /// Returns how the node of `evaluation` can ask a voter.
  private static func voter(
    _ peer: NodeEntry, of service: Service, readiness: Health.Probe?, in evaluation: Evaluation
  ) -> Voter {
    var voter = Voter(node: peer.name.value)
    for port in evaluation.reachableEndpoints(of: service.name.value, on: peer).map(\.port) {
      // systemd accepts connections at a socket even while its service is stopped.
      guard let ownPort = service.ports.first(where: { $0.name.value == port.name.value }),
        port.transport == .tcp, ownPort.socket == nil
      else { continue }
      // A node's own name may lead to its loopback interface, so the address comes first.
      let network = evaluation.requiredNetwork(for: port, on: peer)?.value
      let address = evaluation.commonNetwork(with: peer, wanted: network)?.address
      let name = evaluation.context.fleet.fullName(of: peer)
      voter.endpoints.append("\(address?.description ?? name)/\(port.number.value)")
      guard let readiness, readiness.asksOverHTTP(at: ownPort.number.value) else { continue }
      voter.probe = readiness.operand(sentTo: "\(address?.bracketed ?? name):\(port.number.value)")
    }
    return voter
  }
}

extension Health.Probe {
  fileprivate var usesTLS: Bool { if case .http(_, let isSecure, _, _) = kind { isSecure } else { false } }

  /// Returns whether the probe sends a request to this port.
  fileprivate func asksOverHTTP(at port: PortNumber) -> Bool {
    guard case .http(let url, _, _, _) = kind else { return false }
    return url.value.split(separator: "/").dropFirst().first?.hasSuffix(":\(port)") == true
  }

  /// Returns an HTTP probe as an operand of `imagegen-install probe`, with another `HOST:PORT` unless that is `nil`.
  fileprivate func operand(sentTo authority: String?) -> String? {
    guard case .http(let url, _, let fields, let body) = kind else { return nil }
    var parts = url.value.split(separator: "/", omittingEmptySubsequences: false).map(String.init)
    parts[2] = authority ?? parts[2]
    var probe = BundleManifest.Probe(
      .http(url: parts.joined(separator: "/"), fields: fields, body: body), quorum: nil)
    probe.statuses = statuses.map(\.value)
    probe.followsRedirects = followsRedirects
    probe.headers = headers.map { ($0.name, $0.value.value) }
    return probe.operand
  }
}
