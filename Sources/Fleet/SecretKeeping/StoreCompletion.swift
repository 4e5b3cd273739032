internal import Diagnostics
internal import Encodings
public import FleetModel
internal import Host
internal import SecretGeneration
public import SecretStore

/// Gives a store what its fleet needs: mends merges, creates what is missing, renews what is due.
public struct StoreCompletion {
  var change: StoreChange
  private(set) var request: MintingRequest
  private var rotation: (authority: Authority, step: RotationStep)?
  let passphrases: Passphrases
  let now = HostClock.secondsSince1970

  var store: SecretFolder { change.store }
  var secrets: FleetSecrets { change.secrets }

  /// - Parameters:
  ///   - passphraseFiles: Their contents.
  ///   - ask: Asks a person for the passphrase of a file.
  public init(
    _ store: SecretFolder, for secrets: FleetSecrets, offlineKeys: [(authority: Authority, path: String)],
    passphraseFiles: [[UInt8]], ask: @escaping @Sendable (String) -> [UInt8]?
  ) throws(SecretError) {
    change = StoreChange(store, for: secrets)
    request = secrets.request
    passphrases = Passphrases(passphraseFiles.map(Passphrases.text(ofFile:)), ask: ask)
    for (authority, path) in offlineKeys {
      change.offlineKeys.append(try OfflineKey(of: authority, at: path, for: store))
    }
  }

  /// Without this, no certificate is renewed.
  public mutating func choose(_ choices: CertificateChoices) {
    request.renewal = choices.renewal
    request.clients = choices.clients.map { ClientCertificate($0.name, authority: $0.authority) }
    rotation = choices.rotation
  }

  /// Asks only for a further release key, which a signer may keep in a store of their own.
  public mutating func restrict(toReleaseKey name: Name) {
    request = MintingRequest(
      fleet: request.fleet, authorities: [], secrets: [], nodes: [], hasReleaseKey: false)
    request.furtherReleaseKey = name
    change.ownership = .optional
  }

  /// Lets the store exist beside the fleet's own, from now on.
  public mutating func allowSecondStore() { change.ownership = .second }

  /// Says what is missing or wrong.
  public func check() throws(SecretError) -> StoreOutcome {
    try change.rehearse { draft, identity throws(SecretError) in
      var outcome = StoreOutcome(report: draft.findings(of: secrets.fleet))
      if change.ownership == .required { outcome.report.merge(try identity.findings(ofIncomplete: draft)) }
      outcome.report.merge(identity.mergeFindings)
      guard !outcome.report.hasErrors else { return outcome }
      let plan = try plan(draft, &outcome)
      outcome.report.merge(plan?.lacks ?? Report())
      outcome.isIncomplete = plan?.mintable.isEmpty == false || outcome.lacksValue
      outcome.report.merge(try SharingAdvice(store: store, secrets: secrets).report())
      outcome.report.merge(UncommittedFiles(of: store).report)
      outcome.report.merge(try undeclared(in: draft))
      for secret in secrets.declared {
        guard let value = try? draft.read(secret.file) else { continue }
        outcome.report.merge(secrets.findings(on: value, of: secret, isNew: false))
      }
      for secret in secrets.declared where secret.kind == .givenCertificate {
        guard let facts = try? CertificateFacts(pem: draft.read(secret.pair.certificate)) else { continue }
        outcome.notes.append(
          "\(secret.pair.certificate) is valid until \(CalendarDate(daysSince1970: facts.notAfter / 86_400).text)"
        )
      }
      if !outcome.isIncomplete, !outcome.report.hasErrors { outcome.notes.append(nothingMissing) }
      return outcome
    }.outcome
  }

  /// Does all of it, or nothing.
  public func run() throws(SecretError) -> StoreOutcome {
    try apply { draft, identity throws(SecretError) in
      // `secrets set` needs a second store to exist already.
      var outcome = try complete(draft, identity, waitsForValues: change.ownership == .second)
      if outcome.notes.isEmpty, rotation == nil, !outcome.lacksValue { outcome.notes.append(nothingMissing) }
      if change.ownership != .optional { outcome.report.merge(try undeclared(in: draft)) }
      return outcome
    }
  }

  func apply(_ work: (SecretFolder, StoreIdentity) throws(SecretError) -> StoreOutcome) throws(SecretError)
    -> StoreOutcome
  {
    var outcome = try change.apply(work)
    if !outcome.report.hasErrors, change.ownership != .optional { outcome.notes += try change.pinHostKeys() }
    return outcome
  }

  /// - Parameter waitsForValues: Whether given secrets may be supplied later.
  func complete(_ draft: SecretFolder, _ identity: StoreIdentity, waitsForValues: Bool = false)
    throws(SecretError)
    -> StoreOutcome
  {
    var outcome = try change.seal(draft) { sealing throws(SecretError) in try sealing.settle() }
    if change.ownership == .required { outcome.report.merge(try identity.findings(ofIncomplete: draft)) }
    // A name that is used again is no longer one that the nodes may forget.
    for name in secrets.fleet.secrets.keys { try draft.write(nil, as: .removal(of: name)) }
    if let rotation, !outcome.report.hasErrors {
      try checkClock()
      try draft.unlock()
      let rotating = AuthorityRotation(rotation.authority, fleet: request.fleet, in: draft, now: now)
      outcome.report.merge(
        try SecretError.onHost { () throws(HostError) in try rotating.advance(to: rotation.step) })
    }
    guard !outcome.report.hasErrors, let plan = try plan(draft, &outcome) else { return outcome }
    outcome.report = outcome.report.lowering { waitsForValues && $0.code == StoreRules.missingValue.code }
    guard !outcome.report.hasErrors, !plan.mintable.isEmpty else { return outcome }
    if plan.mintable.contains(where: \.isDated) { try checkClock() }
    let minted = try SecretError.onHost { () throws(HostError) in
      try SecretMint.mint(plan, into: draft, now: now, passphrases: passphrases)
    }
    outcome.report.merge(minted.report)
    outcome.notes += notes(on: minted.value ?? [], of: plan, in: draft)
    return outcome
  }

  private var nothingMissing: String { "no secrets missing in \(store.path)" }

  private func plan(_ draft: SecretFolder, _ outcome: inout StoreOutcome) throws(SecretError) -> MintingPlan?
  {
    do throws(SecretError) { try draft.unlock() } catch {
      var finding = error.finding(in: draft)
      finding.message = "private keys are not checked: " + finding.message
      outcome.report.add(finding)
    }
    for file in try SecretError.onHost({ () throws(HostError) in try draft.files(in: SecretFile.authorities) }
    )
    where secrets.fleet.keepsOffline(file) {
      outcome.report.add(
        Diagnostic(
          StoreRules.storedOfflineKey, "\(draft.path(of: file)) is the key of an offline CA", at: nil,
          help:
            "save what `\(imagegen: .secretsShow, "\(secrets.name)/\(file)")` prints in a safe place, then delete the file"
        ))
    }
    for key in change.offlineKeys { try key.lend(to: draft, passphrases) }
    let planned = try SecretError.onHost { () throws(HostError) in
      try SecretMint.plan(request, in: draft, now: now, passphrases: passphrases)
    }
    outcome.report.merge(planned.report)
    return planned.value
  }

  private func notes(on made: [MintingPlan.Item], of plan: MintingPlan, in draft: SecretFolder) -> [String] {
    let lines = made.map { item in
      let keepsKey = item.state == .due && request.renewal != .withNewKeys
      let files = item.files.filter { !(keepsKey && $0.isPrivate) && !secrets.fleet.keepsOffline($0) }
      return (item.state == .due ? "renewed " : "created ")
        + files.map(draft.path(of:)).joined(separator: ", ")
    }
    let (renewed, kept) = (made.count { $0.state == .due }, plan.items.count { $0.state == .present })
    return lines + [
      "\(made.count - renewed) created, \(renewed > 0 ? "\(renewed) renewed, " : "")\(kept) kept"
    ]
  }

  /// Refuses to date certificates by a clock that is clearly wrong: they would have ended before they begin, or begin after
  /// every node has given up.
  func checkClock() throws(SecretError) {
    let year = { (seconds: Int) in CalendarDate(daysSince1970: seconds / 86_400).year }
    // imagegen is younger than 2025, and no release is 20 years old.
    guard !(2025...max(2025, year(secrets.fleet.release.epoch.value)) + 20).contains(year(now)) else {
      return
    }
    throw .wrongClock(year: year(now))
  }
}

extension StoreOutcome {
  fileprivate var lacksValue: Bool { report.diagnostics.contains { $0.code == StoreRules.missingValue.code } }
}
