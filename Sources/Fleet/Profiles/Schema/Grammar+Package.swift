extension Grammar {
  /// An attribute of nixpkgs, or a package of a distribution.
  static let package: ScalarType = .init(
    "a package such as curl or python3Packages.requests", pattern: "^[A-Za-z0-9_][A-Za-z0-9_.+-]*$",
    isUnique: true
  ) { text in
    fileName.accepts(text) && text.utf8.first != 43 && text.utf8.first != 45
      && text.split(separator: ".", omittingEmptySubsequences: false).allSatisfy { !$0.isEmpty }
  }
}
