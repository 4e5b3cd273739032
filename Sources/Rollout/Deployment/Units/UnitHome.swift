internal import Bundles
internal import NodeConnections

/// The `HOME` that systemd gives to the processes of a unit.
struct UnitHome: Sendable {
  /// The directory as the unit names it, which may have specifiers.
  let pattern: String
  let path: String
  /// Whether the unit's sandbox hides the directory, so that its processes cannot have used it.
  let isHidden: Bool

  /// The directories that `ProtectHome=` hides.
  private static let protectedDirectories: [String] = ["/home", "/root", "/run/user"]

  /// Finds the home of a unit. Returns `nil` if it has none, or only the root directory.
  ///
  /// An environment file takes precedence over `Environment=`, and that over the account.
  init?(
    of unit: String, definition: UnitDefinition, homesByFile: [String: String],
    homesByAccount: [String: String]
  ) {
    let lines = UnitText.assignments(definition.text)
    // An empty assignment resets a list.
    let values = { (key: String) -> [String] in
      let all = lines.filter { $0.key == key }.map(\.value)
      return all.suffix(from: all.lastIndex(of: "").map { $0 + 1 } ?? 0).flatMap(UnitText.words)
    }
    let expand = { (text: String) in Self.expandSpecifiers(in: text, of: unit) }
    let fromFile = values("EnvironmentFile").compactMap {
      homesByFile[expand(String($0.trimmingPrefix("-")))]
    }.last
    let fromUnit = values("Environment").last { $0.hasPrefix("HOME=") }.map {
      String($0.trimmingPrefix("HOME="))
    }
    let fromAccount = values("User").last.flatMap { homesByAccount[expand($0)] }
    guard let pattern = fromFile ?? fromUnit ?? fromAccount, expand(pattern).hasPrefix("/") else {
      return nil
    }
    let path = "/" + expand(pattern).split(separator: "/").joined(separator: "/")
    guard path != "/" else { return nil }
    self.pattern = pattern
    self.path = path

    let contains = { (outer: String, inner: String) in (inner + "/").hasPrefix(outer + "/") }
    let boundPaths = values("BindPaths").map { String($0.trimmingPrefix("-")) }
    isHidden =
      ["yes", "true", "on", "1", "tmpfs"].contains(values("ProtectHome").last ?? "")
      && Self.protectedDirectories.contains { contains($0, path) }
      && !boundPaths.contains { contains($0, path) || contains(path, $0) }
  }

  /// Replaces the specifiers that name a unit's instance or its state. Any other one stays as it is.
  private static func expandSpecifiers(in text: String, of unit: String) -> String {
    let instance = unit.dropLast(".service".count).drop { $0 != "@" }.dropFirst()
    return text.split(separator: "%%", omittingEmptySubsequences: false)
      .map { $0.replacing("%i", with: instance).replacing("%S", with: "/var/lib") }.joined(separator: "%")
  }
}
