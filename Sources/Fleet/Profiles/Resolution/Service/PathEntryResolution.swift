internal import Diagnostics
internal import FleetModel
internal import YAMLSources

/// The stage that turns the directories, links and absent paths in a service's `files` into `PathEntry` values.
enum PathEntryResolution {
  /// Returns the key that makes an entry of `files` one without content, or `nil` for a file.
  static func kindKey(of entry: YAMLNode) -> String? {
    if entry[FileKeys.directory].value { return FileKeys.directory.name }
    if entry[FileKeys.absent].value { return FileKeys.absent.name }
    return entry.contains(FileKeys.link) ? FileKeys.link.name : nil
  }

  /// Returns the entries in order of name. One with an error is left out.
  static func resolveEntries(in tree: YAMLNode, using evaluation: inout Evaluation) -> [PathEntry] {
    let entries = tree.namedEntries(in: ServiceKeys.files).compactMap { name, node -> PathEntry? in
      guard let key = kindKey(of: node), hasOnlyFittingKeys(node, beside: key, using: &evaluation),
        let path = resolvePath(of: name, from: node, kindKey: key, using: &evaluation),
        let kind = resolveKind(from: node, kindKey: key, using: &evaluation)
      else { return nil }
      var entry = PathEntry(name: name, path: path, kind: kind)
      entry.restarts = FileResolution.resolveRestart(of: node, in: tree, using: &evaluation)
      return entry
    }
    return entries.sorted { $0.name.value < $1.name.value }
  }

  /// Returns whether all keys of an entry have a meaning for its kind, and reports the others.
  private static func hasOnlyFittingKeys(
    _ node: YAMLNode, beside key: String, using evaluation: inout Evaluation
  )
    -> Bool
  {
    let settings =
      key == FileKeys.directory.name
      ? [FileKeys.owner.name, FileKeys.group.name, FileKeys.mode.name] : [FileKeys.restart.name]
    let unsetFlags = [FileKeys.directory, FileKeys.absent].filter { !node[$0].value }.map(\.name)
    let fitting = [FileKeys.path.name, key] + settings + unsetFlags
    let others = node.entries.filter { !fitting.contains($0.key) }
    for other in others {
      evaluation.add(
        Diagnostic(
          ProfileRules.exclusiveKeys, "\(other.key) and \(key) cannot be combined", at: other.keySpan,
          related: node.entries.filter { $0.key == key }.map { Label("\(key) is here", at: $0.keySpan) },
          help: "remove one of the two; an override removes a key with `\(other.key): null`"))
    }
    return others.isEmpty
  }

  private static func resolvePath(
    of name: Sourced<Name>, from node: YAMLNode, kindKey: String, using evaluation: inout Evaluation
  ) -> Sourced<TargetPath>? {
    guard let written = node[FileKeys.path] else {
      evaluation.add(
        Diagnostic(
          ProfileRules.missingKey, "\(name.value) has `\(kindKey)`, but no `path`", at: name.span,
          help: "add `path` with its place on the node"))
      return nil
    }
    guard let path = TargetPath(PathText.normalizedDirectory(written.value)) else { return nil }
    guard path != .root, path.description.utf8.allSatisfy({ (33...126).contains($0) }) else {
      evaluation.add(
        Diagnostic(
          ProfileRules.invalidValue, "\(path) cannot be the path of an entry with `\(kindKey)`",
          at: written.span,
          help: "choose a path below /, in ASCII and without spaces"))
      return nil
    }
    return Sourced(path, written.origin)
  }

  private static func resolveKind(from node: YAMLNode, kindKey: String, using evaluation: inout Evaluation)
    -> PathEntry.Kind?
  {
    if kindKey == FileKeys.absent.name { return .absent }
    if let link = node[written: FileKeys.link] {
      return evaluation.evaluateText(link).map { .link($0.value) }
    }
    return .directory(
      DirectoryRights(
        owner: node.explicitValue(of: FileKeys.owner)?.value, group: node[FileKeys.group]?.value,
        mode: node[written: FileKeys.mode]?.scalarText.flatMap(DirectoryMode.init)))
  }
}
