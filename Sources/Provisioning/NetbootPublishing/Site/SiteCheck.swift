internal import BootImages
internal import BootRoots
internal import Diagnostics
internal import Digests
internal import FleetModel
internal import NetbootCheck
internal import NetbootEmission

/// Warns about each machine of a publication that would not boot, starting from the cards in its profile.
struct SiteCheck {
  private let plan: BootPlan
  private let coverage: DHCPCoverage
  private let serverCards: [ServerCard]
  private let files: [String: DigestedBytes]

  /// - Parameter files: The new files of the publication, by their paths in the store.
  init(plan: BootPlan, serverCards: [ServerCard]?, files: [String: DigestedBytes]) {
    self.plan = plan
    self.files = files
    self.serverCards = serverCards ?? []
    var registry = SourceRegistry()
    let tree = RootReading.tree(of: BootPlan(), BootTree.dhcpFiles(of: plan), number: 0, root: "", &registry)
    coverage = DHCPCoverage(of: BootServer(tree), plan: plan, serverCards: serverCards)
  }

  /// Returns the warnings about the edition's machines and the ranges for discovery.
  func report(on nodes: [Node], in edition: Edition) -> Report {
    var report = Report()
    if edition.server != nil || edition.interfaces != nil {
      for finding in plan.listeningAddresses.compactMap(foreignAddressWarning) { report.add(finding) }
    }
    guard plan.dhcp != .off else { return report }
    let unified = Set(edition.machines.filter { !$0.unified.isEmpty }.map(\.identity))
    for node in nodes {
      guard let machine = plan.machine(node.name.value, in: node.fleet) else { continue }
      let bootsIPXE = machine.bootsByIPXE && !unified.contains(machine.identity)
      let findings = [
        unansweredWarning(for: machine, node: node), missingLoaderWarning(for: node, machine: machine),
        bootsIPXE ? vlanWarning(for: node, machine: machine) : nil,
      ]
      for case let finding? in findings { report.add(finding) }
    }
    for finding in plan.discovery.compactMap(unansweredWarning) { report.add(finding) }
    return report
  }

  /// Returns the warnings about the machines outside a publication, which a change of the server's settings affects too.
  func report(onMachinesBeside edition: Edition) -> Report {
    let published = Set(edition.machines.map(\.identity))
    return plan.machines.filter { !published.contains($0.identity) }.reduce(into: Report()) {
      report, machine in
      if let finding = unansweredWarning(for: machine, node: nil) { report.add(finding) }
    }
  }

  /// Returns a note about the nodes that ssh finds only if the site's DHCP server has reservations for them.
  func leaseNote(for nodes: [Node]) -> String? {
    let names = nodes.filter { node in
      guard let machine = plan.machine(node.name.value, in: node.fleet) else { return false }
      return machine.overlay == nil && !node.hasOwnInstaller && !machine.history.isInstalled
        && machine.cards.contains { $0.address != nil }
    }.map(\.identity)
    guard plan.dhcp != .own, !names.isEmpty else { return nil }
    return
      "NixOS's installer takes only a lease, so reserve the addresses of \(names.abridged()) in your DHCP server"
  }

  /// Returns a warning if one of the server's addresses seems to be a mistake.
  private func foreignAddressWarning(for address: IPAddress) -> Diagnostic? {
    let networks = Set(plan.machines.flatMap { $0.wiring?.networks ?? [] })
    let candidates = serverCards.filter { card in networks.contains { $0.contains(card.address) } }
    let owner = plan.machines.first { $0.cards.contains { $0.address == address } }
    // A host outside the machines' networks only prepares the PXE directory for its server.
    guard !serverCards.contains(where: { $0.address == address }), owner != nil || !candidates.isEmpty else {
      return nil
    }
    let choices = candidates.map { "\($0.address) (\($0.name))" }.joined(separator: ", ")
    return Diagnostic(
      SiteRules.foreignAddress,
      owner.map { "\(address) is the address of \($0.identity), and not of the boot server" }
        ?? "no card of the PXE directory's host has the address \(address), so no machine reaches it there",
      at: nil,
      help: "correct \(address == plan.serverAddress ? "--server" : "--interface")"
        + (choices.isEmpty ? "" : "; that host has \(choices)"))
  }

  private func unansweredWarning(for machine: BootMachine, node: Node?) -> Diagnostic? {
    guard let attempt = coverage.decisiveAttempt(among: machine.wiring?.connections ?? []),
      let problem = attempt.problem
    else { return nil }
    return Self.warning(
      SiteRules.unanswered, about: machine, because: problem.reason, help: problem.remedy,
      at: node?.macAddresses.first { $0.value == attempt.connection.mac }?.span ?? node?.name.span)
  }

  private func unansweredWarning(for range: DiscoveryRange) -> Diagnostic? {
    // No machine has a multicast address, so this stands for an unknown card.
    guard let subnet = plan.subnets.first(where: range.isInside), let mac = MACAddress("03:00:00:00:00:00")
    else {
      return nil
    }
    let connection = MachineWiring.Connection(
      mac: mac, network: subnet.block, hasGateway: subnet.gateway != nil)
    return coverage.decisiveAttempt(among: [connection])?.problem.map {
      Diagnostic(
        SiteRules.unanswered, "--discover \(range) will find no machine: \($0.reason)", at: nil,
        help: $0.remedy)
    }
  }

  private func missingLoaderWarning(for node: Node, machine: BootMachine) -> Diagnostic? {
    let architecture = node.target.architecture
    guard architecture.value == .aarch64,
      !machine.cards.contains(where: { coverage.server.hasLoader(for: .aarch64, card: $0.mac) })
    else { return nil }
    return Self.warning(
      SiteRules.missingLoader, about: machine, because: "the PXE directory has no iPXE for aarch64",
      help:
        "put ipxe-arm64.efi of Debian 13's package ipxe, or a snponly-arm64.efi, into the directory of --ipxe",
      at: architecture.span ?? node.name.span)
  }

  private func vlanWarning(for node: Node, machine: BootMachine) -> Diagnostic? {
    let loader = node.target.architecture.value == .aarch64 ? "snponly-arm64.efi" : "snponly-x86_64.efi"
    guard node.netboot.isTagged, node.firmware?.hasUEFI != false,
      let file = plan.loaders[loader].flatMap({ files[$0.path] }), !IPXEBuild(bytes: file.bytes).inheritsVLAN
    else { return nil }
    return Self.warning(
      SiteRules.loaderWithoutVLANs, about: machine,
      because: "this iPXE is from before 2023, and sends its requests outside the tagged VLAN",
      help: "unpack Debian 13's package ipxe, and name its directory usr/lib/ipxe with --ipxe",
      at: node.name.span)
  }

  private static func warning(
    _ rule: Rule, about machine: BootMachine, because reason: String, help: String, at span: Span?
  ) -> Diagnostic {
    Diagnostic(
      rule, "\(machine.node) will not boot from the network: \(reason)", at: span, help: help,
      node: machine.node.description)
  }
}
