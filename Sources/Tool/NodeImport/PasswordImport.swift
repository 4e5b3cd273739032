internal import Diagnostics
internal import FleetModel
internal import FleetRules
internal import SecretKeeping
internal import SecretStore

/// The passwords of BMCs that a store is going to get.
struct PasswordImport {
  private let store: SecretFolder
  private let fleet: Name
  private var secrets: FleetSecrets
  private var given: [SecretFile: BMCPassword] = [:]
  private(set) var missing: [(secret: DeclaredSecret, line: [UInt8])] = []

  init(_ store: SecretFolder, for secrets: FleetSecrets) {
    (self.store, self.secrets, fleet) = (store, secrets, secrets.fleet.name.value)
  }

  /// The store's identity needs every node of the fleet, with or without a password.
  mutating func add(_ node: Node, with passwords: [BMCPassword]) throws(CommandFailure) -> Report {
    secrets.add(node)
    var report: Report = Report()
    for password in passwords {
      do throws(SecretError) {
        if let finding = try add(password, of: node) { report.add(finding) }
      } catch {
        throw error.failure
      }
    }
    return report
  }

  private mutating func add(_ password: BMCPassword, of node: Node) throws(SecretError) -> Diagnostic? {
    guard let declaration = node.power?.secret else {
      return password.source.finding(
        ImportRules.unusableValue, "\(node.name.value) has a password, but no BMC",
        help: "add the address in a column BMC, or ignore the passwords with --column HEADER=")
    }
    let secret: DeclaredSecret = DeclaredSecret(
      declaration, of: declaration.scope.value == .node ? node.name.value : nil, in: fleet)
    if let earlier = given[secret.file] {
      guard earlier.line != password.line else { return nil }
      return password.source.finding(
        ImportRules.contradiction, "the secret \(secret.name) has another value in \(earlier.source)",
        against: earlier.source.span,
        help: secret.node == nil
          ? "add `per: node` to \(secret.name) in fleet.yaml, so that each node has its own"
          : "correct or remove one of the two")
    }
    given[secret.file] = password
    guard let isSame = try StoreChange(store, for: secrets).has(password.line, as: secret) else {
      missing.append((secret, password.line))
      return nil
    }
    guard !isSame else { return nil }
    let words: [String] = ["\(fleet)/\(secret.name)"] + (secret.node.map { ["--node", "\($0)"] } ?? [])
    return password.source.finding(
      ImportRules.contradiction, "the password differs from the one in \(store.path(of: secret.file))",
      help:
        "write - into the cell to keep the stored one, or replace it with `\(OfferedCommand(.secretsSet, words))`"
    )
  }

  func write(isTrial: Bool) throws(CommandFailure) -> StoreOutcome {
    guard !missing.isEmpty else { return StoreOutcome() }
    do throws(SecretError) {
      var outcome: StoreOutcome = try StoreChange(store, for: secrets).add(missing, isTrial: isTrial)
      if outcome.hasChanged, let advice = UncommittedFiles(of: store).advice { outcome.notes.append(advice) }
      return outcome
    } catch {
      throw error.failure
    }
  }
}
