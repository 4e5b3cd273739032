/// A package that two NixOS systems have in different versions.
public struct VersionChange: Hashable, Sendable {
  public let name: String
  public let former: String
  public let next: String

  /// Reads a line of `nix store diff-closures`, such as `curl: 8.1.0 → 8.2.1, +12.3 KiB`.
  ///
  /// Returns `nil` for a package that is only added, removed or rebuilt.
  init?(line: String) {
    let sides = line.split(separator: " → ", maxSplits: 1)
    guard sides.count == 2, let colon = sides[0].firstRange(of: ": ") else { return nil }
    // A size has a space in it. Nix writes `∅` for no package, and `ε` for one without a version.
    let versions = { (list: Substring) in
      list.split(separator: ", ").filter { !$0.contains(" ") && $0 != "∅" && $0 != "ε" }.joined(
        separator: ", ")
    }
    name = String(sides[0][..<colon.lowerBound])
    former = versions(sides[0][colon.upperBound...])
    next = versions(sides[1])
    guard !former.isEmpty, !next.isEmpty else { return nil }
  }
}
