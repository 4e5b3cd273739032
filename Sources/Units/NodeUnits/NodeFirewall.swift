internal import Artifacts
internal import Bundles
internal import Diagnostics
public import FleetModel
internal import SystemdUnits

/// The firewall of a host without NixOS: a table of its own, which other tables do not know of.
///
/// It closes the ports of the node's services. With `firewall: closed`, it also closes all others but those of ssh.
public struct NodeFirewall {
  /// The file that nft(8) loads.
  public static let path = "/" + BundleManifest.Unit.firewallRules
  /// The script that makes nftables.service keep the table.
  public static let generatorPath: String = "/etc/systemd/system-generators/imagegen-firewall"
  /// What that writes. It sorts after the host's own drop-ins, which may reset commands.
  private static let dropIn: String = "nftables.service.d/zz-imagegen-firewall.conf"
  private static let program: String = BundleManifest.Unit.firewallProgram

  private let node: Node

  /// `nil` for a node that has none, or whose system has its own.
  public init?(_ node: Node) {
    guard !node.target.isNixOS, node.hasFirewall.value else { return nil }
    self.node = node
  }

  /// Who may reach what.
  public var access: PortAccess { PortAccess(node) }

  /// The file's lines. nft applies them at once or not at all.
  public var lines: [String] {
    let access = access
    let closing = Port.TransportProtocol.allCases.compactMap { transport -> String? in
      let ports = access.closed(transport)
      return ports.isEmpty ? nil : ClosedPorts.rule(transport.rawValue, ports.map(\.numbers))
    }
    let rules =
      ["iifname \"lo\" accept"] + access.unmanagedAddressGuards + ["ct state established,related accept"]
      + access.lines + closing
    var chains: [String] = Self.chain("input", priority: "filter", rules + closingOtherPorts(beside: access))
    if node.closesOtherPorts { chains = Self.privateSourcesChain + chains }
    // A packet whose destination is translated, as for a container's published port, never reaches the input hook.
    if !closing.isEmpty {
      chains += Self.chain("prerouting", priority: "dstnat - 10", ["fib daddr type != local accept"] + rules)
    }
    return ["table inet imagegen", "delete table inet imagegen", "table inet imagegen {"] + chains + ["}"]
  }

  /// Returns the rules that close the TCP and UDP ports which no earlier rule has decided about.
  private func closingOtherPorts(beside access: PortAccess) -> [String] {
    guard node.closesOtherPorts else { return [] }
    let open = Port.TransportProtocol.allCases.compactMap { transport in
      access.open[transport].map {
        "\(transport.rawValue) dport \(PortSet($0.map(\.value), transport: transport).nftablesSet) accept"
      }
    }
    let ownBridges = node.links.compactMap { link -> String? in
      guard case .bridge(let members) = link.kind, members.isEmpty else { return nil }
      return link.name.value.description
    }
    let bridges = (LocalBridges.prefixes.map { $0 + "*" } + ownBridges).map { "iifname \"\($0)\" accept" }
    // An uplink may have such a name by chance, so that these admit no public address.
    let dockerNetworks = LocalBridges.dockerNetworkPrefixes.map { "iifname \"\($0)*\" jump private_sources" }
    return open + [
      "tcp dport { \(node.sshPorts.map(String.init).joined(separator: ", ")) } accept",
      "meta nfproto ipv4 udp sport 67 udp dport 68 accept", "ip6 daddr fe80::/64 udp dport 546 accept",
    ] + bridges + dockerNetworks + ["meta l4proto { tcp, udp } drop"]
  }

  private static let privateSourcesChain: [String] = [
    "  chain private_sources {", "    ip saddr { 10.0.0.0/8, 172.16.0.0/12, 192.168.0.0/16 } accept",
    "    ip6 saddr { fc00::/7, fe80::/10 } accept", "  }",
  ]

  private static func chain(_ hook: String, priority: String, _ rules: [String]) -> [String] {
    ["  chain \(hook) {", "    type filter hook \(hook) priority \(priority); policy accept;"]
      + rules.map { "    " + $0 } + ["  }"]
  }

  /// The generator's lines, without the one that names its interpreter.
  public var generatorLines: [String] {
    let values: [String] = [
      "firewall=\(BundleManifest.Unit.firewall)", "rules=\(Self.path)", "nft=\(Self.program)",
      "drop_in=\(Self.dropIn)",
    ]
    return values
      + Resource.nftablesGenerator.split(separator: "\n").filter { !$0.hasPrefix("#!") }.map(String.init)
  }

  /// Loads the table before the network is up.
  var unit: UnitFile {
    let origin = node.hasFirewall.origin
    let standard = Origin.standard("firewall.unit")
    var unit = UnitLines()
    unit.addText("Description", "Firewall for the ports of this node's services", standard)
    unit.add("Documentation", "man:nft(8)", standard)
    unit.add("DefaultDependencies", "no", standard)
    unit.add("Wants", "network-pre.target", standard)
    unit.add("Before", "network-pre.target shutdown.target", standard)
    unit.add("Conflicts", "shutdown.target", standard)
    unit.add("After", "nftables.service", standard)
    unit.add("ReloadPropagatedFrom", "nftables.service", standard)
    // The rules and the generator are links into this directory.
    unit.add("RequiresMountsFor", "/var/lib/imagegen/releases", standard)
    var service = UnitLines()
    service.add("Type", "oneshot", standard)
    service.add("RemainAfterExit", "yes", standard)
    service.add("ExecStart", "\(Self.program) -f \(Self.path)", origin)
    // At boot, systemd runs generators before it has mounted a separate /var.
    service.add(
      "ExecStartPost",
      "-+/bin/sh -c \"test -e /run/systemd/generator/\(Self.dropIn) || systemctl daemon-reload\"", standard)
    service.add("ExecReload", "\(Self.program) -f \(Self.path)", origin)
    service.add("ExecStop", "-\(Self.program) delete table inet imagegen", origin)
    for (key, value) in sandbox { service.add(key, value, standard) }
    var install = UnitLines()
    install.add("WantedBy", "sysinit.target", standard)
    return UnitFile(
      name: BundleManifest.Unit.firewall, comments: ["Generated by imagegen. Edit the profile instead."],
      sections: [
        UnitFile.Section("Unit", unit.directives), UnitFile.Section("Service", service.directives),
        UnitFile.Section("Install", install.directives),
      ])
  }

  /// Before version 255, systemd assembles the /dev of `PrivateDevices=` in /tmp. The unit would fail whenever it starts
  /// before /tmp is writable, or while that is being emptied.
  private var sandbox: [(String, String)] {
    guard node.target.systemdVersion.value < 255 else { return Self.standardSandbox }
    return Self.standardSandbox.filter { $0.0 != "PrivateDevices" }
      + [("DevicePolicy", "closed"), ("IPAddressDeny", "any")]
  }

  /// nft reads one file and talks to the kernel.
  private static let standardSandbox: [(String, String)] = [
    ("CapabilityBoundingSet", "CAP_NET_ADMIN"), ("LockPersonality", "yes"), ("MemoryDenyWriteExecute", "yes"),
    ("NoNewPrivileges", "yes"), ("PrivateDevices", "yes"), ("PrivateMounts", "yes"), ("ProcSubset", "pid"),
    ("ProtectClock", "yes"), ("ProtectControlGroups", "yes"), ("ProtectHome", "yes"),
    ("ProtectHostname", "yes"), ("ProtectKernelLogs", "yes"), ("ProtectKernelModules", "yes"),
    ("ProtectKernelTunables", "yes"), ("ProtectProc", "invisible"), ("ProtectSystem", "strict"),
    ("RemoveIPC", "yes"), ("RestrictAddressFamilies", "AF_NETLINK"), ("RestrictNamespaces", "yes"),
    ("RestrictRealtime", "yes"), ("RestrictSUIDSGID", "yes"), ("SystemCallArchitectures", "native"),
    ("SystemCallErrorNumber", "EPERM"), ("SystemCallFilter", "@system-service"),
    ("SystemCallFilter", "~@privileged @resources"), ("UMask", "0077"),
  ]
}
