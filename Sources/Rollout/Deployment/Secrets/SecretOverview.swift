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
  private(set) var nodes: [DeploymentNode]
  /// `nil` if the store cannot be opened.
  let keys: CheckoutKeys?
  private(set) var report: Report

  init(_ chosen: [DeploymentNode], of deployment: FleetDeployment, _ survey: FleetSurvey) {
    nodes = chosen
    let failure = nodes.read(chosen.contents(of: deployment.secrets))
    keys = deployment.fleet.hasOwnFlake ? nil : try? CheckoutKeys(deployment.secrets)
    report = keys?.findings(nodes, survey, deployment.next, severity: .warning) ?? Report()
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
    _ node: DeploymentNode, _ answer: NodeAnswer, keys: CheckoutKeys?, _ deployment: FleetDeployment, now: Int
  ) {
    let isTrusted = keys.map { $0.distrust(of: node, answer) == nil }
    if let isTrusted { members.append(.init("trustsCheckout", .bool(isTrusted))) }
    if isTrusted == false { notes.append("does not trust this checkout") }
    let unread = node.secrets.files.filter { $0.stored != nil && ($0.bytes == nil || isTrusted == false) }
    add("secretsNotCompared", unread, note: "secrets not compared: \(unread.names.count)")
    if isTrusted != false {
      let history = node.secretHistory(answer)
      let changed = node.secrets.files(at: node.secrets.changed(on: answer))
      let stale = changed.filter { history?.hasLeft($0) == true }
      let due = changed.filter { $0.stored != nil || $0.source == nil }.count - stale.count
      add("changedSecrets", changed, note: due > 0 ? "secrets to deploy: \(due)" : nil)
      add("staleSecrets", stale, note: "stale in this secret store: \(stale.names.abridged())")
    }
    describeCertificates(node, answer, deployment, now: now)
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
          "runs a release that was signed by the revoked key \(keys.joined(separator: ", "))",
          help:
            "change the profiles and \(deployment.next.renumbering), then run `\(deployment.next.command(.deploy))` with a trusted key"
        ))
    }
    let removed: RemovedSecrets = RemovedSecrets(on: node, answer, deployment.secrets)
    if !removed.isEmpty {
      let names: [String] = removed.dueNames + removed.waitingNames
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
    _ node: DeploymentNode, _ answer: NodeAnswer, _ deployment: FleetDeployment, now: Int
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
    let next = deployment.next
    for (file, end) in ends where seen.insert(file.declaration?.name).inserted {
      var renewal = next.command(.secrets)
      if case .authority(let name) = file.role {
        renewal = next.command(.secrets, "--rotate", name.description, "--step", "trust")
      } else if let name = file.declaration?.name {
        renewal = file.supply(on: node.name, of: deployment.fleet, next)
        let date = CalendarDate(daysSince1970: end / 86_400).text
        notes.append("\(name) ends \(date)")
        dates.append(.init(name.description, .string(date)))
      }
      let days = (end - now) / 86_400
      guard days < Self.days else { continue }
      report.merge(
        node.finding(
          RolloutRules.expiry,
          "has a certificate that \(end < now ? "has expired" : "expires in \(days) days"): \(file.path)",
          help: "run `\(renewal)`, then `\(next.command(.deploy, "--secrets-only", "--yes"))`",
          severity: end < now ? .error : nil))
    }
    if !dates.isEmpty { members.append(.init("givenCertificates", .object(dates))) }
  }
}
