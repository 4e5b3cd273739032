internal import Diagnostics
internal import FleetModel
internal import YAMLSources

/// Puts a document over another, key by key, as the schema says.
///
/// Mappings and the contents of files are merged, additive values add up, everything else is replaced: lists, values
/// and references. `key+` adds to a list, `key-` takes away from it, `key=` replaces on purpose, null unsets.
struct Composition {
  /// Words that were to be taken away and were not there.
  private(set) var report = Report()
  /// Inherited items that a plain list replaced, and that no later layer has restored or given up.
  private(set) var droppedItems: [DroppedItem] = []
  /// The default of `outputs`, which depends on the node's system.
  var standardOutputs: [Output] = []

  mutating func merge(_ base: YAMLNode?, _ over: YAMLNode, as schema: ObjectSchema) -> YAMLNode {
    mergeEntries(base, over, field: schema.field)
  }

  private mutating func merge(_ base: YAMLNode?, _ over: YAMLNode, as type: SchemaType?) -> YAMLNode {
    switch type {
    case .object(let schema)?: merge(base, over, as: schema)
    case .map(let key, _)? where key.keepsListOperator: ExceptionComposition.merge(over, into: base)
    case .map(_, let value)?: mergeEntries(base, over, each: value) { _ in nil }
    case .variants(let schemas)?:
      // Another telling key makes it another thing: nothing of the old one is left.
      mergeEntries(Self.isOther(over, schemas, than: base) ? nil : base, over) { key in
        schemas.lazy.compactMap { $0.field(named: key) }.first
      }
    case .either(_, let long)?:
      if case .mapping = over.content { merge(Self.mapping(base), over, as: long) } else { over }
    default: over
    }
  }

  private static func isOther(_ over: YAMLNode, _ schemas: [ObjectSchema], than base: YAMLNode?) -> Bool {
    let telling = Set(schemas.compactMap { $0.fields.first?.name })
    let keys = { (node: YAMLNode) in Set(node.entries.map(\.key)).intersection(telling) }
    return base.map { !keys(over).isEmpty && keys($0) != keys(over) } ?? false
  }

  /// A long form over a short one: only a mapping can be added to.
  private static func mapping(_ node: YAMLNode?) -> YAMLNode? {
    if case .mapping? = node?.content { node } else { nil }
  }

  private mutating func mergeEntries(
    _ base: YAMLNode?, _ over: YAMLNode, each: SchemaType? = nil, field: (String) -> Field?
  ) -> YAMLNode {
    guard case .mapping(let changes) = over.content else { return over }
    var entries = base?.entries ?? []
    for change in changes {
      let (key, listOperator) = ListOperator.split(change.key)
      let index = entries.firstIndex { $0.key == key }
      let former = index.map { entries[$0].value }
      let field = field(key)
      let type = each ?? field?.type
      // A key after which nothing stands has no entries: it changes none, and is there.
      let isEmpty = change.value.isLeftOut && type?.mayBeEmpty ?? false
      if change.value.isNull, !isEmpty, listOperator == nil {
        if let index { entries.remove(at: index) }
        if field?.needsExplicitReplacement == true { droppedItems.removeAll { $0.list.key == key } }
        continue
      }
      let value: YAMLNode
      if isEmpty {
        value = former ?? YAMLNode(content: .mapping([]), span: change.value.span)
      } else if case .content? = type {
        value = listOperator == .replace ? change.value : Self.mergeContent(former, change.value)
      } else if case .additive? = type {
        value =
          listOperator == .replace
          ? change.value.asSequence : apply(listOperator ?? .add, change.value.asSequence, to: former)
      } else if listOperator == .add, Self.argumentLists.contains(key) {
        value = YAMLNode(
          content: .sequence((former?.elements ?? []) + change.value.elements), span: change.value.span)
      } else if let listOperator {
        value = apply(listOperator, change.value, to: former ?? standardList(of: field, at: change.keySpan))
      } else {
        value = merge(former, change.value, as: type)
      }
      if field?.needsExplicitReplacement == true { trackDroppedItems(after: change, from: former, to: value) }
      let entry = YAMLEntry(key: key, keySpan: change.keySpan, value: value)
      if let index { entries[index] = entry } else { entries.append(entry) }
    }
    return YAMLNode(content: .mapping(entries), span: over.span)
  }

  private mutating func trackDroppedItems(
    after change: YAMLEntry, from former: YAMLNode?, to result: YAMLNode
  ) {
    let (key, listOperator) = ListOperator.split(change.key)
    let kept = Set(result.elements.compactMap(\.scalarText))
    droppedItems.removeAll { $0.list.key == key && (listOperator == .replace || kept.contains($0.name)) }
    guard listOperator == nil, let former else { return }
    for element in former.elements {
      guard let name = element.scalarText, !kept.contains(name) else { continue }
      droppedItems.append(DroppedItem(name: name, origin: element.span, list: change))
    }
  }

  /// Lists in which a word means something each time that it occurs.
  private static let argumentLists: Set<String> = [
    ServiceKeys.command.name, LUKSKeys.cryptsetup.name, ArrayKeys.mdadm.name, DiskContentKeys.mkfs.name,
  ]

  /// What `key+` and `key-` change where no profile has set the list.
  private func standardList(of field: Field?, at span: Span) -> YAMLNode {
    var words = field?.name == NodeKeys.outputs.name ? standardOutputs.map(\.rawValue) : []
    if case .value(let list)? = field?.documentedDefault {
      words = list.split { "[], ".contains($0) }.map(String.init)
    }
    let items = words.map { YAMLNode(content: .scalar($0, isPlain: true), span: span) }
    return YAMLNode(content: .sequence(items), span: span)
  }

  /// Puts a file's content over another: tables are merged, everything else is replaced, null removes.
  private static func mergeContent(_ base: YAMLNode?, _ over: YAMLNode) -> YAMLNode {
    guard case .mapping(let changes) = over.content, !Reference.isReference(changes) else { return over }
    var entries = base?.entries ?? []
    if Reference.isReference(entries) { entries = [] }
    for change in changes {
      let index = entries.firstIndex { $0.key == change.key }
      if change.value.isNull {
        if let index { entries.remove(at: index) }
        continue
      }
      let value = mergeContent(index.map { entries[$0].value }, change.value)
      let entry = YAMLEntry(key: change.key, keySpan: change.keySpan, value: value)
      if let index { entries[index] = entry } else { entries.append(entry) }
    }
    return YAMLNode(content: .mapping(entries), span: over.span)
  }

  private mutating func apply(_ listOperator: ListOperator, _ change: YAMLNode, to former: YAMLNode?)
    -> YAMLNode
  {
    let elements = former?.elements ?? []
    let known = Set(elements.compactMap(\.scalarText))
    switch listOperator {
    case .add:
      let added = change.elements.filter { $0.scalarText.map { !known.contains($0) } ?? true }
      return YAMLNode(content: .sequence(elements + added), span: change.span)
    case .remove:
      for element in change.elements {
        if let word = element.scalarText, !known.contains(word) { reportAbsence(of: word, element, known) }
      }
      let removed = Set(change.elements.compactMap(\.scalarText))
      let kept = elements.filter { $0.scalarText.map { !removed.contains($0) } ?? true }
      return YAMLNode(content: .sequence(kept), span: change.span)
    case .replace: return change
    }
  }

  private mutating func reportAbsence(of word: String, _ element: YAMLNode, _ known: Set<String>) {
    let nearest = Suggestion.nearest(to: word, in: known.sorted())
    report.add(
      Diagnostic(
        ProfileRules.nothingToRemove, "cannot remove \(word): it is not in the list", at: element.span,
        help: nearest.map { "did you mean \($0)?" } ?? "remove the word, or add it to the list first")
    )
  }
}

extension YAMLNode {
  /// A single value as a list of one.
  fileprivate var asSequence: YAMLNode {
    if case .scalar = content { YAMLNode(content: .sequence([self]), span: span) } else { self }
  }
}
