internal import Diagnostics
internal import FleetModel
internal import YAMLSources

/// The key or the value at a place in a profile.
public struct ProfileCursor {
  enum Part {
    /// A key of the mapping, with the other keys that it has.
    case key(others: [String])
    case value
  }

  /// Of the key or the value.
  public let bytes: Range<Int>
  let part: Part
  /// The mapping of a key, or the value itself.
  let place: SchemaPlace
  private let word: String
  private let file: ProfileFile

  /// `nil` between words, below unknown keys, and in a text that is not YAML.
  public init?(at offset: Int, in text: [UInt8], of file: ProfileFile) {
    guard let tree = YAMLDocument.parse(text, source: SourceID(index: 0)).value else { return nil }
    self.init(at: offset, in: tree, SchemaPlace(file), file)
  }

  private init?(at offset: Int, in node: YAMLNode, _ place: SchemaPlace, _ file: ProfileFile) {
    let covers = { (span: Span) in Int(span.start) <= offset && offset <= Int(span.end) }
    switch node.content {
    case .scalar(let text, _):
      guard covers(node.span) else { return nil }
      self.init(.value, text, node.span, place, file)
    case .sequence(let items):
      guard let item = items.first(where: { covers($0.span) }) else { return nil }
      self.init(at: offset, in: item, place.item, file)
    case .mapping(let entries):
      let keys = entries.map { ListOperator.split($0.key).name }
      if let index = entries.firstIndex(where: { covers($0.keySpan) }) {
        let others = keys.filter { $0 != keys[index] }
        self.init(.key(others: others), keys[index], entries[index].keySpan, place, file)
      } else if let index = entries.firstIndex(where: { covers($0.value.span) }),
        let inner = place.value(of: keys[index], among: keys)
      {
        self.init(at: offset, in: entries[index].value, inner, file)
      } else {
        return nil
      }
    }
  }

  private init(_ part: Part, _ word: String, _ span: Span, _ place: SchemaPlace, _ file: ProfileFile) {
    bytes = Int(span.start)..<Int(span.end)
    self.part = part
    self.word = word
    self.place = place
    self.file = file
  }

  /// The manual of the key; `nil` for values, and for names that a fleet chooses.
  public var key: ProfileKey? {
    guard case .key(let others) = part else { return nil }
    return place.fields(beside: others + [word]).first { $0.field.name == word }?.place.manual
  }

  /// The file of the service, role or node that the word names.
  public var definition: String? { DependencyName(word).flatMap { named[$0.service.description] } }

  /// The files that a word may name here.
  var named: [String: String] {
    let kind =
      switch part {
      case .key: place.namedByKey
      case .value: place.namedByValue
      }
    return kind.map(file.neighbours) ?? [:]
  }
}
