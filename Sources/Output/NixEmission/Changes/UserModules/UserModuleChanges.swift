public import Artifacts
internal import Digests
internal import Encodings
internal import NixReading
public import NodeDescriptions

/// Says what changes to a node's own modules, to the files that they read and to its disko file mean.
///
/// It reads the modules of both sides when it is first asked about one of these files.
public final class UserModuleChanges {
  private typealias Option = UserModules.Option

  private let formerSide: NodeVersion
  private let nextSide: NodeVersion

  private lazy var former: UserModules = UserModules(
    formerSide.description.userModules, among: formerSide.files, directory: directory)
  private lazy var next: UserModules = UserModules(
    nextSide.description.userModules, among: nextSide.files, directory: directory)
  private lazy var readers: OptionReaders = OptionReaders([former, next])
  private lazy var changedOptionsByFile: [String: Set<Option>] = findChangedOptions()
  private lazy var changedPorts: ChangeMeaning? = findChangedPorts()
  private lazy var optionsThatCopyFlake: Set<Option> = findOptionsThatCopyFlake()
  private lazy var textFiles: Set<String> = Set(
    [former, next].flatMap { $0.definitions.values.joined() }.flatMap(\.dependencies.textFiles))

  private var directory: String { "flake/nodes/\(nextSide.name)" }
  private var isComplete: Bool { former.isComplete && next.isComplete }

  /// Returns `nil` if the node has no module of the user's on either side.
  public init?(from former: NodeVersion, to next: NodeVersion) {
    guard !former.description.userModules.isEmpty || !next.description.userModules.isEmpty else { return nil }
    formerSide = former
    nextSide = next
  }

  /// What another list of modules means, or `nil` if it is the same. Their order decides how lists are merged.
  public var importEffect: DescriptionChange.Effect? {
    guard formerSide.description.userModules != nextSide.description.userModules else { return nil }
    let meaning =
      isComplete
      ? meaning(of: changedOptionsByFile[UserModules.importList] ?? [])
      : .unclassified("the list of your modules", countingAs: .reboot)
    return meaning.map {
      DescriptionChange.Effect($0, files: [OutputFile.nodeModule(UserModules.importList)])
    }
  }

  /// Returns what a change to one of the user's files means, or `nil` for any other file.
  public func meaning(of change: FileChange) -> ChangeMeaning? {
    guard let path = change.path(below: directory) else { return nil }
    let isDiskoFile = [formerSide, nextSide].contains { $0.description.userModules.diskoFile == path }
    guard isDiskoFile || UserModules.isUserFile(path) else { return nil }
    if change.kind == .mode { return meaning(ofModeOf: path) }
    guard isComplete else {
      return .unclassified(
        "a module that is too intricate to follow", countingAs: isDiskoFile ? .wipe : .reboot)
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

  /// Returns what a change to a shared file means through the user's modules, or `nil` if they do not read it.
  ///
  /// Modules get `fleet.json` as `fleet`, and their node's entry in it as `node`.
  public func meaning(of change: SharedFileChange) -> ChangeMeaning? {
    guard let documents = change.fleetData else { return nil }
    guard isComplete else { return .unclassified("data that your modules may read", countingAs: .reboot) }
    guard mention(anyOf: ["node", "fleet"]) else { return nil }
    let options = readers.readers { argument in
      guard argument.isEmpty || ["node", "fleet"].contains(argument[0]) else { return false }
      guard let old = documents.former, let new = documents.next else { return true }
      let values = [(old, formerSide.name), (new, nextSide.name)].map { document, name in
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
    let ports = options.contains { $0.starts(with: ModulePorts.option) } ? changedPorts : nil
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
    let (old, new) = (ModulePorts(in: former), ModulePorts(in: next))
    // The generated ports are the same on both sides here, because the descriptions show their changes.
    let generated = nextSide.description.release.ports.entries.map {
      PortTable.Entry($0.ports, callers: $0.callers)
    }
    .filter { !$0.callers.areChosenByModules }
    // A computed list may still have the ports that are no longer written out.
    let kept = new.isComplete ? [] : old.entries
    return PortChange.all(
      from: PortTable(generated + old.entries), to: PortTable(generated + new.entries + kept)
    ).meaning
  }
}
