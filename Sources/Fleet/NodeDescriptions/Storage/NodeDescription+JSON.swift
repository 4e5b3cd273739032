internal import Artifacts
internal import Bundles
internal import Encodings

extension NodeDescription {
  /// The content of `description.json`.
  public var bytes: [UInt8] {
    let own = JSONValue.object([
      "tool": .string(toolVersion), "nixos": .bool(isNixOS), "identifiers": .strings(machine.identifiers),
      "hostId": machine.hostID.map(JSONValue.string), "zfs": .flag(machine.mayUseZFS),
      "data": .strings(dataDirectories), "packages": .strings(packages),
      "imports": .strings(ifAny: userModules.imports),
      "diskoFile": userModules.diskoFile.map(JSONValue.string),
    ])
    let lists = JSONValue.object([
      "units": .array(units.map(\.json)), "settings": .array(settings.map(\.json)),
    ])
    return DescriptionFormat.encode(.object([own, release.json, lists].flatMap { $0.members ?? [] }))
  }

  /// Reads the content of `description.json`.
  public init(bytes: [UInt8]) throws(DescriptionError) {
    self = try DescriptionFormat.decode(bytes, as: Self.init)
  }

  private init(_ json: JSONValue) throws(MissingJSONMember) {
    self.init()
    toolVersion = try json.required("tool", \.text)
    isNixOS = try json.required("nixos", \.boolean)
    machine.identifiers = try json.required("identifiers", \.texts)
    machine.hostID = try json.optional("hostId", \.text)
    machine.mayUseZFS = try json.optional("zfs", \.boolean) ?? false
    release = try ReleaseDescription(json)
    units = try json.requiredList("units", Unit.init)
    dataDirectories = try json.required("data", \.texts)
    packages = try json.required("packages", \.texts)
    userModules.imports = try json.optional("imports", \.texts) ?? []
    userModules.diskoFile = try json.optional("diskoFile", \.text)
    settings = try json.requiredList("settings", Setting.init)
  }
}

extension NodeDescription.Unit {
  fileprivate var json: JSONValue {
    .object([
      "name": .string(name), "role": .string(role.rawValue), "instances": .strings(ifAny: instances),
      "enabled": .bool(isEnabled), "existing": .flag(isExisting),
      "requires": .strings(ifAny: requires), "reads": .strings(reads),
      "reloads": canReload ? .strings(reloads) : nil, "sockets": .strings(ifAny: sockets),
      "followingTasks": .strings(ifAny: followingTasks),
    ])
  }

  fileprivate init(_ json: JSONValue) throws(MissingJSONMember) {
    try self.init(
      name: json.required("name", \.text),
      role: json.required("role") { $0.text.flatMap(BundleManifest.Unit.Role.init) })
    instances = try json.optional("instances", \.texts) ?? []
    isEnabled = try json.required("enabled", \.boolean)
    isExisting = try json.optional("existing", \.boolean) ?? false
    requires = try json.optional("requires", \.texts) ?? []
    reads = try json.required("reads", \.texts)
    canReload = json["reloads"] != nil
    reloads = try json.optional("reloads", \.texts) ?? []
    sockets = try json.optional("sockets", \.texts) ?? []
    followingTasks = try json.optional("followingTasks", \.texts) ?? []
  }
}

extension Setting {
  fileprivate var json: JSONValue {
    .object([
      "name": .string(name), "fingerprint": .string(fingerprint), "files": .strings(files),
      "revision": revision.map(JSONValue.string), "meaning": meaning?.json, "addition": addition?.json,
      "removal": removal?.json,
    ])
  }

  fileprivate init(_ json: JSONValue) throws(MissingJSONMember) {
    try self.init(
      json.required("name", \.text), fingerprint: json.required("fingerprint", \.text),
      files: json.required("files", \.texts), meaning: json.optional("meaning", ChangeMeaning.init))
    revision = try json.optional("revision", \.text)
    addition = try json.optional("addition", ChangeMeaning.init)
    removal = try json.optional("removal", ChangeMeaning.init)
  }
}

/// A setting's meaning is a list of pairs: a class with its words, or `reloads` with a unit of the host.
extension ChangeMeaning {
  fileprivate var json: JSONValue {
    .array(
      remarks.map { .strings([$0.isIdle ? "none" : $0.kind.rawValue, $0.words]) }
        + reloads.sorted().map { .strings(["reloads", $0]) })
  }

  fileprivate init?(_ json: JSONValue) {
    let parts = json.elements { pair -> ChangeMeaning? in
      guard let words = pair.texts, words.count == 2 else { return nil }
      switch words[0] {
      case "none": return .idle(words[1])
      case "reloads": return .units(reloads: [words[1]])
      default: return ChangeClass(rawValue: words[0]).map { ChangeMeaning($0, words[1]) }
      }
    }
    guard let meaning = parts.flatMap(ChangeMeaning.all) else { return nil }
    self = meaning
  }
}
