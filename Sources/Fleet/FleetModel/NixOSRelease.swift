/// A release of NixOS: `25.11`.
public struct NixOSRelease: Hashable, Comparable, Sendable, CustomStringConvertible {
  /// Without the century.
  public let year: Int
  public let month: Int

  public init(year: Int, month: Int) { (self.year, self.month) = (year, month) }

  /// Reads `25.11`.
  public init?(_ text: some StringProtocol) {
    let parts = text.split(separator: ".", omittingEmptySubsequences: false)
    guard parts.count == 2, parts.allSatisfy({ $0.utf8.count == 2 }), let year = Int(parts[0]),
      let month = Int(parts[1]), (1...12).contains(month)
    else { return nil }
    self.init(year: year, month: month)
  }

  /// The release of a branch, a tag or a channel's archive: `nixos-25.11-small`, `release-25.11`, `25.11`. `nil` for others.
  public init?(of source: FlakeReference) {
    guard let path = source["ref"] ?? (source.kind == .download ? source["url"] : nil) else { return nil }
    let releases = path.split(separator: "/").compactMap { part -> NixOSRelease? in
      let words = part.split(separator: "-")
      let isBranch = words.count > 1 && ["nixos", "release", "nixpkgs"].contains(words[0])
      return NixOSRelease(isBranch ? words[1].prefix(5) : part)
    }
    guard let release = releases.last else { return nil }
    self = release
  }

  /// What new fleets start on.
  public static let newest = NixOSRelease(year: 26, month: 11)

  private static let systemd = [
    ("21.11", 249), ("22.05", 250), ("22.11", 251), ("23.05", 253), ("23.11", 254), ("24.05", 255),
    ("24.11", 256), ("25.05", 257), ("25.11", 258), ("26.05", 260), ("26.11", 261),
  ]

  /// The version of systemd that it has at least.
  public var systemdVersion: Int {
    let name = description
    return Self.systemd.last { $0.0 <= name }?.1 ?? Target.oldestSystemdVersion
  }

  public var description: String { "\(year).\(month < 10 ? "0" : "")\(month)" }

  public static func < (one: NixOSRelease, other: NixOSRelease) -> Bool {
    (one.year, one.month) < (other.year, other.month)
  }
}
