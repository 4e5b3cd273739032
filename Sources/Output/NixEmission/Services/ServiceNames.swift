public import Artifacts
internal import Diagnostics
internal import Digests
internal import Synchronization

/// Names the files of `flake/services`: `iam.nix` is what most nodes have, and `iam+node02.nix` what node02 is the first to
/// have instead. The names follow from what each node has, not from the order of the nodes or from which of them were built.
public final class ServiceNames: Sendable {
  /// What a node has once all are known.
  public struct Share: Sendable {
    /// Its `services.nix`.
    public let list: Artifact
    /// Whether that differs from what was added or kept.
    public let isRenamed: Bool
    fileprivate let references: [Reference]
    fileprivate let named: [Key: Artifact]

    public var files: [Artifact] { references.compactMap { named[$0.key] } }
  }

  fileprivate struct Key: Hashable {
    /// Without a suffix.
    let path: String
    let digest: SHA256Digest
  }

  fileprivate struct Reference: Hashable {
    let place: Range<Int>
    let path: String
    let key: Key
  }

  private struct Member {
    let list: Artifact
    let references: [Reference]
  }

  /// The nodes that have one text at a path, in order.
  private typealias Group = (key: Key, nodes: [String])

  private let members: Mutex<[String: Member]> = Mutex([:])
  private let files: Mutex<[Key: Artifact]> = Mutex([:])
  /// Nodes with equal references share one array, which saves kilobytes for each.
  private let interned: Mutex<Set<[Reference]>> = Mutex([])
  /// The last text at each path. Most nodes have the same, and comparing is quicker than hashing.
  private let latest: Mutex<[ArtifactPath: (bytes: [UInt8], key: Key)]> = Mutex([:])
  /// Of the former results, by their paths there.
  private let kept: Mutex<[String: Key]> = Mutex([:])

  public init() {}

  /// Takes a node's `services.nix` and its shared files, from any thread.
  ///
  /// - Returns: Its other files.
  public func take(from flake: [Artifact], of node: String) -> [Artifact] {
    let path: String = SharedServices.list(of: node)
    guard let list = flake.first(where: { $0.path.description == path }) else { return flake }
    var keys: [String: Key] = [:]
    for file in flake where SharedServices.contains(file) { keys[file.path.description] = add(file) }
    add(list, of: node) { keys[$0] }
    return flake.filter { $0.path != list.path && keys[$0.path.description] == nil }
  }

  /// Takes them from the former results, for a node that is not built.
  ///
  /// - Parameter read: A file's bytes; `nil` where it does not exist.
  public func keep<Failure>(_ node: String, read: (String) throws(Failure) -> [UInt8]?) throws(Failure) {
    let path: String = SharedServices.list(of: node)
    guard let text = try read(path), let list = Self.former(text, at: path) else { return }
    for (_, path) in SharedServices.references(in: text)
    where ArtifactPath(path) != nil && kept.withLock({ $0[path] == nil }) {
      guard let file = try read(path).flatMap({ Self.former($0, at: path) }) else { continue }
      let key: Key = add(file)
      kept.withLock { $0[path] = key }
    }
    add(list, of: node) { path in kept.withLock { $0[path] } }
  }

  private static func former(_ bytes: [UInt8], at path: String) -> Artifact? {
    NixEmission.bytes(bytes, at: path, path.hasSuffix(".nix") ? .nix : .configuration, .standard("nix.kept"))
  }

  private func add(_ file: Artifact) -> Key {
    if let known = latest.withLock({ $0[file.path] }), known.bytes == file.inlineBytes { return known.key }
    let key: Key = Key(path: Self.plain(file.path.description), digest: SHA256.digest(of: file.inlineBytes))
    files.withLock { if $0[key] == nil { $0[key] = file } }
    latest.withLock { $0[file.path] = (file.inlineBytes, key) }
    return key
  }

  private func add(_ list: Artifact, of node: String, key: (String) -> Key?) {
    let own: [Reference] = SharedServices.references(in: list.inlineBytes).compactMap { place, path in
      key(path).map { Reference(place: place, path: path, key: $0) }
    }
    let references: [Reference] = interned.withLock { $0.insert(own).memberAfterInsert }
    members.withLock { $0[node] = Member(list: list, references: references) }
  }

  // MARK: Names

  /// The files of the directory, and what each node has.
  public func settled() -> (files: [Artifact], nodes: [String: Share]) {
    let (members, files): ([String: Member], [Key: Artifact]) = (
      members.withLock { $0 }, files.withLock { $0 }
    )
    var users: [Key: [String]] = [:]
    for (node, member) in members.sorted(by: { $0.key < $1.key }) {
      for key in Set(member.references.map(\.key)) { users[key, default: []].append(node) }
    }
    var named: [Key: Artifact] = [:]
    var all: [Artifact] = []
    for variants in Dictionary(grouping: users, by: \.key.path).values {
      var groups: [Group] = Self.ranked(variants.map { ($0.key, $0.value) })
      let replaced: [Key: Key] = Self.join(&groups, members, files)
      for (rank, group) in Self.ranked(groups).enumerated() {
        guard var file = files[group.key],
          let path = ArtifactPath(rank == 0 ? group.key.path : Self.path(group.key.path, of: group.nodes[0]))
        else { continue }
        file.path = path
        named[group.key] = file
        all.append(file)
      }
      for (key, other) in replaced { named[key] = named[other] }
    }
    return (
      all.sorted { $0.path.description < $1.path.description },
      members.mapValues { Self.share(of: $0, named) }
    )
  }

  private static func ranked(_ groups: [Group]) -> [Group] {
    groups.sorted { ($1.nodes.count, $0.nodes[0]) < ($0.nodes.count, $1.nodes[0]) }
  }

  /// Where all nodes name the same one, that node has taken the word for its own. It gets the others' file if that comes to
  /// the same for it.
  ///
  /// - Returns: For each file that is no longer needed, the one that takes its place.
  private static func join(_ groups: inout [Group], _ members: [String: Member], _ files: [Key: Artifact])
    -> [Key: Key]
  {
    guard groups.count > 1 else { return [:] }
    var replaced: [Key: Key] = [:]
    for index in groups.indices where groups[index].nodes.count == 1 {
      let (key, node): (Key, String) = (groups[index].key, groups[index].nodes[0])
      guard !replaced.values.contains(key) else { continue }
      let values: NodeValues = NodeValues(in: members[node]?.list.inlineBytes ?? [])
      let own: ArraySlice<UInt8> = meaning(of: files[key], values)
      let host: Int? = [0, 1].first {
        $0 != index && !groups[$0].nodes.isEmpty && meaning(of: files[groups[$0].key], values) == own
      }
      guard let host else { continue }
      replaced[key] = groups[host].key
      groups[host].nodes = (groups[host].nodes + [node]).sorted()
      groups[index].nodes = []
    }
    groups.removeAll { $0.nodes.isEmpty }
    return replaced
  }

  /// A module's arguments do not count: it has those that it uses.
  private static func meaning(of file: Artifact?, _ values: NodeValues) -> ArraySlice<UInt8> {
    let bytes: [UInt8] = file?.inlineBytes ?? []
    guard file.map({ SharedServices.isModule($0.path.description) }) == true else {
      return values.filled(text: bytes)[...]
    }
    let module: [UInt8] = values.filled(module: bytes)
    let lines: [ArraySlice<UInt8>] = module.split(separator: 10, maxSplits: 8)
    let arguments: ArraySlice<UInt8>? = lines.dropLast().first {
      $0.first != 32 && $0.reversed().starts(with: ":}".utf8)
    }
    return module[((arguments ?? lines.first)?.endIndex ?? 0)...]
  }

  private static func share(of member: Member, _ named: [Key: Artifact]) -> Share {
    var text: [UInt8] = member.list.inlineBytes
    var isRenamed: Bool = false
    for reference in member.references.reversed() {
      guard let name = named[reference.key]?.path.description, name != reference.path else { continue }
      text.replaceSubrange(reference.place, with: name.utf8.dropFirst(SharedServices.directory.utf8.count))
      isRenamed = true
    }
    var list: Artifact = member.list
    list.content = .bytes(text)
    return Share(list: list, isRenamed: isRenamed, references: member.references, named: named)
  }

  /// The suffix stands before the extension. A node's name has no dot.
  private static func path(_ plain: String, of node: String) -> String {
    let last: String.Index? = plain.lastIndex { $0 == "." || $0 == "/" }
    let place: String.Index = last.flatMap { plain[$0] == "." ? $0 : nil } ?? plain.endIndex
    return "\(plain[..<place])+\(node)\(plain[place...])"
  }

  private static func plain(_ path: String) -> String {
    guard let sign = path.utf8.firstIndex(of: UInt8(ascii: "+")) else { return path }
    return String(path[..<sign]) + path[sign...].drop { $0 != "." }
  }
}

extension SharedServices {
  /// Texts are one level down, whatever they are called.
  static func isModule(_ path: String) -> Bool {
    !path.utf8.dropFirst(directory.utf8.count).contains(UInt8(ascii: "/"))
  }
}

extension Artifact {
  /// The content of a file that was printed; empty for others.
  var inlineBytes: [UInt8] { if case .bytes(let bytes) = content { bytes } else { [] } }
}
