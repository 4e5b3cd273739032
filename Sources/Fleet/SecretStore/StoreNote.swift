public import FleetModel
internal import Host

/// A public fact about a store that none of its secrets can carry: lines in `.notes/KIND.NAME`. Each has a file of its own, so
/// that branches merge. Earlier versions do not look there.
public enum StoreNote: Sendable {
  /// A secret was removed or renamed, so the nodes may delete what they keep under that name.
  case removal(of: Name)
  /// What an operator could reach outside the store when they were removed.
  case departure(of: FormerOperator)
  /// For which former operators a warning was accepted.
  case acceptance(of: String)
  /// The key of a CA that `secrets rekey` has made, then those that it replaces.
  case succession(of: Name)

  static let folder: String = ".notes"
  fileprivate static let renaming: String = "renamed to "

  fileprivate var path: String {
    switch self {
    case .removal(let secret): "\(Self.folder)/removed.\(secret)"
    case .departure(let person): "\(Self.folder)/left.\(person.identifier)"
    case .acceptance(let subject): "\(Self.folder)/accepted.\(subject)"
    case .succession(let authority): "\(Self.folder)/successor.\(authority)"
    }
  }
}

extension SecretFolder {
  /// `nil` if there is no such note.
  public func lines(of note: StoreNote) throws(SecretError) -> [String]? {
    let content = try SecretError.onHost { () throws(HostError) in try directory.read(note.path) }
    return content.map { KeyText.lines($0.bytes).map { $0.joined(separator: " ") } }
  }

  /// The identifiers of a CA that `secrets rekey` has made, and of those that it replaces; `nil` if it has made none.
  public func succession(of authority: Name) throws(SecretError) -> (new: String, former: [String])? {
    let note: StoreNote = .succession(of: authority)
    guard let lines = try lines(of: note) else { return nil }
    guard let new = lines.first, !lines.contains(where: { KeyText.hasConflict(Array($0.utf8)) }) else {
      throw .refused(
        "\(path)/\(note.path) " + (lines.isEmpty ? "is empty" : "has a merge conflict"),
        help: "restore it from the commit that has the present \(SecretFile.authorityCertificate(authority))")
    }
    return (new, Array(lines.dropFirst()))
  }

  /// The present name of a secret that `secrets rename` has renamed, once or several times.
  public func newName(of secret: Name) -> Name? {
    var names: [Name] = [secret]
    while let line = (try? lines(of: .removal(of: names[names.count - 1])))?.first,
      line.hasPrefix(StoreNote.renaming),
      let name = Name(String(line.dropFirst(StoreNote.renaming.count))), !names.contains(name)
    {
      names.append(name)
    }
    return names.dropFirst().last
  }

  /// Lets the nodes delete what they keep under a name.
  public func noteRemoval(of secret: Name, renamedTo new: Name?) throws(SecretError) {
    try write([new.map { StoreNote.renaming + $0.description } ?? "removed"], as: .removal(of: secret))
  }

  /// - Parameter lines: `nil` removes the note.
  public func write(_ lines: [String]?, as note: StoreNote) throws(SecretError) {
    guard try self.lines(of: note) != lines else { return }
    try SecretError.onHost { () throws(HostError) in
      guard let lines else { return try directory.remove(note.path) }
      // The store's own rules, which an earlier version may have written, let git take no other names.
      let rules: String = StoreNote.folder + "/.gitignore"
      if try directory.status(rules) == nil { try directory.write(Array("!*\n".utf8), as: rules) }
      try directory.write(Array(lines.map { $0 + "\n" }.joined().utf8), as: note.path)
    }
  }
}
