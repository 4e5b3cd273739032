/// Where a Debian that imagegen installs gets its packages.
public struct Mirrors: Sendable {
  /// Where security updates come from.
  public enum Security: Sendable {
    case debian
    case archive(Sourced<String>)
    /// Nowhere apart from the other sources.
    case none

    /// Its archive.
    public var url: String? {
      switch self {
      case .debian: Mirrors.debianSecurity
      case .archive(let url): url.value
      case .none: nil
      }
    }
  }

  /// Debian's own archives.
  public static let debian: String = "http://deb.debian.org/debian"
  public static let debianSecurity: String = "http://security.debian.org/debian-security"

  /// `nil` for the archive that the system was built from.
  public var main: Sourced<String>?
  public var security: Security = .debian

  public init() {}
}
