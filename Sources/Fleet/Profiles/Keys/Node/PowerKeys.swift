internal import Diagnostics
internal import FleetModel
internal import YAMLSources

/// `power`.
extension NodeSchema {
  static let power: ObjectSchema = ObjectSchema(
    "a BMC",
    [
      Field(
        "address", .scalar(bmcAddress),
        "Name or address of the BMC, with `:PORT` unless that is 443 or 623. A node without it has no BMC.",
        example: "10.0.9.11"),
      Field(
        "protocol", .scalar(Grammar.choice(PowerControl.Interface.self)),
        "Whether the BMC speaks redfish or ipmi.", example: "redfish"),
      Field("user", .scalar(bmcUser), "Account on the BMC.", example: "admin"),
      Field(
        "secret", .scalar(Grammar.name),
        "Secret from fleet.yaml with the password of that account, which no node gets.", example: "bmc"),
      Field(
        "cipher", .scalar(Grammar.integer(1...17, "a cipher suite from 1 to 17")), "Cipher suite of IPMI.",
        default: .described("17, or 3 if the BMC does not have that"), example: "3"),
      Field(
        "system", .scalar(Grammar.text), "Last part of the path of the machine's Redfish system.",
        default: .described("the system that has the node's identity"), example: "System.Embedded.1"),
      Field(
        "via", .scalar(relay), "Host on which ssh runs curl or ipmitool, if only that host reaches the BMC.",
        example: "operator@bastion.my.example"),
    ])

  private static let bmcAddress: ScalarType = ScalarType("a host name or an address as HOST[:PORT]") {
    HostAndPort($0) != nil
  }

  private static let relay: ScalarType = ScalarType("a host as [USER@]HOST[:PORT]") {
    PowerControl.Relay($0) != nil
  }

  /// In HTTP, a colon ends the name.
  private static let bmcUser: ScalarType = ScalarType("a user name without a colon", pattern: "^[^:]+$") {
    Grammar.text.accepts($0) && !$0.isEmpty && !$0.utf8.contains(UInt8(ascii: ":"))
  }
}

extension NodeSettings {
  /// The secret that `power` names, with or without an address.
  var powerSecret: Sourced<Name>? { tree["power"]?.sourced("secret", Name.init) }

  var power: PowerControl? {
    guard let node = tree["power"], let address = node.sourced("address", HostAndPort.init),
      let interface = node.sourced("protocol", PowerControl.Interface.init)?.value,
      let user = node.text("user"), let secret = powerSecret.flatMap({ fleet.secrets[$0.value] })
    else { return nil }
    var power: PowerControl = PowerControl(interface, address: address, user: user, secret: secret)
    switch interface {
    case .redfish: power.system = node.text("system")
    case .ipmi: power.cipher = node.integer("cipher")?.value
    }
    power.via = node.sourced("via", PowerControl.Relay.init)?.value
    return power
  }

  /// What is wrong with `power`, and each way in which the password of any BMC would reach the node.
  func powerReport(on node: Node) -> Report {
    var report: Report = powerKeysReport
    var received: [Sourced<Name>] = node.diskSecrets.map(\.secret)
    for delivery in node.deliveries {
      guard let name = delivery.reference.declared, fleet.secrets[name]?.powerUse != nil else { continue }
      let reader: Credential? = node.services.flatMap(\.credentials).first { $0.path == delivery.path.value }
      received.append(Sourced(name, reader?.id.origin ?? delivery.path.origin))
    }
    for name in received {
      guard let use = fleet.secrets[name.value]?.powerUse else { continue }
      report.add(
        Diagnostic(
          ProfileRules.contradiction, "\(name.value) is the password of a BMC, and must not reach a node",
          at: name.span ?? node.name.span,
          related: use.span.map { [Label("`power` uses it here", at: $0)] } ?? [],
          help: "declare another secret for the node: this one can switch machines off"))
    }
    return report
  }

  private var powerKeysReport: Report {
    guard let node = tree["power"] else { return Report() }
    var report: Report = powerSecret.map(secretReport) ?? Report()
    guard let address = node["address"] else { return report }
    for field in ["protocol", "user", "secret"].compactMap(NodeSchema.power.field)
    where node[field.name] == nil {
      report.add(.missingKey(field, of: NodeSchema.power, at: address.span))
    }
    guard let interface = power?.interface else { return report }
    let idle: String = interface == .redfish ? "cipher" : "system"
    if let value = node[idle] {
      report.add(
        Diagnostic(
          IntentRules.idleKey, "power.\(idle) has no effect on \(entry.name.value): it uses \(interface)",
          at: value.span, help: "remove it, or set `\(idle): null` if the node differs from its role"))
    }
    return report
  }

  private func secretReport(on name: Sourced<Name>) -> Report {
    guard let kind = fleet.secrets[name.value]?.kind else { return Report(undeclaredSecret(name)) }
    guard kind.value != .given, kind.value != .password else { return Report() }
    return Report(
      Diagnostic(
        ProfileRules.contradiction, "\(name.value) is a \(kind.value.rawValue), and not a password",
        at: name.span, related: kind.span.map { [Label("it is declared here", at: $0)] } ?? [],
        help: "use a secret of kind given, and store the BMC's password with `\(imagegen: .secretsSet)`"))
  }
}
