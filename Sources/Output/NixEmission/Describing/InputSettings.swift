internal import Artifacts
internal import Diagnostics
internal import Digests
internal import Encodings
public import FleetModel
internal import NodeDescriptions
internal import NodeUnits

/// Describes the inputs of a fleet's flake. They are the same for all nodes, but affect each in its own way.
public struct InputSettings: Sendable {
  /// The files that declare and lock the inputs.
  public static let declarationFiles: [String] = ["flake/flake.nix", "flake/flake.lock"]

  /// The settings without their meanings, by the name of the input.
  private var inputs: [(name: String, setting: Setting)] = []
  /// How the inputs are written, which can change while their revisions stay.
  private let declarations: Setting

  public init(_ fleet: Fleet) {
    let lock = LockCheck(fleet).lock
    let sources = Dictionary(
      fleet.flakeInputs.map { ($0.name.value.description, Self.source(of: $0, in: lock)) }
    ) { first, _ in first }
    for name in sources.keys.sorted() {
      // A change of nixpkgs or disko is heavier than anything that follows from it.
      let followed = (lock?.inputs(followedBy: name) ?? []).subtracting(FlakeInputs.standardNames)
      var setting = Setting(
        Self.settingName(of: name),
        digest: SHA256.digest(of: ([name] + followed.sorted()).flatMap { sources[$0] ?? [] }),
        files: Self.declarationFiles + ["flake/inputs/" + name])
      setting.revision = lock?[name]?.words
      inputs.append((name, setting))
    }
    let words = "the locked revisions stay the same, and so do all packages, until `imagegen pin` moves them"
    let written = fleet.flakeInputs.flatMap { Self.source(of: $0, in: nil) } + (lock?.bytes ?? [])
    declarations = Setting(
      "declared inputs", digest: SHA256.digest(of: written), files: Self.declarationFiles,
      meaning: ChangeMeaning(.content, words))
  }

  /// Adds the inputs to a node's description, and makes its units read those that their programs come from.
  func add(to description: inout NodeDescription, of node: Node) {
    let hasOwnModule = !node.ownModules.isEmpty || node.ownDisks != nil
    var inputsByPath: [String: String] = [:]
    for program in node.services.flatMap(\.programs) {
      guard let input = program.nix?.value.input, input != "self", !FlakeInputs.standardNames.contains(input)
      else { continue }
      for path in program.paths { inputsByPath[path.description] = Self.settingName(of: input) }
    }
    for index in description.units.indices {
      description.units[index].reads += Set(description.units[index].reads.compactMap { inputsByPath[$0] })
        .sorted()
    }
    for (name, var setting) in inputs {
      if FlakeInputs.standardNames.contains(name) {
        setting.meaning = ChangeMeaning(.reboot, "package sources change; a new kernel needs a reboot")
      } else if hasOwnModule {
        setting.meaning = ChangeMeaning(
          .reboot, "\(name) changes; if your Nix module uses it, this may need a reboot")
      } else if !inputsByPath.values.contains(setting.name) {
        setting.meaning = .idle("no program of the node comes from \(name)")
      }
      description.settings.append(setting)
    }
    description.settings.append(declarations)
  }

  private static func settingName(of input: String) -> String { "input " + input }

  /// Returns what decides an input's content: its lock or else its declaration, and its files in the flake.
  private static func source(of input: FlakeInput, in lock: FlakeLock?) -> [UInt8] {
    let files = input.filesInFlake.flatMap {
      Array("\0\($0.path) \($0.isExecutable) \(SHA256.digest(of: $0.bytes))".utf8)
    }
    if let lock, lock[input.name.value.description] != nil {
      return JSONValue.array(lock.content(of: input.name.value.description)).compact + files
    }
    var declaration = NixSet()
    input.declare(in: &declaration)
    var fingerprint = NixFingerprint()
    for option in NixExpression.set(declaration).options { fingerprint.add(option) }
    return fingerprint.digest.bytes + files
  }
}
