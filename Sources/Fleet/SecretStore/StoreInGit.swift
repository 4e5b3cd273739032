internal import Host

/// What git takes of a store: nothing of a plain one, and of an encrypted one only what is sealed or public.
struct StoreInGit {
  private static let allowed = """
    # Only what is encrypted or public can be committed.
    *
    !*/
    !*.age
    !*.crt
    !*.pub
    !/operators/*.removed
    !/known_hosts
    !/.gitattributes
    !/.gitignore

    """
  /// Nodes get certificates byte for byte, whatever line ends an operator's git prefers.
  private static let attributes = "* -text\n*.age binary\n"

  private let directory: StoreDirectory
  private let path: String

  init(_ directory: StoreDirectory) {
    self.directory = directory
    path = WorkingFolder().absolute(directory.path)
  }

  /// For a plain store.
  func ignore() throws(HostError) {
    try IgnoreFile.add([Self.name(of: path)], in: WorkingFolder.parent(of: path))
    if try directory.status(IgnoreFile.name) == nil { try ignoreContent() }
  }

  /// For a plain store in a place that git has been told to take.
  func ignoreContent() throws(HostError) { try directory.write(Array("*\n".utf8), as: IgnoreFile.name) }

  /// For an encrypted store, before `admit`.
  func restrict() throws(HostError) {
    var text: String = Self.allowed
    for name in [SecretFolder.secondStoreFile, BMCKeys.name] where try directory.read(name) != nil {
      text += "!/\(name)\n"
    }
    try directory.write(Array(text.utf8), as: IgnoreFile.name)
    try directory.write(Array(Self.attributes.utf8), as: ".gitattributes")
  }

  /// Ends the rules that have kept the plain store out of git, for this store alone. Returns the files that it changed.
  func admit() throws(HostError) -> [String] {
    if try directory.status(IgnoreFile.name) == nil {
      try restrict()
      try directory.commit()
    }
    let stores = WorkingFolder.parent(of: path)
    let (own, all) = (Self.name(of: path), Self.pattern(Self.name(of: stores)))
    var changed = try edit(in: stores) { $0.filter { $0 != "/\(own)/" } }
    // Git does not look into an ignored directory, so its other entries are ignored one by one.
    if isIgnored(stores), !isIgnored(WorkingFolder.parent(of: stores)) {
      changed += try edit(in: WorkingFolder.parent(of: stores)) {
        $0 + ["!/\(all)/", "/\(all)/*", "!/\(all)/\(own)/"]
      }
    }
    if isIgnored(path), !isIgnored(stores) {
      changed += try edit(in: stores) { $0 + ["!/\(own)/", "!/\(IgnoreFile.name)"] }
    }
    return Set(changed).filter { (try? HostFile.status($0)) != nil }.map(WorkingFolder().shown).sorted()
  }

  var isIgnored: Bool { isIgnored(path) }

  private func isIgnored(_ path: String) -> Bool {
    let words = ["git", "check-ignore", "--quiet", "--no-index", "--", Self.name(of: path)]
    return (try? HostProgram.run(words, directory: WorkingFolder.parent(of: path)))?.status == 0
  }

  private func edit(in folder: String, _ change: ([String]) -> [String]) throws(HostError) -> [String] {
    let file = folder + "/" + IgnoreFile.name
    let status = try HostFile.status(file)
    let bytes = try status == nil ? [] : HostFile.read(file, limit: 1 << 20)
    guard status?.kind ?? .file == .file, String(validating: bytes, as: UTF8.self) != nil else { return [] }
    var old = bytes.split(separator: 10, omittingEmptySubsequences: false).map {
      String(decoding: $0, as: UTF8.self)
    }
    if old.last == "" { old.removeLast() }
    let new = change(old)
    guard new != old else { return [] }
    if new.isEmpty {
      try HostFile.removeTree(file)
    } else {
      try HostFile.write(new.flatMap { Array($0.utf8) + [10] }, to: file, mode: status?.mode ?? 0o644)
    }
    return [file]
  }

  private static func name(of path: String) -> String { String(path.split(separator: "/").last ?? ".") }

  /// A name that matches only itself.
  private static func pattern(_ name: String) -> String {
    name.map { "*?[\\".contains($0) ? "\\\($0)" : "\($0)" }.joined()
  }
}

extension SecretFolder {
  /// Makes a plain store that an earlier version has written ignore its own content in git.
  ///
  /// A store that cannot be written, such as a read-only mount, is accepted only if git ignores it anyway.
  public func hideFromGit() throws(SecretError) {
    try SecretError.onHost { () throws(HostError) in
      guard !isSealed, try HostFile.status(path) != nil, IgnoreFile.isInRepository(HostFile.real(path)) else {
        return
      }
      do throws(HostError) {
        try IgnoreFile.ignoreContent(of: path)
      } catch {
        guard StoreInGit(directory).isIgnored else { throw error }
      }
    }
  }
}
