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
  private let files: [String: DigestedBytes]

  /// - Parameter files: The new files of the publication, by their paths in the store.
  init(plan: BootPlan, serverCards: [ServerCard]?, files: [String: DigestedBytes]) {
    self.plan = plan
    self.files = files
    var registry = SourceRegistry()
    let tree = RootReading.tree(of: BootPlan(), BootTree.dhcpFiles(of: plan), number: 0, root: "", &registry)
    coverage = DHCPCoverage(of: BootServer(tree), plan: plan, serverCards: serverCards)
  }

  /// Returns the warnings about the edition's machines and the ranges for discovery.
  func report(on nodes: [Node], in edition: Edition) -> Report {
    var report = Report()
    guard plan.dhcp != .off else { return report }
    let unified = Set(edition.machines.filter { !$0.unified.isEmpty }.map(\.identity))
    for node in nodes {
      guard let machine = plan.machine(node.name.value, in: node.fleet), let wiring = machine.wiring else {
        continue
      }
      let bootsIPXE = machine.bootsByIPXE && !unified.contains(machine.identity)
      let findings = [
        unansweredWarning(for: node, wiring: wiring), missingLoaderWarning(for: node, machine: machine),
        bootsIPXE ? vlanWarning(for: node) : nil,
      ]
      for case let finding? in findings { report.add(finding) }
    }
    for finding in plan.discovery.compactMap(unansweredWarning) { report.add(finding) }
    return report
  }

  private func unansweredWarning(for node: Node, wiring: MachineWiring) -> Diagnostic? {
    guard let attempt = coverage.decisiveAttempt(among: wiring.connections), let problem = attempt.problem
    else {
      return nil
    }
    return Diagnostic(
      SiteRules.unanswered, "\(node.name.value) will not boot from the network: \(problem.reason)",
      at: node.macAddresses.first { $0.value == attempt.connection.mac }?.span ?? node.name.span,
      help: problem.remedy, node: node.name.value.description)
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
    return Diagnostic(
      SiteRules.missingLoader,
      "\(node.name.value) will not boot from the network: the PXE directory has no iPXE for aarch64",
      at: architecture.span ?? node.name.span,
      help:
        "put ipxe-arm64.efi of Debian 13's package ipxe, or a snponly-arm64.efi, into the directory of --ipxe",
      node: node.name.value.description)
  }

  private func vlanWarning(for node: Node) -> Diagnostic? {
    let loader = node.target.architecture.value == .aarch64 ? "snponly-arm64.efi" : "snponly-x86_64.efi"
    guard node.netboot.isTagged, node.firmware?.hasUEFI != false,
      let file = plan.loaders[loader].flatMap({ files[$0.path] }), !IPXEBuild(bytes: file.bytes).inheritsVLAN
    else { return nil }
    return Diagnostic(
      SiteRules.loaderWithoutVLANs,
      "\(node.name.value) will not boot in its tagged VLAN: this iPXE is from before 2023, and sends untagged requests",
      at: node.name.span,
      help: "unpack Debian 13's package ipxe, and name its directory usr/lib/ipxe with --ipxe",
      node: node.name.value.description)
  }
}
