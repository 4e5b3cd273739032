public import Diagnostics
internal import UnitGraphs

extension HostUnits {
  /// Adds the units of Debian's packages, each written as `NAME` or `NAME/RELEASE`.
  public mutating func include(packages words: [String]) throws(CommandFailure) {
    guard !words.isEmpty else { return }
    guard !stock.isClosed, stock.manager == .system else {
      throw .usage(
        "--with adds to the units of a system, so it cannot be used with --closed or a user's units",
        help: "remove --with")
    }
    var packages: [SystemPackage] = []
    for word in words {
      let entries = try Self.entries(for: word)
      if let other = packages.first(where: { $0.excludes(entries[0]) || $0.name == entries[0].name }) {
        throw .usage("a host cannot have \(word) beside \(other.name)", help: "name only one of them")
      }
      packages += entries
    }
    stock = stock.including(packages: packages)
  }

  private static func entries(for word: String) throws(CommandFailure) -> [SystemPackage] {
    let parts = word.split(separator: "/", maxSplits: 1, omittingEmptySubsequences: false).map(String.init)
    let releases = SystemPackage.releases
    guard let release = parts.count == 1 ? releases.first : Int(parts[1]), releases.contains(release) else {
      throw .usage(
        "--with \(word) names an unknown Debian release",
        help: "write " + releases.map { "\(parts[0])/\($0)" }.joined(separator: " or "))
    }
    let entries = SystemPackage.entries(named: parts[0], release: release)
    guard !entries.isEmpty else {
      throw .usage(
        "the units of the package \(parts[0]) are not known",
        help: "name one of: " + SystemPackage.names.joined(separator: ", "))
    }
    return entries
  }
}
