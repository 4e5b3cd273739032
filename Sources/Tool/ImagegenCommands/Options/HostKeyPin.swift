internal import CommandLineKit
internal import Deployment
internal import Diagnostics
internal import FleetAccess

/// The fingerprint of a node's SSH host key that the operator has confirmed.
struct HostKeyPin {
  let node: String
  let fingerprint: String

  /// Parses every `--pin NODE=FINGERPRINT` of a command line.
  static func parseAll(in arguments: ParsedArguments) throws -> [HostKeyPin] {
    try arguments.values(of: .pin).map { text in
      let parts = text.split(separator: "=", maxSplits: 1).map(String.init)
      guard parts.count == 2, parts[1].hasPrefix("SHA256:") else {
        throw CommandFailure.usage(
          "--pin needs NODE=SHA256:…, not \(text)",
          help: "run `\(imagegen: .deploy)` without --pin to see the keys")
      }
      return HostKeyPin(node: parts[0], fingerprint: parts[1])
    }
  }

  /// Stores the node's host key as trusted, provided that it has this fingerprint.
  nonisolated(nonsending) func store(in connectedFleet: ConnectedFleet) async throws {
    try await HostKeyPinning(fleet: connectedFleet).pin(
      connectedFleet.node(named: node), fingerprint: fingerprint)
  }
}
