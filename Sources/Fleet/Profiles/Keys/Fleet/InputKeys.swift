internal import Diagnostics
internal import FleetModel
internal import YAMLSources

/// `inputs`.
extension FleetSchema {
  static let input = ObjectSchema(
    "a flake input",
    [
      Field(
        "url", .scalar(reference), "Where it comes from. A relative path starts at the fleet's directory.",
        example: "\"github:ryantm/agenix\""),
      Field(
        "github", .scalar(repository),
        "Owner and repository, in place of `url`. `imagegen pin` also writes the commit of such an input to fleet.yaml.",
        example: "NixOS/nixpkgs"),
      Field("dir", .scalar(subdirectory), "Subdirectory with its flake.nix.", example: "nix"),
      Field(
        "flake", .scalar(Grammar.boolean), "Whether it is a flake. If not, modules get only its files.",
        default: .value("true"), example: "false"),
      Field(
        "ref", .scalar(branch), "Branch or tag to follow.",
        default: .described("the repository's default branch"), example: "nixos-25.11"),
      Field(
        "rev", .scalar(Grammar.revision), "Pinned commit.",
        example: "687f05a9184cad4eaf905c48b63649e3a86f5433"),
      Field(
        "nar-hash", .scalar(Grammar.narHash), "NAR hash of that commit's tree.",
        example: "sha256-vZJZjLo513IeI8hjzHFc6TDezUd4uCE2Eq4SNO3DNNg="),
      Field(
        "last-modified", .scalar(Grammar.integer(0...99_999_999_999, "seconds since 1970")),
        "Time of that commit, in seconds since 1970.", example: "1779102034"),
      Field(
        "follows", .list(.scalar(Grammar.name), minimum: 0),
        "Its inputs that follow this fleet's input of the same name.", example: "[nixpkgs]"),
    ])

  private static let reference = ScalarType(
    "a flake reference such as github:OWNER/NAME, git+ssh://git@HOST/PATH, git+file:///PATH or ./DIRECTORY",
    pattern: "^[^ #]+$"
  ) { FlakeReference(url: $0) != nil }

  private static let subdirectory = ScalarType(
    "a relative path such as nix/server", pattern: Grammar.sibling.pattern,
    normalize: PathText.normalizedDirectory
  ) {
    Grammar.relativePath.accepts($0) && Grammar.sibling.accepts($0)
  }

  private static let branch = ScalarType(
    "a branch or tag such as nixos-25.11", pattern: "^[A-Za-z0-9_][A-Za-z0-9_./-]*$"
  ) { text in
    text.utf8.count <= 200 && text.utf8.first != 45
      && text.split(separator: "/", omittingEmptySubsequences: false).allSatisfy {
        Grammar.fileName.accepts(String($0)) && !$0.contains("+") && !$0.hasPrefix(".")
      }
  }

  private static let repository = ScalarType(
    "an owner and a repository such as NixOS/nixpkgs", pattern: "^[A-Za-z0-9-]+/[A-Za-z0-9._-]+$"
  ) { text in
    let parts = text.split(separator: "/", omittingEmptySubsequences: false)
    return parts.count == 2 && parts.allSatisfy { Grammar.fileName.accepts(String($0)) && !$0.contains("+") }
      && parts[0].utf8.allSatisfy { $0 != 46 && $0 != 95 }
  }
}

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
      entries.allSatisfy({ FleetSchema.input.field(named: $0.key) != nil })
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
