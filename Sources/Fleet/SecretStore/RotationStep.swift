/// How far the rotation of a CA goes.
public enum RotationStep: String, CaseIterable, Sendable {
  /// Nodes trust both CAs; the old one signs.
  case trust
  /// Nodes trust both CAs; the new one signs.
  case sign
  /// Nodes trust only the new CA.
  case retire

  /// The step after this one.
  public var next: RotationStep? { Self.allCases.drop { $0 != self }.dropFirst().first }
}
