internal import FleetModel

/// Where a root file system's packages come from, and where the installed node gets its updates. The two may differ.
struct PackageSources {
  private let mirrors: Mirrors
  /// What the build uses.
  let build: RootOptions.Mirror

  init(_ mirrors: Mirrors, _ option: RootOptions.Mirror?) {
    self.mirrors = mirrors
    build = option ?? .url(mirrors.main?.value ?? Mirrors.debian)
  }

  /// What the node keeps.
  var kept: RootOptions.Mirror { mirrors.main.map { .url($0.value) } ?? build }

  /// The archive of security updates that is added to the node's sources; `nil` if they have one, or get none.
  var keptSecurity: String? { security(beside: kept) }

  /// The same for the build. A snapshot of Debian's archive is repeatable only with that of its security updates.
  var buildSecurity: String? {
    guard let url = security(beside: build) else { return nil }
    guard case .url(let main) = build, url == Mirrors.debianSecurity, Self.isSnapshot(main),
      main.contains("/archive/debian/")
    else { return url }
    return main.replacing("/archive/debian/", with: "/archive/debian-security/")
  }

  private func security(beside mirror: RootOptions.Mirror) -> String? {
    let listed: [Substring] = if case .sources(let text) = mirror { Self.words(of: text) } else { [] }
    switch mirrors.security {
    case .none: return nil
    case .debian: return listed.contains(where: Self.isSecuritySuite) ? nil : Mirrors.debianSecurity
    case .archive(let url): return listed.contains(url.value[...]) ? nil : url.value
    }
  }

  /// The archives among the node's sources.
  var keptURLs: [String] {
    switch kept {
    case .url(let url): [url]
    case .sources(let text):
      Self.words(of: text).filter { $0.contains(":/") && !$0.contains("=") }.map(String.init)
    }
  }

  /// Whether an archive's address names a moment, as in `…/archive/debian/20260101T000000Z`.
  static func isSnapshot(_ url: String) -> Bool {
    url.split(separator: "/").contains { part in
      part == "snapshot.debian.org" || part.map { $0.isNumber ? "0" : $0 } == Array("00000000T000000Z")
    }
  }

  private static func isSecuritySuite(_ word: Substring) -> Bool {
    word.hasSuffix("-security") && !word.contains("/")
  }

  private static func words(of sources: String) -> [Substring] {
    sources.split(whereSeparator: \.isNewline).flatMap {
      $0.prefix { $0 != "#" }.split(whereSeparator: \.isWhitespace)
    }
  }
}
