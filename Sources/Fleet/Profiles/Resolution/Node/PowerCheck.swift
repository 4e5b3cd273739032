internal import Diagnostics
internal import FleetModel
internal import YAMLSources

/// Finds the errors in a node's `power`, and each way in which the password of any BMC would reach the node.
struct PowerCheck {
  private(set) var report: Report = .init()
  /// The fleet's secrets, by name.
  private let secrets: [Name: SecretDeclaration]

  /// Checks a node whose deliveries are complete, and its merged `settings`.
  init(_ node: Node, settings: YAMLNode, secrets: [Name: SecretDeclaration]) {
    self.secrets = secrets
    if let power = settings[NodeKeys.power] {
      if let name = power[PowerKeys.secret] { checkSecret(named: name) }
      checkRequiredKeys(in: power)
      checkIgnoredKey(in: power, of: node)
    }
    checkReceivedSecrets(of: node)
  }

  /// Reports a secret that the fleet does not declare, or that is not a password.
  private mutating func checkSecret(named name: Sourced<Name>) {
    guard let kind = secrets[name.value]?.kind else {
      report.add(.undeclaredSecret(name, among: secrets))
      return
    }
    guard kind.value != .given, kind.value != .password else { return }
    report.add(
      Diagnostic(
        ProfileRules.contradiction, "\(name.value) is a \(kind.value.rawValue), and not a password",
        at: name.span, related: kind.span.map { [Label("it is declared here", at: $0)] } ?? [],
        help: "use a secret of kind given, and store the BMC's password with `\(imagegen: .secretsSet)`"))
  }

  /// Reports each key that `power` needs beside `address`, and lacks.
  private mutating func checkRequiredKeys(in power: YAMLNode) {
    guard let address = power[written: PowerKeys.address] else { return }
    for key in [PowerKeys.protocol.field, PowerKeys.user.field, PowerKeys.secret.field]
    where !power.contains(key) {
      report.add(.missingKey(key, of: PowerKeys.schema, at: address.span))
    }
  }

  /// Reports `cipher` for a BMC that speaks Redfish, and `system` for one that speaks IPMI.
  private mutating func checkIgnoredKey(in power: YAMLNode, of node: Node) {
    guard let interface = node.power?.interface else { return }
    let key = interface == .redfish ? PowerKeys.cipher.field : PowerKeys.system.field
    guard let value = power[key] else { return }
    report.add(
      Diagnostic(
        IntentRules.idleKey, "power.\(key.name) has no effect on \(node.name.value): it uses \(interface)",
        at: value.span, help: "remove it, or set `\(key.name): null` if the node differs from its role"))
  }

  /// Reports each password of a BMC that the node would receive, for a disk or in a delivery.
  private mutating func checkReceivedSecrets(of node: Node) {
    var received = node.diskSecrets.map(\.secret)
    for delivery in node.deliveries {
      guard let name = delivery.reference.declared, secrets[name]?.powerUse != nil else { continue }
      let credential = node.services.flatMap(\.credentials).first { $0.path == delivery.path.value }
      received.append(Sourced(name, credential?.id.origin ?? delivery.path.origin))
    }
    for name in received {
      guard let use = secrets[name.value]?.powerUse else { continue }
      report.add(
        Diagnostic(
          ProfileRules.contradiction, "\(name.value) is the password of a BMC, and must not reach a node",
          at: name.span ?? node.name.span,
          related: use.span.map { [Label("`power` uses it here", at: $0)] } ?? [],
          help: "declare another secret for the node: this one can switch machines off"))
    }
  }
}
