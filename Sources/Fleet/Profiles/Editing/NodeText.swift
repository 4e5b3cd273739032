public import Diagnostics
public import FleetModel
internal import Host
internal import YAMLSources

/// The text of a node's file, which may gain keys. Everything that it has stays as it is.
public struct NodeText {
  public let name: Name
  /// As it is opened.
  public let path: String
  /// `nil` for a new node.
  public let former: [UInt8]?
  /// Whether the file belongs to the fleet that this one uses.
  public let isInherited: Bool
  public private(set) var bytes: [UInt8]
  /// The file as it was.
  private let own: YAMLNode
  /// The same with its roles and the fleet's defaults.
  private let composed: ComposedNode

  /// - Parameter roles: Those that the node is going to get if it has none.
  public static func open(_ name: Name, roles: [String] = [], in context: FleetContext)
    throws(CommandFailure) -> Checked<NodeText>
  {
    let (home, saved): (ProfileFolder, ProfileSet.NodeFile?) = (
      context.profiles.folders[0], context.profiles.file(of: name)
    )
    let file: ProfileSet.NodeFile =
      saved ?? ProfileSet.NodeFile(name: name, folder: home, source: SourceID(index: .max))
    var former: [UInt8]?
    do throws(HostError) {
      if saved != nil { former = try HostFile.read(file.path, limit: ProfileLimits.fileBytes) }
    } catch {
      throw .environment(error)
    }
    let bytes: [UInt8] = former ?? Array("node: \(YAMLScalar.text(name.description))\n".utf8)
    let document: ProfileDocument = ProfileDocument.parse(bytes, kind: .node, source: file.source)
    guard let own = document.tree, document.isWhole else { return Checked(nil, document.report) }
    let names: [YAMLNode] = roles.map { YAMLNode(content: .scalar($0, isPlain: false), span: own.span) }
    let entry: YAMLEntry = YAMLEntry(
      key: NodeKeys.roles.name, keySpan: own.span, value: YAMLNode(content: .sequence(names), span: own.span))
    var bases: ComposedNode.Bases = context.bases
    let composition: Checked<ComposedNode> = ComposedNode.compose(
      YAMLNode(content: .mapping(own.entries + [entry]), span: own.span), in: context.profiles, &bases)
    guard let composed = composition.value else {
      return Checked(nil, Completeness.report(on: own, as: NodeKeys.schema))
    }
    return Checked(
      NodeText(
        name: name, path: file.path, former: former, isInherited: file.folder !== home, bytes: bytes,
        own: own, composed: composed))
  }

  public var isNixOS: Bool { composed.isNixOS }

  /// Whether its disks are those of a disko file.
  public var hasOwnDisks: Bool {
    composed.tree[NodeKeys.disk].map { $0.scalarText != nil || $0.contains(DiskoFileKeys.file) } ?? false
  }

  /// What the node had for a key, from its file, a role or the defaults. `mac` and `addresses` are those of all its links.
  /// A key that its file unsets is there, and has no words.
  public func words(at path: [String]) -> Sourced<[String]>? {
    let start: (node: YAMLNode, rest: ArraySlice<String>) = own.descent(path)
    if start.node.isUnset { return Sourced([], start.node.origin) }
    let links: [YAMLNode] = composed.addressHolders
    let found: [YAMLNode] =
      switch path[0] {
      case NodeKeys.roles.name: [own.value(at: path)].compactMap { $0 }
      case NodeKeys.mac.name: links.compactMap { $0[written: LinkKeys.mac] ?? $0[written: LinkKeys.bond] }
      case NodeKeys.addresses.name: links.compactMap { $0.value(at: path) }
      default: [composed.tree.value(at: path)].compactMap { $0 }
      }
    return found.first.map { Sourced(found.flatMap(\.words), $0.origin) }
  }

  /// Adds a key that the file lacks; false if the file is written in a form that has no room for it.
  ///
  /// - Parameter value: As YAML.
  public mutating func add(_ key: NodeKey, _ value: String) -> Bool {
    guard let tree = Self.tree(of: bytes) else { return false }
    let (node, rest): (YAMLNode, ArraySlice<String>) = tree.descent(key.path)
    guard let first = rest.first.map(YAMLScalar.text) else { return false }
    let inner: String = rest.dropFirst().reversed().reduce(value) { "{\(YAMLScalar.text($1)): \($0)}" }
    let edit: TextEdit =
      node.entries.isEmpty
      ? TextEdit(replacing: node, with: "{\(first): \(inner)}")
      : TextEdit(adding: [(first, inner)], to: node, in: bytes)
    var text: [UInt8] = bytes
    text.replaceSubrange(edit.range, with: Array(edit.text.utf8))
    guard let next = Self.tree(of: text), let added = next.value(at: key.path),
      next.words.sorted() == (tree.words + added.words).sorted()
    else { return false }
    bytes = text
    return true
  }

  /// The keys that lead to a place in the present text.
  public func keys(to span: Span) -> [String] {
    var (keys, node): ([String], YAMLNode?) = ([], Self.tree(of: bytes))
    while let entry = node?.entries.first(where: {
      $0.keySpan.start <= span.start && span.end <= $0.value.span.end
    }) {
      keys.append(entry.key)
      node = entry.value
    }
    return keys
  }

  private static func tree(of bytes: [UInt8]) -> YAMLNode? {
    let parsed: Checked<YAMLNode> = YAMLDocument.parse(bytes, source: SourceID(index: 0))
    return parsed.report.hasErrors ? nil : parsed.value
  }
}

extension YAMLNode {
  /// The last value that exists on the way of some keys, and the keys that it lacks.
  fileprivate func descent(_ path: [String]) -> (node: YAMLNode, rest: ArraySlice<String>) {
    var (node, rest): (YAMLNode, ArraySlice<String>) = (self, path[...])
    while let key = rest.first, let next = node.member(named: key) { (node, rest) = (next, rest.dropFirst()) }
    return (node, rest)
  }

  fileprivate func value(at path: [String]) -> YAMLNode? {
    let (node, rest): (YAMLNode, ArraySlice<String>) = descent(path)
    return rest.isEmpty ? node : nil
  }

  fileprivate var words: [String] {
    if let scalarText { return isLeftOut ? [] : [scalarText] }
    return (elements + entries.map(\.value)).flatMap { $0.words }
  }
}

extension ProfileSet {
  /// The most nodes that a fleet can have.
  public static let nodeLimit: Int = ProfileLimits.filesInFolder

  public func has(role: Name) -> Bool { roles[role] != nil }

  /// Whether a finding only says that this fleet has no nodes yet.
  public func isLackOfNodes(_ finding: Diagnostic) -> Bool {
    finding.code == ProfileRules.missingFleet.code && finding.span == fleet.span
  }

  /// Lets texts that are not written yet take the place of their files.
  public mutating func take(_ texts: [(text: NodeText, source: SourceID)]) {
    let names: Set<Name> = Set(texts.map { $0.text.name })
    let home: ProfileFolder = folders[0]
    nodes.removeAll { names.contains($0.name) }
    nodes += texts.map {
      NodeFile(
        name: $0.text.name, folder: home, source: $0.source,
        unsaved: $0.text.bytes)
    }
    nodes.sort { $0.name < $1.name }
  }
}
