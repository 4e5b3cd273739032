/// What an operator chooses of a root file system, beyond the profile.
public struct RootOptions: Hashable, Sendable {
  /// Where the build gets its packages.
  public enum Mirror: Hashable, Sendable {
    case url(String)
    /// The text of a file of apt sources, in either format.
    case sources(String)
  }

  /// `nil` for the profile's, or else Debian's.
  public var mirror: Mirror?
  /// The paths of private keys that the root may have, although all its machines then share them.
  public var allowedKeys: [String] = []

  public init() {}
}
