public import Diagnostics
internal import FleetModel

/// A root's plan with an edition applied to it.
public struct RevisedPlan: Sendable {
  public private(set) var plan: BootPlan
  /// The edition's machines, but for those that have to stay as they are.
  public private(set) var published: [BootMachine] = []
  public private(set) var notes: [String] = []
  /// The machines that keep their published unified images, by `FLEET/NODE`.
  private var keptImages: Set<String> = []
  private let former: BootPlan
  private let rights: RootRights
  private let root: String

  /// - Parameter root: The value of `--to` in the commands that messages offer.
  public init(_ edition: Edition, over former: BootPlan, root: String, rights: RootRights = RootRights())
    throws(CommandFailure)
  {
    (plan, self.former, self.rights, self.root) = (former, former, rights, root)
    let fleets: [Name?] = edition.machines.map(\.fleet) + edition.wholeFleets + edition.subnets.map(\.fleet)
    if let other = fleets.first(where: { !rights.covers($0) }) {
      throw rights.refusal(to: "publish \(other.map { "the fleet \($0)" } ?? "for all fleets")")
    }
    if rights.onlyPublishes,
      !edition.orders.isEmpty || edition.machines.contains(where: { $0.unified.contains { $0.nonce != nil } })
    {
      throw rights.refusal(to: "arm")
    }
    if rights.onlyPublishes, edition.resetsLoaders { throw rights.refusal(to: "return machines to iPXE") }
    putMachines(of: edition)
    putSettings(of: edition)
    try checkLoaders()
    plan.discoveryImage = plan.discovery.isEmpty ? nil : edition.discoveryImage ?? former.discoveryImage
    plan.put(subnets: edition.subnets)
    try putOrders(of: edition)
    plan.keepPorts(of: former)
    try VoterGuard(edition, from: former, to: plan).validate()
  }

  private mutating func putMachines(of edition: Edition) {
    let records: MachineRecords = MachineRecords(of: former)
    let loaders = PublishedLoaders(of: edition.resetsLoaders ? BootPlan() : former)
    for machine in edition.machines {
      guard
        let reason = records[machine].lazy.compactMap({ [self] in obstacle($0, to: machine, edition) }).first
      else {
        let served = loaders.apply(to: machine)
        published.append(served)
        if served.bootsByIPXE, !edition.resetsLoaders,
          records[machine].contains(where: { !$0.unified.isEmpty })
        {
          notes.append(
            "\(machine.identity) gets iPXE, as its unified image was deleted when it left the PXE directory; for Secure Boot, add --uki"
          )
        }
        if !served.bootsByGRUB, loaders[machine]?.bootsByGRUB == true {
          notes.append(
            "\(machine.identity) no longer boots GRUB, so its firmware must trust its unified image")
        }
        if served.unified != machine.unified { keptImages.insert(machine.identity) }
        continue
      }
      notes.append("\(machine.identity) is left out, and the PXE directory keeps what it has: \(reason)")
    }
    if !keptImages.isEmpty {
      notes.append(
        "the PXE directory keeps the unified images of \(keptImages.sorted().abridged()), as this publication cannot sign new ones"
      )
    }
    let names: Set<String> = Set(edition.machines.map(\.identity))
    let lacking: [BootMachine] = former.machines.filter {
      edition.wholeFleets.contains($0.fleet) && !names.isEmpty && !names.contains($0.identity)
    }
    let leaving: Set<String> = rights.onlyPublishes ? [] : Set(lacking.map(\.identity))
    plan.put(published) { leaving.contains($0.identity) }
    let now: MachineRecords = MachineRecords(of: plan)
    notes += lacking.map { fate(of: $0, successor: now[$0].first) }
    for fleet in Set(plan.machines.map(\.fleet)).subtracting(edition.wholeFleets).sorted()
    where edition.isEverything && !rights.isLimited {
      notes.append(
        "\(fleet) has no profiles here and is still served; to remove it, run `\(imagegen: .bootRetire, fleet, "--to", root)`"
      )
    }
  }

  /// Why a machine may not take the place of a record.
  private func obstacle(_ record: BootMachine, to machine: BootMachine, _ edition: Edition) -> String? {
    guard record.identity == machine.identity else {
      return rights.onlyPublishes || !rights.covers(record.fleet)
        ? "it has a network card of \(record.identity), and only an operator's key may move that" : nil
    }
    if let order = record.order, edition.orders[machine.identity] == nil,
      rights.onlyPublishes || edition.installers[order.nonce] == nil
    {
      return rights.onlyPublishes ? "it is armed" : "it was armed meanwhile; publish it again"
    }
    let isSame: Bool =
      (record.cards, record.uuid, record.serial) == (machine.cards, machine.uuid, machine.serial)
    return rights.onlyPublishes && record.history.content != .unknown && !isSame
      ? "it is installed, so only an operator's key may change its cards, addresses, UUID or serial number"
      : nil
  }

  /// What becomes of a machine that its fleet lacks.
  private func fate(of machine: BootMachine, successor: BootMachine?) -> String {
    let (name, cause): (String, String) = (
      machine.identity, "its fleet no longer has it, or it does not boot from the network"
    )
    guard !rights.onlyPublishes else { return "\(name) stays, as this key retires nothing: \(cause)" }
    let order: String = machine.order == nil ? "" : "; it is no longer armed"
    if let successor, successor.identity != name {
      return
        "\(name) is retired as a name: \(successor.identity) has its network card and its history\(order)"
    }
    guard machine.history.isInstalled else { return "\(name) is retired: \(cause)\(order)" }
    return
      "\(name) is no longer published: \(cause)\(order); it boots from its disk, and counts as installed "
      + "until `\(imagegen: .bootRetire, name, "--to", root)`"
  }

  private mutating func putSettings(of edition: Edition) {
    // What machines of former plans boot through stays.
    let loaders: [String: StoredFile] = former.loaders.merging(edition.loaders) { $1 }
    let (server, dhcp, discovery): (String?, DHCPMode, [DiscoveryRange]) = (
      edition.server ?? former.server, edition.dhcp ?? former.dhcp, edition.discovery ?? former.discovery
    )
    let (httpPort, interfaces) = (
      edition.httpPort ?? former.httpPort, edition.interfaces ?? former.interfaces
    )
    guard rights.isLimited, !former.loaders.isEmpty else {
      (plan.loaders, plan.server, plan.discovery) = (loaders, server, discovery)
      (plan.httpPort, plan.interfaces) = (httpPort, interfaces)
      return plan.set(dhcp: dhcp)
    }
    let changes: KeyValuePairs<String, Bool> = [
      "boot loaders": loaders != former.loaders, "--server": server != former.server,
      "--dhcp": dhcp != former.dhcp, "--discover": discovery != former.discovery,
      "--http-port": httpPort != former.httpPort, "--interface": interfaces != former.interfaces,
    ]
    notes += changes.filter(\.value).map {
      "the PXE directory keeps its \($0.key), which only an operator's key may change"
    }
    plan.set(dhcp: former.dhcp)
  }

  /// Refuses settings with which the machines' boot loaders cannot be served.
  private func checkLoaders() throws(CommandFailure) {
    if published.contains(where: \.bootsByGRUB), plan.loaders[GRUBTree.shim] == nil {
      guard !rights.isLimited else {
        throw rights.refusal(to: "add GRUB to the PXE directory's boot loaders")
      }
      throw CommandFailure(
        status: .findings, message: "these machines boot GRUB, which the PXE directory no longer has",
        help: "add --grub, or --loader ipxe")
    }
    if plan.dhcp == .external {
      let names = plan.machines.filter { !$0.unified.isEmpty }.map(\.identity)
      guard !names.isEmpty else { return }
      throw .usage(
        "--dhcp external cannot serve the unified images of \(names.abridged())",
        help: "publish these machines with --grub or --loader ipxe, and without --uki")
    }
    let names = published.filter { !$0.bootsByIPXE }.map(\.identity)
    guard former.dhcp.supportsGRUB, !plan.dhcp.supportsGRUB, !names.isEmpty else { return }
    throw .usage(
      "--dhcp \(plan.dhcp.rawValue) cannot serve the GRUB or the unified images of \(names.abridged())",
      help: "if these machines do not need Secure Boot, add --loader ipxe")
  }

  private mutating func putOrders(of edition: Edition) throws(CommandFailure) {
    var waiting: [String: Edition.Arming] = edition.orders
    for index in published.compactMap({ plan.index(of: $0.node, in: $0.fleet) }) {
      let machine: BootMachine = plan.machines[index]
      if let arming = waiting[machine.identity], arming.shown == machine.standing {
        plan.machines[index].give(arming.order)
        waiting[machine.identity] = nil
      } else if let order = machine.order {
        // The armed image names its installer by digest.
        guard !keptImages.contains(machine.identity) else { continue }
        plan.machines[index].order?.system = edition.installers[order.nonce] ?? order.system
      } else if former.machine(machine.node, in: machine.fleet)?.order != nil {
        notes.append(
          "\(machine.identity) is no longer armed: its profile has different disks or network cards now")
      }
      if plan.machines[index].order == nil { plan.machines[index].unified.removeAll { $0.nonce != nil } }
    }
    guard !waiting.isEmpty else { return }
    throw CommandFailure(
      status: .findings,
      message:
        "nothing was armed: the state of \(waiting.keys.sorted().joined(separator: ", ")) has changed meanwhile",
      help: "look at `\(imagegen: .bootList, "--to", root)`, and then run the command again")
  }

  /// Refuses settings that some machines could not boot with, and notes what the servers have to read again.
  ///
  /// - Returns: The warnings about the settings.
  public mutating func checkSettings(of edition: Edition) throws(CommandFailure) -> [String] {
    let serverCheck = ServerSettingsCheck(edition: edition, plan: plan)
    try serverCheck.validate()
    // The root does not know the links of the machines that stay as they are.
    let names: Set<String> = Set(published.map(\.identity))
    let others: String = plan.machines.map(\.identity).filter { !names.contains($0) }.joined(separator: ", ")
    if !others.isEmpty, plan.isIPv6, !former.isIPv6 {
      throw CommandFailure(
        status: .findings,
        message:
          "with an IPv6 address as --server, all machines report over IPv6, but these were published for IPv4: \(others)",
        help: "publish them in the same command, or use a separate PXE directory for IPv6")
    }
    if !others.isEmpty, plan.dhcp == .own, former.dhcp != .own {
      notes.append(
        "these were published beside another DHCP server; publish them too, to check that this one can serve them: \(others)"
      )
    }
    let faults: [String] = plan.discoveryFaults(taken: edition.taken)
    guard faults.isEmpty else {
      throw CommandFailure(
        status: .findings, message: "cannot discover machines: " + faults.joined(separator: "; "),
        help: "use --discover FIRST-LAST with free addresses, `any` with --dhcp proxy or none, or `none`")
    }
    notes += plan.notesForServers(after: former)
    return serverCheck.warnings
  }
}
