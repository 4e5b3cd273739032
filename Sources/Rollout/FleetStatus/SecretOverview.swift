internal import FleetAccess
internal import Diagnostics
internal import Encodings
internal import FleetModel
internal import NodeConnections
internal import RolloutPlanning
internal import SecretGeneration
internal import SecretStore

/// The store as `status` compares it with the nodes. What cannot be read is not compared.
struct StoreComparison {
  /// With their secrets.
  private(set) var nodes: [FleetNode]
  /// `nil` if the store cannot be opened.
  let keys: CheckoutKeys?
  private(set) var report: Report

  init(_ chosen: [FleetNode], of fleet: ConnectedFleet, snapshot: FleetSnapshot) {
    nodes = chosen
    let failure = nodes.loadSecrets(from: chosen.readContents(of: fleet.secrets))
    keys = fleet.model.hasOwnFlake ? nil : try? CheckoutKeys(fleet.secrets)
    report =
      keys?.trustFindings(for: nodes, snapshot: snapshot, suggestions: fleet.suggestions, severity: .warning)
      ?? Report()
    guard let failure else { return }
    let isLocked = if case .locked = failure { true } else { false }
    report.add(
      Diagnostic(
        RolloutRules.secrets, "secrets are not compared: \(failure.message)", at: nil, help: failure.help,
        severity: isLocked ? .note : .warning))
  }
}

/// The secrets and certificates of one node in `status`.
struct SecretOverview {
  private(set) var members: [JSONValue.Member] = []
  private(set) var notes: [String] = []
  private(set) var report = Report()

  /// Certificates that expire sooner need attention.
  private static let days = 30

  /// - Parameter now: Seconds since 1970.
  init(
    _ node: FleetNode, answer: NodeAnswer, keys: CheckoutKeys?, fleet: ConnectedFleet, now: Int
  ) {
    let isTrusted = keys.map { $0.distrust(of: node, answer: answer) == nil }
    if let isTrusted { members.append(.init("trustsCheckout", .bool(isTrusted))) }
    if isTrusted == false { notes.append("does not trust this checkout") }
    let unread = node.secrets.files.filter { $0.stored != nil && ($0.bytes == nil || isTrusted == false) }
    add("secretsNotCompared", unread, note: "secrets not compared: \(unread.names.count)")
    if isTrusted != false {
      let history = node.secretHistory(from: answer)
      let changed = node.secrets.files(at: node.secrets.changedPaths(given: answer))
      let stale = changed.filter { history?.hasReplacedValue(of: $0) == true }
      let due = changed.filter { $0.stored != nil || $0.source == nil }.count - stale.count
      add("changedSecrets", changed, note: due > 0 ? "secrets to deploy: \(due)" : nil)
      add("staleSecrets", stale, note: "stale in this secret store: \(stale.names.abridged())")
    }
    describeCertificates(node, answer: answer, fleet: fleet, now: now)
    let (revoked, signers): (Set<String>, Set<String>) = (answer.trust.revoked, answer.trust.signers)
    if !signers.isDisjoint(with: revoked),
      signers.intersection(answer.trust.trusted).count < answer.trust.threshold
    {
      let keys: [String] = signers.intersection(revoked).sorted()
      members.append(.init("revokedSignatures", .strings(keys)))
      notes.append("signed by a revoked key")
      report.merge(
        node.finding(
          SecretRules.revokedSignature,
          message: "runs a release that was signed by the revoked key \(keys.joined(separator: ", "))",
          help:
            "change the profiles and \(fleet.suggestions.newReleaseAdvice), then run `\(fleet.suggestions.command(.deploy))` with a trusted key"
        ))
    }
    let removed: RemovedSecrets = RemovedSecrets(on: node, answer: answer, store: fleet.secrets)
    if !removed.isEmpty {
      let names: [String] = removed.deletableNames + removed.retainedNames
      members.append(.init("removedSecrets", .strings(names)))
      notes.append("still has the removed \(names.abridged())")
    }
  }

  private mutating func add(_ key: String, _ files: [DeliveredFile], note: String?) {
    guard !files.isEmpty else { return }
    members.append(.init(key, .strings(files.map(\.path))))
    if let note { notes.append(note) }
  }

  private mutating func describeCertificates(
    _ node: FleetNode, answer: NodeAnswer, fleet: ConnectedFleet, now: Int
  ) {
    let ends = node.secrets.files.compactMap { file in
      answer.certificates[file.path].flatMap { CertificateFacts.all(in: $0).map(\.notAfter).min() }
        .map { (file: file, end: $0) }
    }.sorted { $0.end < $1.end }
    guard let first = ends.first else { return }
    members.append(.init("certificateDays", .integer((first.end - now) / 86_400)))
    notes.append("certificates: \((first.end - now) / 86_400) days")
    // One command renews all of the fleet's own certificates; each given one needs its own.
    var seen = Set<Name?>()
    var dates: [JSONValue.Member] = []
    let suggestions = fleet.suggestions
    for (file, end) in ends where seen.insert(file.declaration?.name).inserted {
      var renewal = suggestions.command(.secrets)
      if case .authority(let name) = file.role {
        renewal = suggestions.command(.secrets, "--rotate", name.description, "--step", "trust")
      } else if let name = file.declaration?.name {
        renewal = file.supplyCommand(for: node.name, in: fleet.model, suggestions: suggestions)
        let date = CalendarDate(daysSince1970: end / 86_400).text
        notes.append("\(name) ends \(date)")
        dates.append(.init(name.description, .string(date)))
      }
      let days = (end - now) / 86_400
      guard days < Self.days else { continue }
      report.merge(
        node.finding(
          RolloutRules.expiry,
          message:
            "has a certificate that \(end < now ? "has expired" : "expires in \(days) days"): \(file.path)",
          help: "run `\(renewal)`, then `\(suggestions.command(.deploy, "--secrets-only", "--yes"))`",
          severity: end < now ? .error : nil))
    }
    if !dates.isEmpty { members.append(.init("givenCertificates", .object(dates))) }
  }
}
