internal import Diagnostics
internal import Encodings
public import FleetModel

/// An input as flake.nix and flake.lock have it.
extension FlakeInput {
  /// Whether its pin is all that a lock needs: nixpkgs has no inputs, and disko has only nixpkgs.
  public var isLockedByPin: Bool {
    guard pin != nil else { return false }
    let followed = follows.map(\.value)
    return !isFlake
      || Self.standard.contains { known in
        (known.name.value == name.value || known.source["repo"] == source["repo"])
          && known.follows.map(\.value) == followed
      }
  }

  /// The files of its copy, with their paths in the flake.
  public var filesInFlake: [OwnModule.File] {
    (copy?.files ?? []).map {
      .init(path: "inputs/\(name.value)/\($0.path)", bytes: $0.bytes, isExecutable: $0.isExecutable)
    }
  }

  var sourceInFlake: FlakeReference {
    guard source.relativePath != nil else { return source }
    return FlakeReference([
      "type": "path", "path": "./inputs/\(name.value)" + (source["dir"].map { "/" + $0 } ?? ""),
    ])
  }

  var attributes: JSONValue {
    let members = sourceInFlake.attributes.map { key, value in
      JSONValue.Member(key, FlakeReference.flags.contains(key) ? .bool(value == "1") : .string(value))
    }
    return JSONValue.object(members).sorted
  }

  /// With the pinned commit in place of the branch.
  var pinnedAttributes: JSONValue? {
    guard let pin = pin?.value, let members = attributes.members else { return nil }
    let pinned: [JSONValue.Member] = [
      .init("lastModified", .integer(pin.lastModified)), .init("narHash", .string(pin.narHash)),
      .init("rev", .string(pin.revision)),
    ]
    return .object(members.filter { $0.key != "ref" && $0.key != "rev" } + pinned)
  }

  /// Adds it to the `inputs` of a flake.
  func declare(in inputs: inout NixSet, atPin: Bool = false) {
    var options = NixSet()
    // Nix before 2.26 resolves a relative path only in a URL.
    let url = sourceInFlake.relativePath.map { Sourced("path:" + $0, self.url.origin) } ?? self.url
    // Versions of Nix read these differently in a URL, and then refuse each other's locks.
    let isAmbiguous =
      source.kind == .path ? source.relativePath == nil : source.kind == .repository && source["dir"] != nil
    if let spelled = atPin ? pinnedAttributes : isAmbiguous ? attributes : nil {
      for member in spelled.members ?? [] {
        options.add(member.key, to: Self.expression(member.value), url.origin)
      }
    } else if follows.isEmpty, isFlake {
      return inputs.add([name.value.description, "url"], to: .literal(url.value), url.origin)
    } else {
      options.add("url", url)
    }
    if !isFlake { options.add("flake", flag: false, name.origin) }
    for followed in follows {
      options.add(
        ["inputs", "\(followed.value)", "follows"], to: .literal("\(followed.value)"), followed.origin)
    }
    inputs.add(name.value.description, to: .set(options), name.origin)
  }

  private static func expression(_ value: JSONValue) -> NixExpression {
    if let number = value.number { return .integer(number) }
    return value.text.map { .literal($0) } ?? .boolean(value == .bool(true))
  }
}
