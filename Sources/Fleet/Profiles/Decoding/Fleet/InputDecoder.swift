internal import Diagnostics
internal import FleetModel
internal import YAMLSources

/// Reads an entry of a fleet's `inputs`.
struct InputDecoder {
  /// The keys that together pin an input from GitHub.
  private static let pinKeys: [any KeyDeclaration] = [
    InputKeys.rev, InputKeys.narHash, InputKeys.lastModified,
  ]

  let name: Sourced<Name>
  let node: YAMLNode
  /// The findings about keys that are missing or contradict each other.
  private(set) var report: Report = .init()

  /// Returns the input, or `nil` if it does not have exactly one of `url` and `github`.
  mutating func decodeInput() -> FlakeInput? {
    guard var input = node.contains(InputKeys.url) ? decodeURLInput() : decodeGitHubInput() else {
      return nil
    }
    addURLParameter(InputKeys.dir, to: &input)
    input.isFlake = node[InputKeys.flake].value
    if !input.isFlake {
      reportIfSet(InputKeys.follows, message: "an input that is not a flake has no inputs")
      reportIfSet(InputKeys.dir, message: "an input that is not a flake has no flake.nix for `dir` to find")
      if FlakeInput.standard.contains(where: { $0.name.value == name.value }) {
        reportIfSet(
          InputKeys.flake, message: "\(name.value) must be a flake: the nodes' systems come from it")
      }
    }
    return input
  }

  /// Returns an input that has `url`, with its `ref` and `rev` added to that URL.
  private mutating func decodeURLInput() -> FlakeInput? {
    guard !node.contains(InputKeys.github) else {
      reportIfSet(InputKeys.github, message: "input \(name.value) has both github and url")
      return nil
    }
    guard let url = node[InputKeys.url], let source = FlakeReference(url: url.value) else { return nil }
    var input = FlakeInput(name: name, url: url, source: source, follows: node[InputKeys.follows])
    for key in [InputKeys.narHash.field, InputKeys.lastModified.field] {
      reportIfSet(key, message: "\(key.name) only works with github; flake.lock has it for a url")
    }
    for key in [InputKeys.ref, InputKeys.rev] {
      if source.kind == .path || source.kind == .download {
        reportIfSet(key, message: "\(key.name) only works with a repository, such as git+https://…")
      } else {
        addURLParameter(key, to: &input)
      }
    }
    input.branch = node[InputKeys.ref]
    return input
  }

  /// Returns an input that has `github`. Reports that the key is missing, unless an unknown key may be a misspelling of it.
  private mutating func decodeGitHubInput() -> FlakeInput? {
    if !node.contains(InputKeys.github), case .mapping(let entries) = node.content,
      entries.allSatisfy({ InputKeys.schema.field(named: $0.key) != nil })
    {
      let sourceKeys = [InputKeys.url.name, InputKeys.github.name]
      report.add(.missingOneOf(sourceKeys, of: "input \(name.value)", at: node.span))
    }
    guard let repository = node[InputKeys.github] else { return nil }
    return FlakeInput(
      name: name, github: repository, branch: node[InputKeys.ref], pin: decodePin(),
      follows: node[InputKeys.follows])
  }

  /// Returns the pinned commit, or `nil` if one of its keys is missing. Reports an input that has only some of them.
  private mutating func decodePin() -> Sourced<FlakeInput.Pin>? {
    let missingKeys = Self.pinKeys.filter { !node.contains($0) }.map { $0.name }
    if !missingKeys.isEmpty, missingKeys.count < Self.pinKeys.count {
      let allKeys = Self.pinKeys.map { $0.name }.joined(separator: ", ")
      report.add(
        Diagnostic(
          ProfileRules.exclusiveKeys,
          "input \(name.value) is only partly pinned: \(missingKeys.joined(separator: ", ")) missing",
          at: node.span, help: "copy all of \(allKeys) from flake.lock, or remove them all"))
    }
    guard let revision = node[InputKeys.rev], let narHash = node[InputKeys.narHash],
      let lastModified = node[InputKeys.lastModified]
    else { return nil }
    return revision.map {
      FlakeInput.Pin(revision: $0, narHash: narHash.value, lastModified: lastModified.value)
    }
  }

  /// Adds a key that is set to the input's URL as a parameter, or reports that the URL already has it.
  ///
  /// The grammars of these keys allow nothing that needs encoding.
  private mutating func addURLParameter(_ key: Key<String>, to input: inout FlakeInput) {
    guard let value = node[key]?.value else { return }
    guard input.source[key.name] == nil else {
      return reportIfSet(key, message: "the url of \(name.value) already has a \(key.name)")
    }
    input.url.value += "\(input.url.value.contains("?") ? "&" : "?")\(key.name)=\(value)"
    input.source = FlakeReference(input.source.attributes.merging([key.name: value]) { $1 })
  }

  /// Reports an error at a key's value, if the input sets that key.
  private mutating func reportIfSet(_ key: some KeyDeclaration, message: String) {
    guard let value = node[written: key] else { return }
    report.add(
      Diagnostic(
        ProfileRules.exclusiveKeys, message, at: value.span,
        help: "remove `\(key.name)`, or set `\(key.name): null` if it comes from the fleet in `uses`"))
  }
}
