internal import Diagnostics
internal import Encodings
internal import FleetAccess
internal import FleetModel
internal import NodeConnections
internal import RolloutPlanning
internal import SecretGeneration
internal import SecretStore

/// The status of a node's secrets, certificates and release signatures.
struct SecretOverview {
  /// A certificate file on the node, with its earliest expiry time in seconds since 1970.
  private struct Certificate {
    let file: DeliveredFile
    let expiry: Int
  }

  /// A certificate that expires in fewer days than this is reported.
  private static let expiryWarningDays: Int = 30
  private static let secondsPerDay: Int = 86_400

  private(set) var section: StatusSection = .init()

  private let node: FleetNode
  private let answer: NodeAnswer
  private let fleet: ConnectedFleet

  /// Compares the secrets on a node with the store, and checks its certificates and signatures.
  ///
  /// - Parameter now: The current time in seconds since 1970.
  init(_ node: FleetNode, answer: NodeAnswer, keys: CheckoutKeys?, fleet: ConnectedFleet, now: Int) {
    self.node = node
    self.answer = answer
    self.fleet = fleet
    let trustsCheckout = keys.map { $0.distrust(of: node, answer: answer) == nil }
    if let trustsCheckout {
      section.addField(
        "trustsCheckout", value: .bool(trustsCheckout),
        note: trustsCheckout ? nil : "does not trust this checkout")
    }
    let canCompare = trustsCheckout != false
    let skipped = node.secrets.files.filter { $0.stored != nil && ($0.bytes == nil || !canCompare) }
    addPaths(of: skipped, key: "secretsNotCompared", note: "secrets not compared: \(skipped.names.count)")
    if canCompare { addChangedSecrets() }
    addCertificateExpiries(now: now)
    addRevokedSignatures()
    addRemovedSecrets()
  }

  /// Adds the paths of `files` as a JSON member, together with `note`. Does nothing if there are no files.
  private mutating func addPaths(of files: [DeliveredFile], key: String, note: String?) {
    guard !files.isEmpty else { return }
    section.addField(key, value: .strings(files.map(\.path)), note: note)
  }

  /// Lists the secrets that differ between the node and the store, and those of which the store has an older value.
  private mutating func addChangedSecrets() {
    let history = node.secretHistory(from: answer)
    let changed = node.secrets.files(at: node.secrets.changedPaths(given: answer))
    let stale = changed.filter { history?.hasReplacedValue(of: $0) == true }
    let pendingCount = changed.filter { $0.stored != nil || $0.source == nil }.count - stale.count
    addPaths(
      of: changed, key: "changedSecrets", note: pendingCount > 0 ? "secrets to deploy: \(pendingCount)" : nil)
    addPaths(of: stale, key: "staleSecrets", note: "stale in this secret store: \(stale.names.abridged())")
  }

  /// Reports the revoked keys that signed the active release, unless enough trusted keys signed it too.
  private mutating func addRevokedSignatures() {
    let trust = answer.trust
    let revokedKeys = trust.signers.intersection(trust.revoked).sorted()
    guard !revokedKeys.isEmpty, trust.signers.intersection(trust.trusted).count < trust.threshold else {
      return
    }
    section.addField("revokedSignatures", value: .strings(revokedKeys), note: "signed by a revoked key")
    section.report.merge(
      node.finding(
        SecretRules.revokedSignature,
        message: "runs a release that was signed by the revoked key \(revokedKeys.joined(separator: ", "))",
        help:
          "change the profiles and \(fleet.suggestions.newReleaseAdvice), then run `\(fleet.suggestions.command(.deploy))` with a trusted key"
      ))
  }

  /// Lists the secrets that the operator has removed but that are still on the node.
  private mutating func addRemovedSecrets() {
    let removed = RemovedSecrets(on: node, answer: answer, store: fleet.secrets)
    guard !removed.isEmpty else { return }
    let names = removed.deletableNames + removed.retainedNames
    section.addField(
      "removedSecrets", value: .strings(names), note: "still has the removed \(names.abridged())")
  }

  /// Returns the node's certificates, starting with the one that expires first.
  private func certificatesByExpiry() -> [Certificate] {
    let certificates = node.secrets.files.compactMap { file -> Certificate? in
      guard let contents = answer.certificates[file.path],
        let expiry = CertificateFacts.all(in: contents).map(\.notAfter).min()
      else { return nil }
      return Certificate(file: file, expiry: expiry)
    }
    return certificates.sorted { $0.expiry < $1.expiry }
  }

  /// Adds when the node's certificates expire, with findings for those that need renewal.
  private mutating func addCertificateExpiries(now: Int) {
    let certificates = certificatesByExpiry()
    guard let earliest = certificates.first else { return }
    let daysLeft = (earliest.expiry - now) / Self.secondsPerDay
    let validity = earliest.expiry < now ? "expired" : countPhrase(daysLeft, noun: "day")
    section.addField("certificateDays", value: .integer(daysLeft), note: "certificates: \(validity)")
    // One command renews all generated certificates, but each one that the operator supplies needs its own.
    var seenNames: Set<Name?> = []
    var expiryDates: [JSONValue.Member] = []
    let suggestions = fleet.suggestions
    for certificate in certificates where seenNames.insert(certificate.file.declaration?.name).inserted {
      let file = certificate.file
      var renewalCommand = suggestions.command(.secrets)
      if case .authority(let name) = file.role {
        renewalCommand = suggestions.command(.secrets, "--rotate", name.description, "--step", "trust")
      } else if let name = file.declaration?.name {
        renewalCommand = file.supplyCommand(for: node.name, in: fleet.model, suggestions: suggestions)
        let date = CalendarDate(daysSince1970: certificate.expiry / Self.secondsPerDay).text
        section.notes.append("\(name) ends \(date)")
        expiryDates.append(.init(name.description, .string(date)))
      }
      reportIfExpiring(certificate, renewalCommand: renewalCommand, now: now)
    }
    if !expiryDates.isEmpty { section.addField("givenCertificates", value: .object(expiryDates)) }
  }

  /// Adds a finding if the certificate expires soon. The finding is an error if it has already expired.
  private mutating func reportIfExpiring(_ certificate: Certificate, renewalCommand: String, now: Int) {
    let daysLeft = (certificate.expiry - now) / Self.secondsPerDay
    guard daysLeft < Self.expiryWarningDays else { return }
    let hasExpired = certificate.expiry < now
    let state = hasExpired ? "has expired" : "expires in \(countPhrase(daysLeft, noun: "day"))"
    section.report.merge(
      node.finding(
        RolloutRules.expiry, message: "has a certificate that \(state): \(certificate.file.path)",
        help:
          "run `\(renewalCommand)`, then `\(fleet.suggestions.command(.deploy, "--secrets-only", "--yes"))`",
        severity: hasExpired ? .error : nil))
  }
}
