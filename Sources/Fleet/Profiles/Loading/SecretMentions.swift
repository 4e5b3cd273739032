internal import Diagnostics
public import FleetModel
public import Host
internal import ProgramSources
internal import YAMLSources

/// The places in a fleet's files that name one of its secrets, and the same files with another name or without it.
/// Everything else in them stays as it is.
public struct SecretMentions {
  /// A file's new content, as `HostFile.rewrite` takes it.
  public typealias Change = (path: String, former: [UInt8], bytes: [UInt8])

  private struct File {
    let path: String
    /// Whether it is this fleet's or its base's, and not that of another fleet with a store.
    let isOwn: Bool
    let bytes: [UInt8]
    /// The mapping `secrets`, if it declares the secret.
    var declarations: YAMLEntry?
    var references: Set<Span> = []
  }

  private let name: String
  private let keys: [Key<Name>]
  private var files: [File] = []

  public init(of secret: SecretDeclaration, in profiles: ProfileSet) throws(HostError) {
    name = secret.name.value.description
    keys =
      secret.kind.value == .givenCertificate
      ? [CredentialKeys.secret, CredentialKeys.certificate] : [CredentialKeys.secret]
    let shared: [(path: String, isOwn: Bool)] = profiles.digests.filter { $0.path.hasSuffix(".yaml") }.map {
      let folder: ProfileFolder = profiles.folder(of: $0.source) ?? profiles.folders[0]
      return (
        folder.path + "/" + $0.path.dropFirst(folder.prefix.count),
        profiles.usesBase || folder.path == profiles.folder
      )
    }
    for (path, isOwn) in shared + profiles.nodes.map({ ($0.path, $0.folder.path == profiles.folder) }) {
      let bytes: [UInt8] = try HostFile.read(path, limit: ProfileLimits.fileBytes)
      guard let tree = YAMLDocument.parse(bytes, source: SourceID(index: 0)).value else { continue }
      var file: File = File(path: path, isOwn: isOwn, bytes: bytes)
      file.declarations = tree.entries.first {
        $0.key == FleetKeys.secrets.name && $0.value.member(named: name) != nil
      }
      file.references = Set(references(in: tree, below: []))
      if file.declarations != nil || !file.references.isEmpty { files.append(file) }
    }
  }

  /// Elsewhere, `{secret: …}` names a credential of the service.
  private func references(in node: YAMLNode, below path: [String]) -> [Span] {
    let isPlace: Bool =
      path.dropLast().last == ServiceKeys.credentials.name || path.last == AccessKeys.passwordHash.name
      || path.prefix(2).contains(NodeKeys.disk.name) || path == [NodeKeys.power.name]
      || path == [FleetKeys.defaults.name, NodeKeys.power.name]
    let own: [Span] =
      isPlace ? keys.compactMap { node[written: $0] }.filter { $0.scalarText == name }.map(\.span) : []
    return own + node.elements.flatMap { references(in: $0, below: path) }
      + node.entries.flatMap { references(in: $0.value, below: path + [ListOperator.split($0.key).0]) }
  }

  /// Where services, disks, `power` and `access` use it, each as `PATH:LINE`.
  public var uses: [String] { files.flatMap { file in file.references.sorted().map { place($0, in: file) } } }

  /// Where a fleet that this one uses names it.
  public var inheritedPlaces: [String] {
    files.filter { !$0.isOwn }.flatMap { file in spans(in: file).map { place($0, in: file) } }
  }

  public func renaming(to new: Name) -> [Change] {
    files.map { file in
      var bytes: [UInt8] = file.bytes
      for span in spans(in: file).reversed() {
        guard let found = bytes[Self.range(of: span)].firstRange(of: Array(name.utf8)) else { continue }
        bytes.replaceSubrange(found, with: new.description.utf8)
      }
      return (file.path, file.bytes, bytes)
    }
  }

  /// Without its declaration.
  public var undeclaring: [Change] {
    files.compactMap { file in
      guard let secrets = file.declarations,
        let index = secrets.value.entries.firstIndex(where: { $0.key == name })
      else { return nil }
      let entries: [YAMLEntry] = secrets.value.entries
      let (start, end): (Int, Int) = (Int(entries[index].keySpan.start), Int(entries[index].value.span.end))
      var bytes: [UInt8] = file.bytes
      if bytes[Int(secrets.value.span.start)] != UInt8(ascii: "{") {
        let first: Int = bytes[..<start].lastIndex(of: 10).map { $0 + 1 } ?? 0
        bytes.removeSubrange(first..<(bytes[end...].firstIndex(of: 10).map { $0 + 1 } ?? bytes.count))
        if entries.count == 1, let colon = bytes[Int(secrets.keySpan.end)...].firstIndex(of: 58) {
          bytes.insert(contentsOf: " {}".utf8, at: colon + 1)
        }
      } else if index + 1 < entries.count {
        bytes.removeSubrange(start..<Int(entries[index + 1].keySpan.start))
      } else {
        bytes.removeSubrange((index == 0 ? start : Int(entries[index - 1].value.span.end))..<end)
      }
      return (file.path, file.bytes, bytes)
    }
  }

  private func spans(in file: File) -> [Span] {
    let declared: [Span] = (file.declarations?.value.entries ?? []).filter { $0.key == name }.map(\.keySpan)
    return (declared + file.references).sorted()
  }

  private func place(_ span: Span, in file: File) -> String {
    "\(file.path):\(file.bytes.prefix(Int(span.start)).count { $0 == 10 } + 1)"
  }

  private static func range(of span: Span) -> Range<Int> { Int(span.start)..<Int(span.end) }
}

extension ProfileSet {
  /// Whether a path is in its directory, or in that of the fleet which it `uses`.
  public func includes(_ path: String) -> Bool {
    folders.contains { FileTree.relative(HostFile.real(path), to: HostFile.real($0.path)) != nil }
  }

  public func uses(_ other: ProfileSet) -> Bool {
    folders.dropFirst().contains { HostFile.real($0.path) == HostFile.real(other.folder) }
  }
}
