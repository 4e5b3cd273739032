internal import Artifacts
internal import Diagnostics
internal import FleetModel
internal import NixEmission
internal import NodeDescriptions
internal import Pipeline

/// Compares two versions of a node, and explains each file that differs between them.
///
/// The descriptions give the answers. The files are the safety net: one that nothing explains counts as a restart.
struct NodeComparison {
  private let node: Node
  private let former: NodeVersion
  private let next: NodeVersion
  private let described: DescriptionChange
  private let userModules: UserModuleChanges?
  private let effects: [DescriptionChange.Effect]
  /// The indices of the effects that each file brings about, by the file's name in a description.
  private var effectsByFile: [String: [Int]] = [:]

  init(of node: Node, from former: NodeVersion, to next: NodeVersion) {
    self.node = node
    self.former = former
    self.next = next
    described = DescriptionChange(from: former.description, to: next.description)
    userModules = UserModuleChanges(from: former, to: next)
    effects = described.effects + [userModules?.importEffect].compactMap(\.self)
    for (index, effect) in effects.enumerated() {
      for file in Set(effect.files) { effectsByFile[file, default: []].append(index) }
    }
  }

  /// Returns the node's changes.
  ///
  /// - Parameters:
  ///   - files: The node's own files that differ.
  ///   - sharedFiles: The files of the whole flake that differ, if the node is in it.
  ///   - explainRest: Returns the meaning of a file that neither a description nor its generator explains.
  func changes(
    in files: [FileChange], and sharedFiles: [SharedFileChange], notCompared: [NodeChanges.Unknown] = [],
    explainRest: (FileChange) -> ChangeMeaning
  ) -> NodeChanges {
    var entries = files.map { file in
      let meanings = [userModules?.meaning(of: file), ownMeaning(of: file)]
      return entry(for: file, meanings: meanings.compactMap(\.self), explainRest: explainRest)
    }
    entries += sharedFiles.map { change in
      let meanings = [
        userModules?.meaning(of: change), permissions(of: change.file) ?? change.meaning(for: node),
      ]
      return entry(for: change.file, meanings: meanings.compactMap(\.self), explainRest: explainRest)
    }
    addEffects(notShownBy: files + sharedFiles.map(\.file), to: &entries)
    let qualified = { (name: String) in "\(node.fleet)/\(name)" }
    return NodeChanges(
      node: qualified(next.name),
      status: former.name == next.name ? .kept : .renamed(from: qualified(former.name)),
      entries: entries, notCompared: notCompared, disks: node.machineDisks.map(\.designation),
      units: next.description.unitTable)
  }

  private func entry(
    for file: FileChange, meanings: [ChangeMeaning], explainRest: (FileChange) -> ChangeMeaning
  )
    -> NodeChanges.Entry
  {
    let all =
      effectIndices(of: file).map { effects[$0].meaning } + meanings
    return NodeChanges.Entry(
      path: file.path, change: NodeChanges.Entry.Change(file.kind),
      meaning: Self.combine(all) ?? explainRest(file))
  }

  private func effectIndices(of file: FileChange) -> [Int] {
    let name = OutputFile.name(of: file.path)
    // A new version gives the bundle a new file name, and only that file brings anything about.
    return name == OutputFile.bundle && file.kind == .removed ? [] : effectsByFile[name] ?? []
  }

  /// Returns what a file means apart from the effects that the descriptions show.
  private func ownMeaning(of file: FileChange) -> ChangeMeaning? {
    if let permissions = permissions(of: file) { return permissions }
    if file.path == NodeDescription.fileName { return .idle("only `diff` reads it") }
    if OutputFile.releaseDescriptions.contains(OutputFile.name(of: file.path)) {
      return .idle("only the plan of a rollout reads it")
    }
    return NodeBuilding.meaning(of: file, on: node, beside: described)
  }

  /// The bundle and the flake say which mode a file gets on the node. Only a payload's own mode is part of a package.
  private func permissions(of file: FileChange) -> ChangeMeaning? {
    file.kind == .mode && file.path(below: "flake/payloads") == nil
      ? ChangeMeaning(.content, "only its permissions change") : nil
  }

  /// Gives the description's own entry the effects that no other entry has.
  private func addEffects(notShownBy files: [FileChange], to entries: inout [NodeChanges.Entry]) {
    let shown = Set(files.flatMap(effectIndices(of:)))
    let unshown = effects.indices.filter { !shown.contains($0) }.map { effects[$0].meaning }
    guard let meaning = Self.combine(unshown) else { return }
    let index = entries.firstIndex { $0.path == NodeDescription.fileName }
    let entry = NodeChanges.Entry(
      path: NodeDescription.fileName, change: index.map { entries[$0].change } ?? .changed, meaning: meaning)
    if let index { entries[index] = entry } else { entries.append(entry) }
  }

  /// Joins meanings, and leaves out those without any effect if there are others.
  private static func combine(_ meanings: [ChangeMeaning]) -> ChangeMeaning? {
    .all(meanings.filter { !$0.isIdle }) ?? meanings.last
  }
}
