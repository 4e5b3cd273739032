/// The unpinned host keys that a plan needs, as they are offered to the operator.
public struct PinOffer: Sendable {
  /// The fingerprint that each node presents.
  public let pins: [(node: String, fingerprint: String)]
  /// The comparison with the operator's own known_hosts, and the command that pins the keys.
  public let instructions: String
  /// The text to show before a prompt, or `nil` if the operator's own known_hosts contradicts a key.
  public let promptText: String?
}
