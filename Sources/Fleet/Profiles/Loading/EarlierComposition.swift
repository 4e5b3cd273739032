internal import Diagnostics
internal import FleetModel
internal import YAMLSources

/// Where early versions of imagegen composed something else than `Composition` does. They replaced the content of a
/// file and a node's `nix`, and `key+` added only new words, to what a file had set.
enum EarlierComposition {
  static func difference(_ change: YAMLEntry, of field: Field, from former: YAMLNode?, to result: YAMLNode)
    -> Diagnostic?
  {
    let key = field.name
    switch (field.type, ListOperator.split(change.key).listOperator) {
    // They refused null in a file's content, and a list of modules.
    case (.content, nil) where !hasNull(change.value):
      return finding(
        keys(of: result, notIn: change.value), change,
        { "\(key) keeps \($0) of the content that it overrides" },
        formerly: "replaced the whole content",
        edit: "write `\(key)=` to replace it, or `\(key)+` to keep them")
    case (.additive, nil) where change.value.scalarText != nil:
      return finding(
        words(result).filter { $0 != change.value.scalarText }, change, { "\(key) also keeps \($0)" },
        formerly: "used only the last module",
        edit: "write `\(key)=` to replace them, or `\(key)+` to keep them")
    // They refused this output.
    case (.list, .add?)
    where key == NodeKeys.outputs.name && words(change.value).contains(Output.cloudInit.rawValue):
      return nil
    case (.list, .add?) where former == nil && key != ProbeKeys.status.name:
      return finding(
        words(result).filter { !words(change.value).contains($0) }, change,
        { "\(change.key) keeps the default, \($0)" }, formerly: "dropped it",
        edit: "write the whole list as `\(key)`")
    case (.list, .add?) where key == ServiceKeys.command.name:
      let known = former.map(words) ?? []
      return finding(
        words(change.value).filter(known.contains).uniqued, change, { "\(change.key) repeats \($0)" },
        formerly: "left out words that the command already had", edit: "write the whole `\(key)`")
    default: return nil
    }
  }

  private static func finding(
    _ words: [String], _ change: YAMLEntry, _ today: (String) -> String, formerly: String, edit: String
  ) -> Diagnostic? {
    guard !words.isEmpty else { return nil }
    return .changedMeaning(today(words.abridged(to: 6)), formerly: formerly, at: change.keySpan, edit: edit)
  }

  private static func words(_ list: YAMLNode) -> [String] { list.elements.compactMap(\.scalarText) }

  private static func hasNull(_ node: YAMLNode) -> Bool {
    node.isNull || node.entries.contains { hasNull($0.value) }
  }

  private static func keys(of result: YAMLNode, notIn change: YAMLNode) -> [String] {
    result.entries.flatMap { entry in
      change.member(named: entry.key).map { keys(of: entry.value, notIn: $0).map { entry.key + "." + $0 } }
        ?? [entry.key]
    }
  }
}
