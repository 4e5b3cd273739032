internal import Diagnostics
internal import FleetModel
internal import YAMLSources

/// Collects the apt repositories of the fleet and of a node's services.
struct RepositoryResolution {
  static let otherReleaseRule: Rule = Rule(
    "PR201", "repository-of-other-release", stopsOnlyReleases: true,
    finds: "A repository whose suite names another release than the one that a node runs.",
    why:
      "apt would install packages that were built for other libraries, and may upgrade a part of the system.",
    example: "repositories: {pgdg: {url: …, key: …, suite: bookworm-pgdg}}  # for a node with Debian 13",
    instead: "repositories: {pgdg: {url: …, key: …, suite: trixie-pgdg}}  # or `other-release: true`")

  let node: Node
  let includedFiles: IncludedFileReader

  /// Returns the repositories of some entries, each once. One that has an error is left out.
  func resolve(_ entries: [(name: Sourced<Name>, node: YAMLNode)], record: inout ResolutionRecord)
    -> [Repository]
  {
    var repositories: [Repository] = []
    for (name, tree) in entries {
      guard let repository = includedFiles.readRepository(named: name, from: tree, record: &record) else {
        continue
      }
      record.report.merge(checkRelease(of: tree, named: name.value))
      guard let other = repositories.first(where: { $0.name.value == name.value }) else {
        repositories.append(repository)
        continue
      }
      guard other.lines != repository.lines else { continue }
      record.report.add(
        Diagnostic(
          ProfileRules.contradiction,
          "\(node.name.value) gets two different repositories named \(name.value)",
          at: name.span, related: other.name.span.map { [Label("the other one is here", at: $0)] } ?? [],
          help: "rename one of them", node: node.name.value.description))
    }
    return repositories
  }

  /// Returns an error if a word of the suite is the code name of another release.
  private func checkRelease(of tree: YAMLNode, named name: Name) -> Report {
    guard let system = KnownSystem.of(node.target.system.value), let own = system.apt?.suite,
      let suite = tree[RepositoryKeys.suite], !tree[RepositoryKeys.otherRelease].value
    else { return Report() }
    let words = suite.value.split { !$0.isLetter }.map(String.init)
    guard !words.contains(own), let other = words.first(where: KnownSystem.codeNames.contains) else {
      return Report()
    }
    return Report(
      Diagnostic(
        Self.otherReleaseRule,
        "repository \(name) is for \(other), but \(node.name.value) runs \(system.title)",
        at: suite.span,
        help: """
          write `suite: \(suite.value.replacing(other, with: own))`, or add `other-release: true` if these packages \
          are meant for it; in a service's `repositories`, an `override` can give some nodes another suite
          """,
        node: node.name.value.description))
  }
}
