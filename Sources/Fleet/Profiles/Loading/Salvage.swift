internal import Diagnostics
internal import FleetModel
internal import YAMLSources

/// An entry of a profile that was left out.
struct Damage: Sendable {
  /// The keys that lead to it; none for the whole file.
  var path: [String]
  let finding: Diagnostic

  private static let knownKeys: Set<String> = Set(
    (NodeKeys.schema.fields + FleetKeys.schema.fields).map(\.name))

  /// Whether a key is the wanted one, or a misspelling of it.
  fileprivate static func mayMean(_ key: String, _ wanted: String) -> Bool {
    key == wanted || !knownKeys.contains(key) && Suggestion.nearest(to: key, in: [wanted]) != nil
  }
}

extension [Damage] {
  /// The findings about one of these paths, about what contains it or is in it, or about a misspelling of it.
  func findings(about paths: [[String]]) -> Report {
    filter { damage in
      paths.contains { path in
        zip(damage.path, path).allSatisfy { Damage.mayMean(ListOperator.split($0).name, $1) }
      }
    }.reduce(into: Report()) { $0.add($1.finding) }
  }

  /// The damage inside an entry, with paths that begin there.
  func inside(_ key: String) -> [Damage] {
    filter { [$0].findings(about: [[key]]).hasErrors }.map {
      Damage(path: [String]($0.path.dropFirst()), finding: $0.finding)
    }
  }
}

extension ProfileDocument {
  /// Leaves out the entries that have errors. The findings stay.
  ///
  /// - Parameters:
  ///   - bytes: `nil` for a file that cannot be read.
  ///   - name: What the file is called by its path.
  mutating func salvage(_ bytes: [UInt8]?, kind: DocumentKind, name: String, source: SourceID) {
    guard let first = report.errors.sorted.first else { return }
    var readable: ProfileDocument = self
    if let bytes, YAMLDocument.parse(bytes, source: source).report.hasErrors {
      let text: YAMLSalvage = YAMLSalvage(bytes)
      damage = text.lost.map { Damage(path: $0, finding: first) }
      readable = Self.parse(text.bytes, kind: kind, source: source, reading: .salvaging)
    }
    let start: Span = Span(source: source, start: 0, end: 0)
    var salvaged: YAMLNode = YAMLNode(content: .mapping([]), span: start)
    if let tree = readable.tree, case .mapping = tree.content {
      salvaged = tree
      for finding in readable.report.errors.diagnostics {
        guard let path = finding.span.map(tree.path), !path.isEmpty else { continue }
        damage.append(Damage(path: path, finding: finding))
        salvaged.set(path[...], to: nil)
      }
    } else {
      damage.append(Damage(path: [], finding: first))
    }
    let own: YAMLNode = YAMLNode(content: .scalar(name, isPlain: false), span: start)
    if kind != .fleet {
      salvaged.set([kind.rawValue], to: own)
    } else if salvaged[FleetKeys.fleet]?[written: FleetIdentityKeys.name] == nil {
      salvaged.set([FleetKeys.fleet.name, FleetIdentityKeys.name.name], to: own)
    }
    (tree, isWhole) = (salvaged, true)
  }
}

extension YAMLNode {
  /// The keys that lead to the innermost entry that contains a place.
  fileprivate func path(to place: Span) -> [String] {
    guard
      let entry = entries.first(where: { $0.keySpan.start <= place.start && place.end <= $0.value.span.end })
    else { return [] }
    return [entry.key] + entry.value.path(to: place)
  }

  /// Adds, replaces or, with `nil`, removes an entry.
  fileprivate mutating func set(_ path: ArraySlice<String>, to value: YAMLNode?) {
    guard let key = path.first else { return }
    var all: [YAMLEntry] = entries
    var index: Int? = all.firstIndex { $0.key == key }
    if index == nil, value != nil {
      index = all.endIndex
      all.append(YAMLEntry(key: key, keySpan: span, value: YAMLNode(content: .mapping([]), span: span)))
    }
    guard let index else { return }
    if path.count > 1 {
      all[index].value.set(path.dropFirst(), to: value)
    } else if let value {
      all[index].value = value
    } else {
      all.remove(at: index)
    }
    content = .mapping(all)
  }
}
