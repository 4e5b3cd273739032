/// A value of a file as the schema sees it: its type, and the path of its row in the manual.
struct SchemaPlace {
  private var type: SchemaType
  private var place: ProfileKey.Place
  private var path: [String] = []

  /// The top of a file.
  init(_ file: ProfileFile) {
    switch file {
    case .settings: self.init(.object(SettingsKeys.schema), .settings, [])
    case .profile(.fleet, _): self.init(.object(DocumentKind.fleet.schema), .fleet, [])
    case .profile(.service, _): self.init(.object(DocumentKind.service.schema), .service, [])
    case .profile(let kind, _): self.init(.object(kind.schema), .node, [])
    }
  }

  private init(_ type: SchemaType, _ place: ProfileKey.Place, _ path: [String]) {
    self.type = type
    self.place = place
    self.path = path
  }

  /// Its row, or the nearest one above: keys in the items of a list have none.
  var manual: ProfileKey? {
    ProfileManual.keys.filter { $0.place == place && path.starts(with: $0.path) }
      .max { $0.path.count < $1.path.count }
  }

  /// The kind of file that the value names.
  var namedByValue: DocumentKind? {
    switch (place, path.joined(separator: ".")) {
    case (.service, "requires"), (.service, "wants"), (.service, "after"), (.node, "services"),
      (.fleet, "groups.NAME.service"), (.reference, "each"):
      .service
    case (.node, "roles"): .role
    case (.fleet, "groups.NAME.voters"), (.fleet, "groups.NAME.leader"): .node
    default: nil
    }
  }

  /// The kind of file that the keys of its mapping name.
  var namedByKey: DocumentKind? { place == .node && path == [NodeKeys.override.name] ? .service : nil }

  /// The words that it takes, where they are few.
  var choices: [String] {
    switch type {
    case .scalar(let scalar), .value(let scalar), .additive(let scalar):
      scalar.jsonType == .boolean ? ["true", "false"] + scalar.alternativeWords : scalar.choices
    case .either(let short, _): SchemaPlace(short, place, path).choices
    case .content, .list, .map, .object, .variants: []
    }
  }

  /// An item of its list.
  var item: SchemaPlace {
    switch type {
    case .list(let element, _, _): SchemaPlace(element, place, path)
    case .either(_, let long): SchemaPlace(long, place, path).item
    default: self
    }
  }

  /// The keys that its mapping knows, given those that it has.
  func fields(beside keys: [String]) -> [(field: Field, place: SchemaPlace)] {
    switch type {
    case .object(let object) where place == .fleet && path == ["defaults"]:
      return object.fields.map { ($0, SchemaPlace($0.type, .node, [$0.name])) }
    case .object(let object): return below(object.fields)
    case .variants(let objects):
      let chosen = objects.filter { keys.contains($0.fields[0].name) }
      return below((chosen.isEmpty ? objects : chosen).flatMap(\.fields))
    case .either(_, let long): return SchemaPlace(long, place, path).fields(beside: keys)
    case .value where keys.isEmpty: return ReferenceKeys.variants.flatMap { Self.fields(of: $0).prefix(1) }
    case .value, .content:
      let reference = ReferenceKeys.variants.first { variant in
        keys.contains(variant.fields[0].name) && keys.allSatisfy { variant.field(named: $0) != nil }
      }
      return reference.map { Self.fields(of: $0) } ?? []
    case .scalar, .list, .additive, .map: return []
    }
  }

  /// The value of one of its mapping's keys.
  func value(of key: String, among keys: [String]) -> SchemaPlace? {
    if let known = fields(beside: keys).first(where: { $0.field.name == key }) { return known.place }
    switch type {
    case .map(_, let value) where namedByKey == .service: return SchemaPlace(value, .service, [])
    case .map(_, let value): return SchemaPlace(value, place, path + ["NAME"])
    case .either(_, let long): return SchemaPlace(long, place, path).value(of: key, among: keys)
    case .content: return self
    default: return nil
    }
  }

  private func below(_ fields: [Field]) -> [(field: Field, place: SchemaPlace)] {
    fields.map { ($0, SchemaPlace($0.type, place, path + [$0.name])) }
  }

  private static func fields(of reference: ObjectSchema) -> [(field: Field, place: SchemaPlace)] {
    let leading = reference.fields[0].name
    return reference.fields.map {
      ($0, SchemaPlace($0.type, .reference, $0.name == leading ? [leading] : [leading, $0.name]))
    }
  }
}
