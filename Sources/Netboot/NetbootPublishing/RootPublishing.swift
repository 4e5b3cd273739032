package import BootImages
internal import BootRoots
public import DebianInstallation
public import Diagnostics
public import DiskGuard
internal import FleetModel
internal import Host
internal import NetbootCheck
internal import NetbootEmission
public import SecretStore

/// What `imagegen publish` is to put into a boot server's root.
public struct PublishRequest: Sendable {
  /// Nodes or fleets by name; none means all.
  public var nodes: [String] = []
  public var profiles = "profiles"
  public var secrets = SecretStores("secrets")
  /// The root's directory.
  public var root = ""
  /// How many nodes are read, and how many threads compress, at a time.
  public var jobs = 1
  /// A file, `debian` or `debian:PACKAGE`; the newest of /boot where there is none.
  public var kernel: String?
  public var modules: String?
  /// The static imagegen-install; the one beside this program where there is none.
  public var installer: String?
  /// Where iPXE's programs are.
  public var ipxe = "/usr/lib/ipxe"
  /// Whether Debian's signed shim and GRUB start these nodes.
  public var usesGRUB = false
  /// The boot server's address; `nil` keeps the former one.
  public var server: String?
  /// Whether another server gives addresses; `nil` keeps what was.
  public var isProxy: Bool?
  /// Whether unified kernel images are made.
  public var isUnified = false
  /// Signs unified kernel images for Secure Boot.
  public var signingKey: String?
  public var signingCertificate: String?
  /// Lets the nodes' disks be wiped, once.
  public var isArming = false
  /// Whether installed machines are armed although they were not named.
  public var armsInstalled = false
  /// Is shown what is about to be armed; `false` stops everything.
  public var confirm: @Sendable ([ArmedMachine]) -> Bool = { _ in true }
  /// Checks everything and writes nothing.
  public var isTrial = false
  public var requiresProof = false
  /// What the orders allow.
  public var wipe = WipeRequest()
  /// For the Debian that armed machines install.
  public var rootOptions = RootOptions()
  /// Is told of work that takes minutes.
  public var tell: @Sendable (String) -> Void = { _ in }
  /// `nil` keeps what was.
  var discovery: [DiscoveryRange]?

  /// Takes the values of `--discover`.
  public mutating func discover(_ words: [String]) throws(CommandFailure) {
    guard !words.isEmpty else { return }
    discovery = []
    for word in words where words != ["none"] {
      guard let range = DiscoveryRange(word) else {
        throw .usage(
          "--discover needs a range of IPv4 addresses, not \(word)", help: "use FIRST-LAST, `any` or `none`")
      }
      discovery?.append(range)
    }
  }

  public init() {}

  /// What decides over the images.
  package var images: ImageOptions {
    var options = ImageOptions()
    (options.kernel, options.modules, options.installer) = (kernel, modules, installer)
    (options.ipxe, options.usesGRUB, options.jobs, options.root) = (ipxe, usesGRUB, jobs, root)
    return options
  }
}

/// What came of publishing nodes.
public struct Publication: Sendable {
  /// `nil` where findings or a refusal kept everything as it was, and for a trial.
  public private(set) var generation: Int?
  /// Machines whose disks may be wiped from now on, or would be.
  public private(set) var armed: [ArmedMachine] = []
  /// Installed machines that were not armed with the rest of their fleet.
  public private(set) var spared: [String] = []
  /// Whether whoever was asked said no.
  public private(set) var isRefused = false
  /// `FLEET/NODE` of the machines that were published.
  public private(set) var machines: [String] = []
  /// Those of them that the root knew as installed.
  public private(set) var installed: Set<String> = []
  public private(set) var notes: [String] = []
  /// The command that lets systemd run this root's servers; `nil` if it has their units already.
  public private(set) var enabling: String?
  public private(set) var report: Report
  public private(set) var registry: SourceRegistry
  /// What armed machines install, by `FLEET/NODE`.
  private var systems: [String: [StoredFile]] = [:]
  /// Fleets of which all nodes are published.
  private var wholeFleets: Set<Name> = []
  private var fleets: [Fleet] = []
  private var nodes: [Node] = []

  /// Publishes nodes as a root's next generation, after every boot of every machine was played.
  public nonisolated(nonsending) init(_ request: PublishRequest) async throws(CommandFailure) {
    try Self.checkRoot(request.root)
    // What signing lacks is said before anything is looked for.
    let maker = try Self.maker(request)
    let selected = try await PublishedNodes(request.nodes, profiles: request.profiles, jobs: request.jobs)
    (report, registry) = (selected.report, selected.registry)
    guard !report.hasErrors else { return }
    (wholeFleets, fleets, nodes) = (selected.wholeFleets, selected.fleets, selected.nodes.map(\.node))
    try request.wipe.check(against: nodes)
    if !request.isTrial { try unlock(request.secrets) }
    // Images take minutes, so they are made before the root is locked.
    let mayInstall =
      request.isArming || selected.nodes.contains { !$0.node.target.isNixOS && $0.node.disk != nil }
    let served = (mayInstall ? try? ServedRoot(request.root).plan : nil) ?? BootPlan()
    var options = request.images
    if request.isArming { options.armedOver = served }
    for node in selected.nodes.map(\.node) where request.isArming && !request.isUnified && !request.usesGRUB {
      // Its order is part of the signed image, and firmware would refuse anything else.
      guard served.machine(node.name.value, in: node.fleet)?.unified.isEmpty == false else { continue }
      throw .usage(
        "\(node.name.value) boots a unified image, which arming builds again",
        help: "add --uki, and the signing options that it was published with")
    }
    var images = try await NodeImageSet(of: selected.nodes, options)
    report.merge(images.report)
    notes += images.notes
    guard !report.hasErrors else { return }
    if !images.unreachable.hasErrors || request.isProxy ?? served.isProxy {
      let payloads = try await DebianPayloads(
        selected, kernels: installing(images, request, over: served), &images, request)
      report.merge(payloads.report)
      systems = payloads.systems
    }
    guard !report.hasErrors else { return }
    do throws(BootRootError) {
      if request.isTrial {
        try await rehearse(&images, request, maker)
      } else {
        try await publish(&images, request, maker)
      }
    } catch {
      throw error.failure
    }
  }

  /// Release keys sign the generation. A passphrase is asked for before the long work, and before the root is locked.
  private mutating func unlock(_ secrets: SecretStores) throws(CommandFailure) {
    for fleet in fleets {
      do throws(SecretError) { try secrets.folder(of: fleet.name.value).unlock() } catch {
        if secrets.keyring.isExplicit { throw error.failure }
        notes.append("the generation is not signed for \(fleet.name.value): \(error.message)")
      }
    }
  }

  /// The kernels of the machines that get armed now, or were armed to install themselves, by `FLEET/NODE`.
  private func installing(_ images: NodeImageSet, _ request: PublishRequest, over served: BootPlan)
    -> [String: String]
  {
    var kernels: [String: String] = [:]
    for machine in images.machines {
      let former = served.machine(machine.node, in: machine.fleet)
      if request.isArming ? !isSpared(former, request) : former?.system.isEmpty == false {
        kernels[machine.identity] = machine.kernelVersion ?? ""
      }
    }
    return kernels
  }

  private func isSpared(_ machine: BootMachine?, _ request: PublishRequest) -> Bool {
    guard let machine, case .installed = machine.state else { return false }
    return wholeFleets.contains(machine.fleet) && !request.armsInstalled
  }

  /// Refuses others' work before images are made, which takes minutes.
  private static func checkRoot(_ root: String) throws(CommandFailure) {
    let foreign: ForeignWork?
    do throws(HostError) { foreign = try OwnWork.objection(toPublishingIn: root) } catch {
      throw .environment(error)
    }
    if let foreign { throw BootRootError.foreign(foreign).failure }
  }

  private static func maker(_ request: PublishRequest) throws(CommandFailure) -> UnifiedImageMaker? {
    guard request.isUnified else { return nil }
    return try UnifiedImageMaker(key: request.signingKey, certificate: request.signingCertificate)
  }

  private nonisolated(nonsending) mutating func publish(
    _ images: inout NodeImageSet, _ request: PublishRequest, _ maker: UnifiedImageMaker?
  ) async throws(BootRootError) {
    try await PublishedRoot.with(request.root, secrets: request.secrets) { root async throws(BootRootError) in
      try await publish(&images, request, maker, in: root)
    }
  }

  private nonisolated(nonsending) mutating func publish(
    _ images: inout NodeImageSet, _ request: PublishRequest, _ maker: UnifiedImageMaker?,
    in root: borrowing PublishedRoot
  ) async throws(BootRootError) {
    let former = try root.served()
    guard let plan = try plan(&images, request, maker, over: former.plan, in: root.root.path) else { return }
    let number = try root.next()
    let files = BootTree.files(
      of: plan, number: number, root: root.root.path,
      unchanged: former.unchanged(in: plan, except: images.machines))
    guard await check(plan, files, as: number, in: root.root.path, request.jobs) else { return }
    try Self.store(images, in: root.root)
    try await root.publish(
      plan, files, as: number, over: former, why: request.isArming ? "publish, arm" : "publish")
    images.remember()
    generation = number
    let services = BootServices(root: root.root.path, secrets: request.secrets.path, server: plan.server)
    enabling = try BootRootError.host { () throws(HostError) in try services.write() }

  }

  /// All of it but writing: the root need not be there.
  private nonisolated(nonsending) mutating func rehearse(
    _ images: inout NodeImageSet, _ request: PublishRequest, _ maker: UnifiedImageMaker?
  ) async throws(BootRootError) {
    var former = BootPlan()
    if RootReading.isRoot(request.root) {
      former = try BootRootError.host { () throws(HostError) in try ServedRoot(request.root).plan }
    }
    guard let plan = try plan(&images, request, maker, over: former, in: request.root) else { return }
    let files = BootTree.files(of: plan, number: 1, root: request.root)
    _ = await check(plan, files, as: 1, in: request.root, request.jobs)
  }

  /// The plan with the nodes in it, armed where that is asked for; `nil` where something stands in the way.
  private mutating func plan(
    _ images: inout NodeImageSet, _ request: PublishRequest, _ maker: UnifiedImageMaker?,
    over former: BootPlan, in root: String
  ) throws(BootRootError) -> BootPlan? {
    var plan = images.plan(over: former, server: request.server, isProxy: request.isProxy)
    if !plan.isProxy { report.merge(images.unreachable) }
    if plan.isIPv6 { report.merge(withoutIPv6(plan)) }
    guard !report.hasErrors else { return nil }
    machines = images.machines.map { "\($0.fleet)/\($0.node)" }
    plan.discovery = request.discovery ?? plan.discovery
    let published = Set(machines)
    for machine in plan.machines where published.contains(machine.identity) {
      if case .installed = machine.state { installed.insert(machine.identity) }
    }
    let retired = plan.retire {
      wholeFleets.contains($0.fleet) && !published.isEmpty && !published.contains($0.identity)
    }
    try checkOthers(than: published, in: plan, over: former)
    notes += retired.map {
      "\($0) is retired: its fleet no longer has it, or it does not boot from the network"
    }
    for fleet in Set(plan.machines.map(\.fleet)).subtracting(wholeFleets).sorted() where request.nodes.isEmpty
    {
      notes.append(
        "\(fleet) has no profiles here and is still served; to remove it, run `imagegen boot retire \(fleet) --to DIR`"
      )
    }
    plan.addDiscoverySubnets(of: fleets.flatMap(\.networks.values))
    let faults = plan.discoveryFaults(
      taken: fleets.flatMap(\.roster).flatMap(\.addresses).map(\.address.value))
    guard faults.isEmpty else { throw .discovery(faults) }
    if request.requiresProof { try Self.requireProofs(of: images, plan, root) }
    if request.isArming {
      let now: Int = HostClock.secondsSince1970
      let published: [String: Node] = Dictionary(nodes.map { ($0.identity, $0) }) { first, _ in first }
      for machine in images.machines {
        guard let node = published[machine.identity] else { continue }
        if isSpared(plan.machine(machine.node, in: machine.fleet), request) {
          spared.append("\(machine.fleet)/\(machine.node)")
          continue
        }
        let terms: WipeTerms = request.wipe.terms(for: node, now: now)
        notes += terms.dropped(from: plan.machine(machine.node, in: machine.fleet)?.terms ?? terms).map {
          "\(machine.identity) was armed with \($0), which its new order lacks; repeat the option to keep that"
        }
        try plan.arm(machine.node, in: machine.fleet, at: now, on: terms, nonce: Self.nonce)
        armed.append(
          ArmedMachine(
            node, on: terms, wasInstalled: installed.contains(machine.identity),
            installsItself: systems[machine.identity] != nil, secrets: request.secrets))
      }
      if !request.isTrial, !armed.isEmpty, !request.confirm(armed) {
        isRefused = true
        return nil
      }
    }
    giveSystems(to: images.machines, in: &plan, over: former)
    if let maker {
      try BootRootError.host { () throws(HostError) in
        try images.unify(images.machines, in: &plan, over: former, with: maker)
      }
    }
    if !former.machines.isEmpty, BootTree.needsRestart(from: former, to: plan) {
      notes.append(
        "dnsmasq.conf changes: restart dnsmasq, as SIGHUP does not read it again; imagegen's units do so themselves"
      )
    }
    if !former.machines.isEmpty, former.isIPv6 != plan.isIPv6 {
      notes.append("nginx.conf changes: reload nginx; imagegen's units do so themselves")
    }
    return plan
  }

  /// A change of the server concerns all machines, and the root does not know the links of those that stay as they are.
  private mutating func checkOthers(than published: Set<String>, in plan: BootPlan, over former: BootPlan)
    throws(BootRootError)
  {
    let becomesIPv6: Bool = plan.isIPv6 && !former.isIPv6
    guard becomesIPv6 || (former.isProxy && !plan.isProxy) else { return }
    let others: [String] = plan.machines.map(\.identity).filter { !published.contains($0) }
    guard !others.isEmpty else { return }
    if becomesIPv6 { throw .leftOnIPv4(others) }
    notes.append(
      "these were published beside another DHCP server; publish them too, to check that this one can serve them: "
        + others.joined(separator: ", "))
  }

  /// What keeps machines from a server with an IPv6 address.
  private func withoutIPv6(_ plan: BootPlan) -> Report {
    var found: Report = Report()
    for node in nodes where !plan.isProxy || !node.hasIPv6 {
      found.add(
        Diagnostic(
          NetbootRules.noBootAddress, "\(node.name.value) cannot reach the boot server \(plan.server ?? "")",
          at: node.name.span,
          help: plan.isProxy
            ? "give it an IPv6 address, or publish with an IPv4 address as --server"
            : "add --dhcp proxy: imagegen's own DHCP server serves only IPv4",
          node: node.name.value.description))
    }
    return found
  }

  private mutating func giveSystems(
    to machines: [BootMachine], in plan: inout BootPlan, over former: BootPlan
  ) {
    for machine in machines {
      guard let index = plan.index(of: machine.node, in: machine.fleet) else { continue }
      if plan.machines[index].state.armedNonce != nil {
        plan.machines[index].system = systems[machine.identity] ?? []
      } else if former.machine(machine.node, in: machine.fleet)?.state.armedNonce != nil {
        notes.append(
          "\(machine.identity) is no longer armed: its profile has different disks or network cards now")
      }
    }
  }

  /// Plays every boot of every machine; whether none goes wrong.
  private nonisolated(nonsending) mutating func check(
    _ plan: BootPlan, _ files: BootFiles, as number: Int, in root: String, _ jobs: Int
  ) async -> Bool {
    var served = SourceRegistry()
    let tree = RootReading.tree(of: plan, files, number: number, root: root, &served)
    let found = await ChainLint.report(on: tree, jobs: jobs)
    if found.hasErrors { (report, registry) = (found, served) }
    return !found.hasErrors
  }

  /// One that no machine ever had: what a disk holds of former ones is different.
  private static func nonce() throws(BootRootError) -> String {
    let bytes = try BootRootError.host { () throws(HostError) in try HostRandom.bytes(16) }
    return bytes.map { ($0 < 16 ? "0" : "") + String($0, radix: 16) }.joined()
  }

  private static func store(_ images: NodeImageSet, in root: borrowing BootRoot) throws(BootRootError) {
    try root.store(images.files.sorted { $0.key < $1.key }.map { ($0.key, $0.value) })
    // Of a remembered image nothing was stored just now.
    let needed = Set(images.machines.flatMap { [$0.kernel] + $0.initrds.map(\.file) })
    for file in needed where try !root.has(file.path, size: file.size) {
      throw .changed(path: "\(root.path)/\(file.path)")
    }
  }

  /// Refuses what was not proved to boot with the firmware of its profile.
  private static func requireProofs(
    of images: NodeImageSet, _ plan: BootPlan, _ root: String
  ) throws(BootRootError) {
    var missing: [(node: String, firmware: String)] = []
    for (machine, firmware) in zip(images.machines, images.firmware) {
      guard let planned = plan.machine(machine.node, in: machine.fleet)
      else { continue }
      // It boots from its disk.
      if case .installed = planned.state { continue }
      let subject = BootSubject(planned, of: plan, firmware: firmware)
      if BootProofs.find(subject, in: root) == nil {
        missing.append(("\(machine.fleet)/\(machine.node)", firmware))
      }
    }
    guard !missing.isEmpty else { return }
    throw .unproved(
      missing.map { "\($0.node) with \($0.firmware)" },
      command: "imagegen prove \(missing.map(\.node).joined(separator: " ")) --to \(root)")
  }
}
