/// The systemd that a graph is built for.
public struct SystemdVersion: Hashable, Sendable {
  /// A version that nobody has named. It behaves like systemd 252, but also knows the settings of later ones.
  public static let unknown: SystemdVersion = SystemdVersion(nil)
  private static let assumedNumber: Int = 252

  private let number: Int?

  public init(_ number: Int?) { self.number = number }

  /// Returns whether it has a change of behaviour that came with a version.
  func isAtLeast(_ version: Int) -> Bool { number ?? Self.assumedNumber >= version }

  /// Returns whether it knows a setting that came with a version.
  func knowsSetting(since version: Int) -> Bool { number.map { $0 >= version } ?? true }
}
