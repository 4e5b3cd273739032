public import Artifacts
internal import Digests
internal import Encodings
internal import NixReading

/// Says what changes to a node's own modules, to the files that they read and to its disko file mean.
///
/// It reads the modules of both sides when it is first asked about one of these files.
public final class UserModuleChanges {
  private typealias Option = UserModules.Option

  private let nodeName: String
  private let formerName: String
  private let formerFiles: ComparedFiles
  private let nextFiles: ComparedFiles

  private lazy var former: UserModules = UserModules(formerFiles, directory: directory)
  private lazy var next: UserModules = UserModules(nextFiles, directory: directory)
  private lazy var readers: OptionReaders = OptionReaders([former, next])
  private lazy var changedOptionsByFile: [String: Set<Option>] = findChangedOptions()
  private lazy var changedPorts: ChangeMeaning? = findChangedPorts()
  private lazy var optionsThatCopyFlake: Set<Option> = findOptionsThatCopyFlake()
  private lazy var textFiles: Set<String> = Set(
    [former, next].flatMap { $0.definitions.values.joined() }.flatMap(\.dependencies.textFiles))

  private var directory: String { "flake/nodes/\(nodeName)" }
  private var isComplete: Bool { former.isComplete && next.isComplete }

  /// - Parameter formerName: The node's name in the former `fleet.json`.
  public init(nodeName: String, formerName: String, former: ComparedFiles, next: ComparedFiles) {
    self.nodeName = nodeName
    self.formerName = formerName
    formerFiles = former
    nextFiles = next
  }

  /// Returns what a change means through the node's own modules, or `nil` if they have no part in it.
  public func meaning(of change: FileChange) -> ChangeMeaning? {
    if change.path == "flake/fleet.json" { return meaning(ofFleetData: change) }
    guard let path = change.path(below: directory) else { return nil }
    if path == "configuration.nix" { return meaning(ofImportsIn: change) }
    guard path == "disko.nix" || UserModules.isUserFile(path) else { return nil }
    if change.kind == .mode { return path == "disko.nix" ? nil : meaning(ofModeOf: path) }
    guard isComplete else {
      return .unclassified(
        "a module that is too intricate to follow", countingAs: path == "disko.nix" ? .wipe : .reboot)
    }
    let (old, new) = (former.files.file(at: path), next.files.file(at: path))
    let isCode = path.hasSuffix(".nix") && !textFiles.contains(path)
    if isCode, let old, let new, old.tokens == new.tokens {
      return meaning(of: optionsThatCopyFlake) ?? .idle("only comments or layout differ")
    }
    let known = meaning(of: optionsThatCopyFlake.union(changedOptionsByFile[path] ?? []))
    if let known, known.kind >= .restart { return known }
    if let known, isCode,
      tokensOutsideContent(of: path, in: former) == tokensOutsideContent(of: path, in: next)
    {
      return known
    }
    return .all(
      [known, .unclassified(isCode ? "the module's code" : "a file that your modules read")].compactMap(
        \.self))
  }

  // MARK: Files other than modules

  /// A file that is copied to the Nix store keeps its executable bit.
  private func meaning(ofModeOf path: String) -> ChangeMeaning? {
    isComplete && !textFiles.contains(path) && optionsThatCopyFlake.isEmpty
      ? nil : .unclassified("the mode of a file that your modules read")
  }

  /// The generated configuration imports the user's modules, and their order decides how lists are merged.
  private func meaning(ofImportsIn change: FileChange) -> ChangeMeaning? {
    let imports = [formerFiles, nextFiles].map { files in
      NixOutline(files.bytes(of: change.path) ?? []).values[["imports"]]
    }
    guard imports[0] != imports[1] else { return nil }
    guard isComplete else { return .unclassified("the list of your modules", countingAs: .reboot) }
    return meaning(of: changedOptionsByFile["configuration.nix"] ?? [])
  }

  /// Modules get `fleet.json` as `fleet`, and their node's entry in it as `node`.
  private func meaning(ofFleetData change: FileChange) -> ChangeMeaning? {
    guard isComplete else { return .unclassified("data that your modules may read", countingAs: .reboot) }
    guard mention(anyOf: ["node", "fleet"]) else { return nil }
    let documents = [change.former, change.next].map { files in
      files.bytes(of: change.path).flatMap { try? JSONReader.parse($0) }
    }
    let options = readers.readers { argument in
      guard argument.isEmpty || ["node", "fleet"].contains(argument[0]) else { return false }
      guard let old = documents[0], let new = documents[1] else { return true }
      let values = [(old, formerName), (new, nodeName)].map { document, name in
        let path = (argument.first == "node" ? ["nodes", name] : []) + argument.dropFirst()
        return path.reduce(Optional(document)) { $0?[$1] }
      }
      return values[0] != values[1]
    }
    return meaning(of: options)
  }

  // MARK: Options

  private func meaning(of changedOptions: Set<Option>) -> ChangeMeaning? {
    guard !changedOptions.isEmpty else { return nil }
    let options = readers.including(dependentsOf: changedOptions).sorted { $0.lexicographicallyPrecedes($1) }
    let meanings = options.map { option in
      let definitions = (former.definitions[option] ?? []) + (next.definitions[option] ?? [])
      return UserOptionRules.meaning(
        of: option, mentionsAccess: definitions.contains(where: \.dependencies.mentionsAccess))
    }
    let ports = options.contains { $0.starts(with: FirewallPorts.option) } ? changedPorts : nil
    return .all(meanings + [ports].compactMap(\.self))
  }

  private func findChangedOptions() -> [String: Set<Option>] {
    var optionsByFile: [String: Set<Option>] = [:]
    for option in Set(former.definitions.keys).union(next.definitions.keys) {
      let (old, new) = (former.definitions[option] ?? [], next.definitions[option] ?? [])
      let (oldDigests, newDigests) = (
        old.map { digest(of: $0, for: option) }, new.map { digest(of: $0, for: option) }
      )
      guard oldDigests != newDigests else { continue }
      let differing = Set(oldDigests).symmetricDifference(newDigests)
      // If no definition differs, their order or their number does.
      for (definition, digest) in zip(old + new, oldDigests + newDigests)
      where differing.isEmpty || differing.contains(digest) {
        for file in definition.dependencies.files { optionsByFile[file, default: []].insert(option) }
      }
    }
    return optionsByFile
  }

  /// NixOS joins lists in the order of the modules, so a list that moves to another file may give another result.
  private func digest(of definition: UserModules.Definition, for option: Option) -> SHA256Digest {
    guard case .list = definition.value.syntax.kind, option.first != "disko" else {
      return definition.dependencies.digest
    }
    return definition.dependencies.including(definition.value.scope.file.path).digest
  }

  /// An option that uses the flake's own directory changes with every byte of every file in it.
  private func findOptionsThatCopyFlake() -> Set<Option> {
    guard mention(anyOf: ["self", "inputs"]) else { return [] }
    return readers.readers { argument in
      let path = argument.first == "inputs" ? Array(argument.dropFirst()) : argument
      return ["outPath", "sourceInfo", "narHash", "lastModified", "lastModifiedDate"].contains {
        ["self", $0].starts(with: path.prefix(2))
      }
    }
  }

  private func mention(anyOf identifiers: Set<String>) -> Bool {
    [former, next].contains { $0.files.mention(anyOf: identifiers) }
  }

  /// Returns a module's tokens without its list of arguments, and without the options that are known to interrupt nothing.
  private func tokensOutsideContent(of path: String, in modules: UserModules) -> [NixToken]? {
    guard let file = modules.files.file(at: path), var body = file.syntax else { return nil }
    if case .function(let parameters, let result) = body.kind, parameters.defaults.isEmpty { body = result }
    let ranges = (modules.bindings[path] ?? []).filter { UserOptionRules.isContent($0.option) }.map(\.range)
    let omitted = Set(Set(ranges).joined())
    return body.range.filter { !omitted.contains($0) }.map { file.tokens[$0] }
  }

  private func findChangedPorts() -> ChangeMeaning? {
    let (old, new) = (firewallPorts(of: former), firewallPorts(of: next))
    // A computed list may still have the ports that are no longer written out.
    let ports = ChangeMeaning.ports(from: old.open, to: new.isComplete ? new.open : new.open.union(old.open))
    return .all([ports, new.widening(since: old)].compactMap(\.self))
  }

  private func firewallPorts(of modules: UserModules) -> FirewallPorts {
    // The generated ports are the same on both sides here, because their changes are reported for network.nix.
    var ports = FirewallPorts(in: NixOutline(next.files.file(at: "network.nix")?.bytes ?? []))
    for (option, definitions) in modules.definitions {
      for definition in definitions { ports.add(option, value: definition.value.tokens) }
    }
    return ports
  }
}
