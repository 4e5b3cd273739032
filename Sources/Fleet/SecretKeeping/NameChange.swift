internal import Diagnostics
public import FleetModel
internal import Host
public import SecretStore

/// What `secrets rename` and `secrets remove` do to a store, once the profiles no longer have the old name.
extension StoreCompletion {
  /// What the store loses if a secret takes the place of another; `nil` if that has no other value.
  public func cost(ofRenaming old: Name, to new: Name) throws(SecretError) -> String? {
    try store.unlock()
    for file in try store.files(of: old) where (try? store.state(of: file.of(secret: new))) != .missing {
      guard try store.read(file) != store.read(file.of(secret: new)) else { continue }
      return "\(new) has another value than \(old) already; the store keeps that one as replaced-TIME.\(new)"
    }
    return nil
  }

  /// Gives the values of a secret another name.
  public func rename(_ old: Name, to new: Name) throws(SecretError) -> StoreOutcome {
    try change.apply { draft, _ throws(SecretError) in
      var outcome = StoreOutcome()
      let files: [SecretFile] = try draft.files(of: old)
      for file in files {
        let target: SecretFile = file.of(secret: new)
        if (try? draft.state(of: target)) != .missing, try draft.read(target) != draft.read(file) {
          outcome.notes.append("kept the other value as \(draft.path(of: try draft.setAside(target)))")
        }
        try draft.copy(file, to: target)
        outcome.notes.append("renamed \(draft.path(of: file)) to \(draft.path(of: target))")
      }
      try draft.write(nil, as: .removal(of: new))
      if !files.isEmpty {
        try draft.write(draft.lines(of: .acceptance(of: "\(old)")), as: .acceptance(of: "\(new)"))
      }
      try forget(old, files, renamedTo: new, in: draft)
      return outcome
    }
  }

  /// Why data may need a secret that is to be removed; `nil` if none does.
  public func risk(ofRemoving name: Name) throws(SecretError) -> String? {
    let files: [SecretFile] = try store.files(of: name)
    if try !StoreIdentity(of: secrets, for: store).diskPassphrases.isDisjoint(with: files) {
      return "\(name) was the passphrase of disks, which no other value opens"
    }
    // Without its declaration, only the size of a value tells its kind.
    let isKey: Bool =
      secrets.fleet.secrets[name].map { $0.kind.value == .key32 }
      ?? files.contains { (try? store.state(of: $0)) == .present(size: 32) }
    return isKey && !files.isEmpty ? "\(name) may have encrypted data, which no other key can read" : nil
  }

  /// Deletes the values of a secret, and lets the nodes delete theirs.
  ///
  /// - Parameter keeps: Whether they stay in the store as replaced ones do.
  public func remove(_ name: Name, keeps: Bool) throws(SecretError) -> StoreOutcome {
    try change.apply { draft, _ throws(SecretError) in
      var outcome = StoreOutcome()
      let files: [SecretFile] = try draft.files(of: name)
      for file in files {
        if keeps { outcome.notes.append("kept the value as \(draft.path(of: try draft.setAside(file)))") }
        outcome.notes.append("removed \(draft.path(of: file))")
      }
      try forget(name, files, in: draft)
      return outcome
    }
  }

  /// The files go last, so that a second run finds them.
  private func forget(_ name: Name, _ files: [SecretFile], renamedTo new: Name? = nil, in draft: SecretFolder)
    throws(SecretError)
  {
    try draft.noteRemoval(of: name, renamedTo: new)
    try draft.write(nil, as: .acceptance(of: "\(name)"))
    for file in files { try draft.remove(file) }
  }

  /// A note for each secret that only the store still has.
  func undeclared(in store: SecretFolder) throws(SecretError) -> Report {
    try store.secretNames().filter { secrets.fleet.secrets[$0] == nil }.reduce(into: Report()) {
      report, name in
      report.add(
        Diagnostic(
          StoreRules.undeclared, "\(store.path) has a value of \(name), which fleet.yaml does not declare",
          at: nil,
          help:
            "run `\(imagegen: .secretsRemove, "\(secrets.name)/\(name)")`; if it has another name now, run "
            + "`\(imagegen: .secretsRename, "\(secrets.name)/\(name)", "NEW")`"))
    }
  }
}

extension SecretFolder {
  /// The declared secrets that it has values of, in order.
  public func secretNames() throws(SecretError) -> [Name] {
    Set(try SecretError.onHost { () throws(HostError) in try files() }.compactMap(\.secret)).sorted()
  }

  /// Also those of nodes that have left the fleet.
  fileprivate func files(of secret: Name) throws(SecretError) -> [SecretFile] {
    try SecretError.onHost { () throws(HostError) in try files() }.filter { $0.secret == secret }
  }
}
