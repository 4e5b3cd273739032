internal import Diagnostics
internal import FleetAccess
internal import FleetModel
internal import NodeConnections

/// The unpinned host keys that a plan needs, as they are offered to the operator.
public struct PinOffer: Sendable {
  /// The fingerprint that each node presents.
  public let pins: [(node: String, fingerprint: String)]
  /// The comparison with the operator's own known_hosts, and the command that pins the keys.
  public let instructions: String
  /// The text to show before a prompt, or `nil` if the operator's own known_hosts contradicts a key.
  public let promptText: String?

  /// Creates the offer for the keys that the nodes present.
  ///
  /// - Parameter retryCommand: The command line to which the instructions add a `--pin` for each key.
  init(keys: [Name: OfferedKey], retryCommand: String) {
    let sortedKeys = keys.sorted { $0.key < $1.key }
    let trustedNodes = sortedKeys.filter(\.value.isTrusted).map(\.key)
    let contradictedNodes = sortedKeys.filter(\.value.isContradicted).map(\.key)
    pins = sortedKeys.map { node, key in (node.description, key.shown.fingerprint) }

    var introduction = ["These host keys are not pinned."]
    if !trustedNodes.isEmpty {
      introduction.append("Your own known_hosts already has the same key for \(trustedNodes.listed).")
    }
    if !contradictedNodes.isEmpty {
      introduction.append(
        "Warning: your own known_hosts has a different key for \(contradictedNodes.listed).")
    }
    let areAllTrusted = trustedNodes.count == keys.count
    let comparison = "Compare \(trustedNodes.isEmpty ? "them" : "the others") with the machines' consoles"

    let request = areAllTrusted ? "To pin them, run:" : "\(comparison), then run:"
    let command = retryCommand + pins.map { " \\\n  --pin \($0.node)=\($0.fingerprint)" }.joined()
    instructions = "\n" + (introduction + [request, command]).joined(separator: "\n")

    var promptLines = introduction + pins.map { "  \($0.node)  \($0.fingerprint)" }
    if !areAllTrusted { promptLines.append("\(comparison).") }
    promptText = contradictedNodes.isEmpty ? promptLines.joined(separator: "\n") : nil
  }
}
