/// The program that first-boot steps run on nodes of one architecture, as a build has found it.
public enum OnNodeProgram: Sendable {
  /// There is none that runs on such a node.
  case absent(reason: String, help: String)
  case bytes([UInt8])
}
