internal import Diagnostics
internal import FleetModel
internal import YAMLSources

/// One entry of `inputs`.
struct InputDecoder {
  private static let pinKeys = ["rev", "nar-hash", "last-modified"]

  let name: Sourced<Name>
  let node: YAMLNode
  var report = Report()

  mutating func decode() -> FlakeInput? {
    guard var input = node["url"] == nil ? fromGitHub() : fromURL() else { return nil }
    add("dir", to: &input)
    input.isFlake = node.sourced("flake", Grammar.truth)?.value ?? true
    if !input.isFlake {
      refuse("follows", "an input that is not a flake has no inputs")
      refuse("dir", "an input that is not a flake has no flake.nix for `dir` to find")
      if FlakeInput.standard.contains(where: { $0.name.value == name.value }) {
        refuse("flake", "\(name.value) must be a flake: the nodes' systems come from it")
      }
    }
    return input
  }

  private mutating func fromURL() -> FlakeInput? {
    guard node["github"] == nil else {
      refuse("github", "input \(name.value) has both github and url")
      return nil
    }
    guard let url = node.text("url"), let source = FlakeReference(url: url.value) else { return nil }
    var input = FlakeInput(name: name, url: url, source: source, follows: node.list("follows", Name.init))
    for key in Self.pinKeys.dropFirst() {
      refuse(key, "\(key) only works with github; flake.lock has it for a url")
    }
    for key in ["ref", "rev"] {
      if source.kind == .path || source.kind == .download {
        refuse(key, "\(key) only works with a repository, such as git+https://…")
      } else {
        add(key, to: &input)
      }
    }
    input.branch = node.text("ref")
    return input
  }

  private mutating func fromGitHub() -> FlakeInput? {
    if node["github"] == nil, case .mapping(let entries) = node.content,
      entries.allSatisfy({ InputKeys.schema.field(named: $0.key) != nil })
    {
      report.add(.missingOneOf(["url", "github"], of: "input \(name.value)", at: node.span))
    }
    guard let repository = node.text("github") else { return nil }
    return FlakeInput(
      name: name, github: repository, branch: node.text("ref"), pin: pin(),
      follows: node.list("follows", Name.init))
  }

  private mutating func pin() -> Sourced<FlakeInput.Pin>? {
    let missing = Self.pinKeys.filter { node[$0] == nil }
    if !missing.isEmpty, missing.count < Self.pinKeys.count {
      report.add(
        Diagnostic(
          ProfileRules.exclusiveKeys,
          "input \(name.value) is only partly pinned: \(missing.joined(separator: ", ")) missing",
          at: node.span,
          help: "copy all of \(Self.pinKeys.joined(separator: ", ")) from flake.lock, or remove them all"))
    }
    guard let hash = node.text("nar-hash"), let modified = node.integer("last-modified") else { return nil }
    return node.sourced("rev") {
      FlakeInput.Pin(revision: $0, narHash: hash.value, lastModified: modified.value)
    }
  }

  /// Makes a key a parameter of the URL. The grammars of these keys allow nothing that needs encoding.
  private mutating func add(_ key: String, to input: inout FlakeInput) {
    guard let value = node[key]?.scalarText else { return }
    guard input.source[key] == nil else {
      return refuse(key, "the url of \(name.value) already has a \(key)")
    }
    input.url.value += "\(input.url.value.contains("?") ? "&" : "?")\(key)=\(value)"
    input.source = FlakeReference(input.source.attributes.merging([key: value]) { $1 })
  }

  private mutating func refuse(_ key: String, _ message: String) {
    guard let value = node[key] else { return }
    report.add(
      Diagnostic(
        ProfileRules.exclusiveKeys, message, at: value.span,
        help: "remove `\(key)`, or set `\(key): null` if it comes from the fleet in `uses`"))
  }
}
