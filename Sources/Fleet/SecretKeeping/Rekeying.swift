internal import Diagnostics
public import FleetModel
internal import Host
internal import SecretGeneration
public import SecretStore

/// Replaces the keys that former operators know, as far as that locks nobody out.
///
/// The store gets its final state at once, so one commit is enough, and CI can deploy it. `deploy` finds the steps between from
/// what the nodes have.
public struct Rekeying {
  /// CAs that are replaced although their clients then need new files.
  public var authorities: Set<Name> = []
  /// NixOS nodes that get another host key, although other tools may decrypt with theirs.
  public var hostKeys: Set<Name> = []
  private var completion: StoreCompletion

  private var secrets: FleetSecrets { completion.secrets }

  public init(_ completion: StoreCompletion) {
    self.completion = completion
    self.completion.choose(CertificateChoices())
  }

  /// Does all of it or nothing, and can be repeated.
  public func run() throws(SecretError) -> StoreOutcome {
    try completion.apply { draft, identity throws(SecretError) in
      guard try !Operators(of: draft).former.isEmpty else {
        throw .refused(
          "no operator was removed from \(draft.path)",
          help: "run `\(imagegen: .operatorsRemove, "NAME")` first")
      }
      let exposures: Exposures = try Exposures(of: draft, for: secrets)
      // They would read the new keys on the nodes.
      var outcome = StoreOutcome(
        report: exposures.report(on: exposures.entries.filter { $0.subject == .login }, severity: .error))
      if !outcome.report.hasErrors {
        outcome = try completion.change.seal(draft) { sealing throws(SecretError) in try sealing.settle() }
      }
      guard !outcome.report.hasErrors else { return outcome }
      try draft.unlock()
      try completion.checkClock()
      for entry in exposures.entries { try replace(entry.subject, exposures, in: draft, &outcome) }
      guard !outcome.report.hasErrors else { return outcome }
      outcome.notes += unusedNames(exposures)
      let completed: StoreOutcome = try completion.complete(draft, identity, waitsForValues: true)
      outcome.report.merge(completed.report)
      outcome.notes += completed.notes
      if !draft.hasChanges { outcome.notes.append("nothing to replace in \(draft.path)") }
      return outcome
    }
  }

  private func unusedNames(_ exposures: Exposures) -> [String] {
    var (authorities, nodes): (Set<Name>, Set<Name>) = (authorities, hostKeys)
    for entry in exposures.entries {
      if case .authority(let name) = entry.subject { authorities.remove(name) }
      if case .hostKeys(let names, _) = entry.subject { nodes.subtract(names) }
    }
    return (authorities.sorted().map { "CA \($0)" } + nodes.sorted().map { "the host key of \($0)" }).map {
      "\($0) stays: no former operator knows its key in the store, or that was accepted"
    }
  }

  private func replace(
    _ subject: Exposures.Subject, _ exposures: Exposures, in draft: SecretFolder,
    _ outcome: inout StoreOutcome
  ) throws(SecretError) {
    let keys: KeyReplacement = KeyReplacement(in: draft, now: completion.now)
    switch subject {
    case .releaseKey:
      try keys.retireReleaseKey()
      outcome.notes.append("replaced the release key")
    case .authority(let name):
      if let authority = secrets.fleet.authorities[name] {
        try replace(authority, exposures, in: draft, &outcome)
      }
    case .hostKeys(let all, let isNixOS):
      let nodes: [Name] = all.filter { !isNixOS || hostKeys.contains($0) }
      guard !nodes.isEmpty else { return }
      try HostKeyPins.change(secrets.machines.filter { nodes.contains($0.node) }, in: draft) {
        () throws(SecretError) in
        for node in nodes { try keys.replaceHostKey(of: node) }
      }
      outcome.notes.append("created new host keys for \(nodes.map(\.description).abridged())")
    case .login, .other: break
    }
  }

  private func replace(
    _ authority: Authority, _ exposures: Exposures, in draft: SecretFolder, _ outcome: inout StoreOutcome
  ) throws(SecretError) {
    let name: Name = authority.name.value
    let rotation: AuthorityRotation = AuthorityRotation(
      authority, fleet: secrets.name, in: draft, now: completion.now)
    guard rotation.createsSuccessor else { return }
    let pairs: [SecretFile.Pair] = try SecretError.onHost { () throws(HostError) in
      try completion.request.certificates(in: draft)
    }.filter { $0.authority == name }.map(\.files)
    let waits: Bool = pairs.contains { $0.key.folder == SecretFile.keys } && !authorities.contains(name)
    let former: [String] =
      try draft.identifiers(ofAuthority: name) + (draft.lines(of: .succession(of: name)) ?? [])
    // Clients may depend on either CA of a rotation that is under way.
    guard !waits || draft.identifiers(ofAuthority: name).count == 1 else { return }
    let advance = { (step: RotationStep) throws(SecretError) -> Report in
      try SecretError.onHost { () throws(HostError) in try rotation.advance(to: step) }
    }
    let successor: SecretFile.Pair = SecretFile.authority(name, generation: .new)
    // The step `trust` only begins the next rotation after one that is finished.
    if exposures.files[successor.key] != nil, (try? draft.read(successor.certificate)) != nil, !waits,
      (try? draft.read(SecretFile.authority(name, generation: .old).certificate)) != nil
    {
      outcome.report.merge(try advance(.retire))
    }
    outcome.report.merge(try advance(.trust))
    guard !outcome.report.hasErrors else { return }
    guard !waits else {
      return outcome.notes.append(
        "created the successor of CA \(name), which signs nothing until you name it with --ca")
    }
    let new: [String] = CertificateFacts.all(in: try draft.read(successor.certificate)).map(\.identifier)
    try draft.write(new + Set(former).subtracting(new).sorted(), as: .succession(of: name))
    for pair in pairs where exposures.files[pair.key] != nil {
      try KeyReplacement(in: draft, now: completion.now).replaceKey(of: pair, under: authority)
    }
    // Last: until then, a run that was cut off still finds the old CA trusted.
    outcome.report.merge(try advance(.retire))
    outcome.notes.append("replaced CA \(name)")
  }
}
