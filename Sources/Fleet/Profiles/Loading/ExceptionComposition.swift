internal import Diagnostics
internal import YAMLSources

/// Merges the `sandbox.except` of an override into that of a service.
///
/// The keys keep their operators, because these refer to the preset, which profiles cannot see.
enum ExceptionComposition {
  static func merge(_ override: YAMLNode, into base: YAMLNode?) -> YAMLNode {
    guard case .mapping(let changes) = override.content else { return override }
    let inherited = base?.entries ?? []
    let kept = inherited.filter { entry in !changes.contains { supersedes($0, entry) } }
    let changed = changes.filter { !$0.value.isNull }.map { change in
      let (directive, listOperator) = ListOperator.split(change.key)
      let isReplaced = changes.contains { $0.key == directive || $0.key == directive + "=" }
      let isAdditive = listOperator == .add || listOperator == .remove
      guard let former = inherited.first(where: { $0.key == change.key }), !(isAdditive && isReplaced) else {
        return change
      }
      let value = mergeFields(of: change.value, into: former.value, addingUp: isAdditive)
      return YAMLEntry(key: change.key, keySpan: change.keySpan, value: value)
    }
    return YAMLNode(content: .mapping(kept + changed), span: override.span)
  }

  /// Returns whether a change takes the place of an inherited exception. A whole value takes that of all for its directive.
  private static func supersedes(_ change: YAMLEntry, _ inherited: YAMLEntry) -> Bool {
    let directive = ListOperator.split(inherited.key).name
    return [inherited.key, directive, directive + "="].contains(change.key)
  }

  /// - Parameter addingUp: Whether the values and reasons of both exceptions hold, and not only the later ones.
  private static func mergeFields(of change: YAMLNode, into former: YAMLNode, addingUp: Bool) -> YAMLNode {
    let kept = former.entries.filter { change.member(named: $0.key) == nil }
    let changed = change.entries.map { field in
      guard addingUp, change.contains(SandboxExceptionKeys.value),
        let earlier = former.member(named: field.key)
      else { return field }
      let content: YAMLNode.Content =
        field.key == SandboxExceptionKeys.value.name
        ? .sequence([earlier, field.value].flatMap { $0.scalarText == nil ? $0.elements : [$0] })
        : .scalar([earlier, field.value].compactMap(\.scalarText).joined(separator: "; "), isPlain: false)
      return YAMLEntry(
        key: field.key, keySpan: field.keySpan, value: YAMLNode(content: content, span: field.value.span))
    }
    return YAMLNode(content: .mapping(kept + changed), span: change.span)
  }
}
