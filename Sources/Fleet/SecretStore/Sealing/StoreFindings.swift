public import Diagnostics
public import FleetModel
internal import Host

/// What can be said of an encrypted store without any key.
extension SecretFolder {
  /// What is damaged, and what a merge or an interrupted run has left undone.
  public func findings(of fleet: Fleet) -> Report {
    guard isSealed else { return Report() }
    do throws(SecretError) {
      var check = StoreCheck(
        store: self, fleet: fleet, key: try StoreKey(in: directory), operators: try Operators(in: directory))
      try SecretError.onHost { () throws(HostError) in
        try check.lookAtOperators()
        try check.lookAtFiles()
      }
      return check.report
    } catch {
      return Report(Diagnostic(StoreRules.damagedStore, error.message, at: nil, help: error.help))
    }
  }

  /// The values that removed operators can open in git's history, with those operators.
  public func exposures() throws(SecretError) -> [SecretFile: [FormerOperator]] {
    let former = try Operators(of: self).former
    guard !former.isEmpty else { return [:] }
    let key = try StoreKey(in: directory)
    return try SecretError.onHost { () throws(HostError) in
      var found: [SecretFile: [FormerOperator]] = [:]
      for file in try files() {
        guard case .sealed(let sealed) = try stored(file), let first = sealed.label?.origin.key else {
          continue
        }
        let readers = former.filter { $0.has(first, of: key) }
        if !readers.isEmpty { found[file] = readers }
      }
      return found
    }
  }
}

private struct StoreCheck {
  let store: SecretFolder
  let fleet: Fleet
  let key: StoreKey
  let operators: Operators
  var report = Report()

  private var mend: String {
    "run `\(imagegen: .secrets, fleet.name.value)` as an operator, and commit the result"
  }

  mutating func lookAtOperators() throws(HostError) {
    for person in operators.former where person.has(key.id, of: key) {
      add(
        StoreRules.earlierKey, "\(person.name) was removed, but still has the key of \(store.path)",
        help: mend)
    }
    for person in operators.listed where !operators.isRemoved(person) {
      let path = "\(store.path)/\(person.publicFile)"
      guard let grant = person.grant else {
        add(
          StoreRules.operatorWithoutKey, "\(path) gives no access: no operator has added it",
          help: "delete it; if you know whose key it is, run `\(imagegen: .operatorsAdd, person.name, path)`")
        continue
      }
      if grant.key != key.id {
        add(
          StoreRules.operatorWithoutKey,
          "operator \(person.name) does not have the current key of \(store.path)",
          help: mend)
      } else if try !person.hasWholeKeys(in: store.directory) {
        add(
          StoreRules.damagedStore, "\(store.path)/\(person.keysFile) is missing or has been changed",
          help: "restore it from git's history, or " + mend)
      }
    }
    if let node = fleet.roster.first(where: { $0.name.value.description == Operators.folder }) {
      report.add(
        Diagnostic(
          StoreRules.damagedStore, "\(Operators.folder) is a reserved name in an encrypted store",
          at: node.name.span,
          help: "rename the node"))
    }
  }

  mutating func lookAtFiles() throws(HostError) {
    if let pins = try store.directory.read(HostKeyPins.name), KeyText.hasConflict(pins.bytes) {
      add(
        StoreRules.damagedStore, "\(store.path)/\(HostKeyPins.name) \(SecretFlaw.conflict.message)",
        help: "keep one line for each node, and delete the markers")
    }
    for file in try store.files() {
      let path = store.path(of: file)
      switch try store.stored(file) {
      case .missing: break
      case .flawed(let flaw):
        add(StoreRules.damagedStore, "\(path) \(flaw.message)", help: flaw.help(for: file, at: path))
      case .plain(let bytes) where !file.isPrivate && KeyText.hasPrivateKey(bytes):
        add(
          StoreRules.damagedStore, "\(path) contains a private key, which git would take unencrypted",
          help: "move the key into a file of its own")
      case .plain:
        guard file.isShared, !fleet.keepsOffline(file) else { continue }
        add(StoreRules.plainFile, "\(path) is not encrypted", help: mend)
      case .sealed(let sealed):
        if let id = sealed.label?.key, id != key.id { addEarlier(path, id) }
        guard try store.directory.status(file.path) != nil else { continue }
        add(
          StoreRules.plainFile, "\(store.path)/\(file) is not used, as \(file.name).age exists",
          help:
            "run `\(imagegen: .secrets, fleet.name.value)`, which deletes it if both have the same value; if it stays, "
            + "move it out of the store")
      }
    }
  }

  private mutating func addEarlier(_ path: String, _ id: KeyID) {
    guard key.history.contains(id) else {
      return add(
        StoreRules.damagedStore, "\(path) is sealed for the key of another store or branch",
        help: "restore it from git's history; in a merge, take the side of \(StoreKey.file) for all files")
    }
    let names = operators.former.filter { $0.has(id, of: key) }.map(\.name.description).joined(
      separator: ", ")
    let readers = names.isEmpty ? "" : ", so the removed operator \(names) can read it"
    add(StoreRules.earlierKey, "\(path) is sealed for an earlier key\(readers)", help: mend)
  }

  private mutating func add(_ rule: Rule, _ message: String, help: String) {
    report.add(Diagnostic(rule, message, at: nil, help: help))
  }
}

extension Fleet {
  /// Whether a file is the key of a CA that is kept offline, in any step of a rotation.
  public func keepsOffline(_ file: SecretFile) -> Bool {
    file.isPrivate && file.authority.flatMap { authorities[$0] }?.isOffline == true
  }
}
