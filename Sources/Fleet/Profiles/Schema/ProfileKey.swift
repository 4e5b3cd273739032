internal import Diagnostics

/// A key of the profile language, as manuals show it.
public struct ProfileKey: Sendable {
  /// The kind of file, or of value, that a key belongs to.
  public enum Place: Sendable, CaseIterable {
    case fleet, service, node, reference, settings
  }

  public let place: Place
  /// The keys that lead to it, with `NAME` for any name: `disk.volumes.NAME.size`.
  public let path: [String]
  /// Where profiles may set it.
  public let files: String
  /// The key and its value on one line.
  public let example: String
  /// The same from the top of the file.
  public let snippet: String
  /// The keys of its mapping, or of each of its mappings.
  public let keys: [String]
  let field: Field
  /// Its own, or that of the nearest key above it.
  let reach: Effect?

  /// Where it has an effect, with values in backticks; `nil` where it has one on every node.
  public var effect: String? { reach?.manual }
  /// Explains the operators of a list whose inherited items must not be dropped by accident.
  public var merging: String? {
    guard field.needsExplicitReplacement else { return nil }
    let key = field.name
    return """
      `\(key)+` adds to the inherited list, `\(key)-` removes from it, and `\(key)=` replaces it. Plain `\(key)` \
      also replaces it, but `check` reports each item that is lost (\(DroppedItemCheck.rule.code)).
      """
  }
  public var summary: String { field.summary }
  public var isRequired: Bool { field.isRequired }
  /// What holds without it, with values in backticks; `nil` where nothing does.
  public var standard: String? {
    switch field.documentedDefault {
    case .value(let value): "`\(value)`"
    case .described(let words): words
    case nil: nil
    }
  }
  public var description: String { path.joined(separator: ".") }
  /// What it takes, in full.
  public var value: String { field.type.words { $0 } }
  /// What it takes, for a table.
  var shortValue: String {
    field.type.words { String($0[..<($0.firstRange(of: ": ")?.lowerBound ?? $0.endIndex)]) }
  }
}

extension SchemaType {
  /// What may be there, with each scalar's own words as `scalar` returns them.
  fileprivate func words(_ scalar: (String) -> String) -> String {
    switch self {
    case .scalar(let type): return scalar(type.expected)
    case .value(let type): return scalar(type.expected) + ", or a reference"
    case .content: return "any value, list or mapping, with references anywhere in it"
    case .list(let element, let minimum, let maximum):
      let list = minimum == maximum ? "a list of \(minimum)" : "a list"
      return "\(list); each item is \(element.words(scalar))"
    case .additive(let type):
      return "\(scalar(type.expected)), or a list of them; those of fleet, roles and node add up"
    case .map(let key, let value):
      return "a mapping; each key is \(scalar(key.expected)), each value \(value.words(scalar))"
    case .object(let object): return object.title
    case .variants(let objects): return objects.map(\.title).uniqued.joined(separator: " or ")
    case .either(let short, let long): return "\(short.words(scalar)), or \(long.words(scalar))"
    }
  }

  /// The mappings with keys of their own that this leads to.
  fileprivate var objects: [ObjectSchema] {
    switch self {
    case .object(let object): [object]
    case .variants(let objects): objects
    case .map(_, let value), .list(let value, _, _): value.objects
    case .either(let short, let long): short.objects + long.objects
    case .scalar, .value, .content, .additive: []
    }
  }
}

/// Walks the table that the decoder uses.
struct ProfileKeyWalk {
  private(set) var keys: [ProfileKey] = []

  static let all: [ProfileKey] = {
    var walk = ProfileKeyWalk()
    walk.visit(FleetKeys.schema, .fleet)
    walk.visit(ServiceKeys.document, .service)
    walk.visit(
      ObjectSchema("a node", keys: [NodeKeys.node, RoleKeys.role]), .node)
    walk.visit(NodeKeys.schema, .node)
    for variant in ReferenceKeys.variants { walk.visitReference(variant) }
    walk.visit(SettingsKeys.schema, .settings)
    return walk.keys
  }()

  /// `lines` lead to the mapping in a file; `leading` is the key that tells of which variant it is.
  private mutating func visit(
    _ object: ObjectSchema, _ place: ProfileKey.Place, path: [String] = [], lines: [String] = [],
    leading: Field? = nil
  ) {
    let indent = String(repeating: "  ", count: path.count)
    for field in object.fields
    where !keys.contains(where: { $0.place == place && $0.path == path + [field.name] }) {
      let own = "\(field.name): \(field.example)"
      let first = leading.flatMap { $0.name == field.name ? nil : "\(indent)\($0.name): \($0.example)" }
      let around = lines + (first.map { [$0] } ?? [])
      add(field, place, path, example: own, snippet: around + [indent + own])
      // Their keys are those of a node and of a service.
      if ["defaults", "override"].contains(field.name) { continue }
      descend(
        field.type, place, path: path + [field.name], lines: around + [indent + field.name + ":"],
        example: field.example)
    }
  }

  private mutating func descend(
    _ type: SchemaType, _ place: ProfileKey.Place, path: [String], lines: [String], example: String
  ) {
    switch type {
    case .scalar, .value, .content, .list, .additive: return
    case .object(let object): visit(object, place, path: path, lines: lines)
    case .variants(let objects):
      for object in objects { visit(object, place, path: path, lines: lines, leading: object.fields.first) }
    case .either(_, let long): descend(long, place, path: path, lines: lines, example: example)
    case .map(_, let value):
      let name = example.dropFirst().prefix { $0 != ":" }
      let indent = String(repeating: "  ", count: path.count)
      descend(value, place, path: path + ["NAME"], lines: lines + ["\(indent)\(name):"], example: example)
    }
  }

  /// A reference is a value, so its example has all that it needs.
  private mutating func visitReference(_ object: ObjectSchema) {
    let leading = object.fields[0]
    for field in object.fields {
      let shown = object.fields.filter { $0.isRequired || $0.name == field.name }
      let example = "{" + shown.map { "\($0.name): \($0.example)" }.joined(separator: ", ") + "}"
      let path = field.name == leading.name ? [field.name] : [leading.name, field.name]
      add(
        field, .reference, Array(path.dropLast()), example: example,
        snippet: ["environment:", "  VALUE: " + example])
    }
  }

  private mutating func add(
    _ field: Field, _ place: ProfileKey.Place, _ path: [String], example: String, snippet: [String]
  ) {
    let above = keys.last { $0.place == place && path.starts(with: $0.path) }
    keys.append(
      ProfileKey(
        place: place, path: path + [field.name], files: place.files(of: path.first ?? field.name),
        example: example,
        snippet: snippet.joined(separator: "\n"),
        keys: field.type.objects.flatMap { $0.fields.map(\.name) }.uniqued, field: field,
        reach: field.effect ?? above?.reach))
  }
}

extension ProfileKey.Place {
  /// Where profiles may set a key of this place, by the first key of its path.
  fileprivate func files(of key: String) -> String {
    switch self {
    case .fleet: "fleet.yaml"
    case .service where key == ServiceKeys.service.name: "services/NAME.yaml"
    case .service: "services/NAME.yaml, or below override.SERVICE in the settings of a node"
    case .node where [NodeKeys.node.name, NodeKeys.roles.name].contains(key): "nodes/NAME.yaml"
    case .node where key == RoleKeys.role.name: "roles/NAME.yaml"
    case .node: "nodes/NAME.yaml, roles/NAME.yaml, or below defaults in fleet.yaml"
    case .reference: "in place of a value of a service, such as one of environment, command or files"
    case .settings: ".imagegen.yaml"
    }
  }
}
