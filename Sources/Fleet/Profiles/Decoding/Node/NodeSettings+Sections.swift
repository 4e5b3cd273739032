internal import Diagnostics
internal import FleetModel
internal import YAMLSources

extension NodeSettings {
  var access: Access {
    let node = tree["access"]
    var access = Access(
      sshHost: node?.text("ssh") ?? Sourced(fullName, .standard("access.ssh")),
      user: node?.sourced("user", AccountName.init) ?? Sourced(.root, .standard("access.user")),
      authorizedKeys: node?.list("authorized-keys", PublicKeyText.tidied) ?? [])
    access.namesHost = node?.text("ssh") != nil
    access.port = node?.sourced("port") { Grammar.decimal($0).flatMap { PortNumber($0) } }
    access.admins = (node?["admins"]?.entries ?? []).sorted { $0.key < $1.key }.compactMap { entry in
      AccountName(entry.key).map { name in
        Admin(
          name: Sourced(name, entry.origin),
          keys: entry.value.elements.compactMap { $0.sourced(PublicKeyText.tidied) })
      }
    }
    access.jump = node?.text("jump")
    return access
  }
}

extension NodeSettings {
  var firstBoot: FirstBoot {
    let node = tree["first-boot"] ?? YAMLNode(content: .mapping([]), span: tree.span)
    let path =
      tree["target"]?["distribution"] == nil
      ? "/run/current-system/sw/bin/imagegen-install" : "/usr/local/bin/imagegen-install"
    return FirstBoot(
      isEnabled: node.boolean("enable", default: true, named: "first-boot.enable"),
      stateDirectory: node.text("state-directory")
        ?? Sourced("first-boot-automation", .standard("first-boot.state-directory")),
      executable: node.sourced("executable", TargetPath.init)
        ?? Sourced(TargetPath(path) ?? .root, .standard("first-boot.executable")),
      clusterHealth: node.boolean("cluster-health", default: true, named: "first-boot.cluster-health"),
      clusterHealthTimeout: node.sourced(
        "cluster-health-timeout", TimeSpan.init, default: .seconds(300),
        named: "first-boot.cluster-health-timeout"))
  }
}

extension NodeSettings {
  var machine: Machine {
    let node = tree["machine"]
    var machine = Machine(
      memory: node?.sourced("memory", ByteCount.memory)
        ?? Sourced(ByteCount(bytes: 4 << 30), .standard("machine.memory")),
      processors: node?.integer("processors") ?? Sourced(2, .standard("machine.processors")))
    if node?["virtual"] != nil {
      machine.isVirtual = node?.boolean("virtual", default: false, named: "machine.virtual")
    }
    return machine
  }
}

extension NodeSettings {
  var mirrors: Mirrors {
    var mirrors = Mirrors()
    mirrors.main = tree["mirrors"]?.text("main")
    if let security = tree["mirrors"]?.text("security") {
      mirrors.security = security.value == "false" ? .none : .archive(security)
    }
    return mirrors
  }
}

extension NodeSettings {
  var netboot: Netboot {
    var netboot = Netboot()
    guard let node = tree["netboot"] else { return netboot }
    netboot.uuid = node.sourced("uuid", SystemUUID.init)
    netboot.serial = node.text("serial")
    netboot.isTagged = node.sourced("tagged", Grammar.truth)?.value ?? false
    netboot.drivers = node.sourced("drivers", DriverSet.init)?.value ?? netboot.drivers
    netboot.firmwareFiles = node.list("firmware-files") { $0 }
    if let image = node["image"] {
      let kernel = image.text("kernel")
      netboot.image =
        kernel?.map { .kernel(path: $0, modules: image["modules"]?.scalarText) }
        ?? image.text("package")?.map { .package($0) } ?? image.text("nixos")?.map { .nixos(folder: $0) }
    }
    return netboot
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
    for field in ["protocol", "user", "secret"].compactMap(PowerKeys.schema.field)
    where node[field.name] == nil {
      report.add(.missingKey(field, of: PowerKeys.schema, at: address.span))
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

extension NodeSettings {
  var target: Target {
    let node = tree["target"]
    let system: Sourced<Target.System> =
      if let id = node?.text("distribution") {
        id.map { .distribution(id: $0, version: node?["version"]?.scalarText ?? "") }
      } else {
        node?.text("nixos")?.map { .nixos(stateVersion: $0) }
          ?? Sourced(.nixos(stateVersion: "25.11"), .standard("target.nixos"))
      }
    let known = KnownSystem.of(system.value)
    let release = known == .nixos ? fleet.nixosRelease : nil
    return Target(
      system: system,
      systemdVersion: node?.integer("systemd")
        ?? Sourced(
          release?.systemdVersion ?? known?.systemdVersion ?? TargetKeys.fallbackSystemdVersion,
          .standard("target.systemd")
        ),
      architecture: node?.sourced("architecture", Architecture.init(rawValue:))
        ?? Sourced(.x86_64, .standard("target.architecture")))
  }
}
