public import Diagnostics
internal import Encodings

/// Reads YAML that was written for other programs, which may use everything that `YAMLDocument` refuses.
///
/// Tags and anchors are dropped, an alias is null, and the last of several equal keys counts. Nodes have no places.
public enum ForeignYAML {
  private struct Collection {
    let isMapping: Bool
    var elements: [YAMLNode] = []
  }

  /// Returns the documents of a file, or `nil` if it is malformed or nested too deeply.
  public static func documents(in bytes: [UInt8], source: SourceID) -> [YAMLNode]? {
    let span = Span(source: source, start: 0, end: 0)
    guard var stream = try? YAMLEventStream(Array(bytes.dropFirst(bytes.byteOrderMarkLength))) else {
      return nil
    }
    var open = [Collection(isMapping: false)]
    while let event = try? stream.next(), open.count <= YAMLLimits.standard.depth {
      var content: YAMLNode.Content?
      switch event.kind {
      case .streamStart, .documentStart, .documentEnd: break
      case .streamEnd: return open[0].elements
      case .sequenceStart: open.append(Collection(isMapping: false))
      case .mappingStart: open.append(Collection(isMapping: true))
      case .alias: content = .scalar("", isPlain: true)
      case .scalar(let text, let isPlain): content = .scalar(text, isPlain: isPlain)
      case .collectionEnd:
        let closed = open.removeLast()
        content = closed.isMapping ? .mapping(entries(pairing: closed.elements)) : .sequence(closed.elements)
      }
      if let content { open[open.count - 1].elements.append(YAMLNode(content: content, span: span)) }
    }
    return nil
  }

  private static func entries(pairing elements: [YAMLNode]) -> [YAMLEntry] {
    var seen = Set<String>()
    return stride(from: elements.count - 2, through: 0, by: -2).compactMap { index in
      guard case .scalar(let key, _) = elements[index].content, !key.isEmpty, seen.insert(key).inserted else {
        return nil
      }
      return YAMLEntry(key: key, keySpan: elements[index].span, value: elements[index + 1])
    }.reversed()
  }
}
