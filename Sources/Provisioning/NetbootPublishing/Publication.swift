internal import BootImages
public import Diagnostics
internal import DiskGuard
internal import Encodings
internal import FleetModel
internal import Host
internal import NetbootEmission
internal import SecretStore

/// Makes an edition of a checkout's nodes, and hands it to a root. Images and the question take minutes, so the root is
/// not locked meanwhile.
public struct Publication: Sendable {
  /// `nil` where findings or a refusal kept the request from the root.
  public private(set) var outcome: RootOutcome?
  /// Machines whose disks may be wiped from now on, or would be.
  public private(set) var armed: [ArmedMachine] = []
  /// Installed machines that were not armed with the rest of their fleet.
  public private(set) var spared: [String] = []
  /// Whether whoever was asked said no.
  public private(set) var isRefused = false
  /// How many machines the edition has.
  public private(set) var count: Int = 0
  public private(set) var notes: [String] = []
  public private(set) var report: Report
  public private(set) var registry: SourceRegistry
  /// Errors about unified images that no longer follow their profiles. They do not stop the publication.
  public private(set) var outdatedImages: Report = .init()
  private let request: PublishRequest
  private let selected: PublishedNodes
  private let site: SiteChoice

  public nonisolated(nonsending) init(_ request: PublishRequest, to location: RootLocation)
    async throws(CommandFailure)
  {
    self.request = request
    let root: any RootAccess = try await location.open(secrets: request.secrets, jobs: request.jobs)
    let keepsImages: Bool = request.isArming || request.loaded != nil
    var view = try await root.look(keepsImages ? .plan : .orders)
    try view.requireCapableServer(at: request.root)
    site = try SiteChoice(for: request, in: view)
    let changesDHCP = site.changesDHCP(of: view.plan, for: request)
    if changesDHCP, !keepsImages { view = try await root.look(.plan) }
    let lead: Int = location.host == nil ? 0 : view.now - HostClock.secondsSince1970
    let loaders = try LoaderChoice(for: request, in: view)
    // `--discover none` has to work while some machines are still missing.
    let discovers: Bool = !request.isArming && !((request.discovery ?? []) + view.plan.discovery).isEmpty
    selected =
      if let loaded = request.loaded { loaded } else {
        try await PublishedNodes(
          request.nodes, profiles: request.profiles, jobs: request.jobs, discovers: discovers)
      }
    (report, registry) = (selected.report, selected.registry)
    let awaits: Bool = !selected.awaited.isEmpty || selected.fleets.contains { $0.roster.isEmpty }
    guard !report.hasErrors, awaits || !selected.nodes.isEmpty else { return }
    if let foreign = selected.nodes.first(where: { !view.rights.covers($0.node.fleet) }) {
      throw view.rights.refusal(to: "publish the fleet \(foreign.node.fleet)")
    }
    if request.loaded == nil { try request.wipe.check(against: selected.nodes.map(\.node)) }
    if request.isArming { try Arming.check(request, selected, view) }
    if !request.isTrial, location.host == nil { try unlock(request.secrets) }
    var options: ImageOptions = request.images
    if !request.isUnified || request.isArming { options.keptLoaders = loaders.published }
    if keepsImages { options.armedOver = view.plan }
    if location.host != nil {
      (options.root, options.fetched) = (nil, try await keptImages(of: root, view.plan))
    }
    var images: NodeImageSet = try await NodeImageSet(of: selected.nodes, options)
    if awaits { try images.addDiscoveryImage(for: selected.awaited) }
    report.merge(images.report)
    notes += images.notes
    guard !report.hasErrors,
      let draft = try await edition(of: &images, over: view, loaders: loaders, lead: lead)
    else { return }
    var edition = draft.edition
    let outdated = findOutdatedImages(in: edition, keptBy: loaders)
    do throws(HostError) { try loaders.apply(to: &edition, in: draft.plan, images: &images) } catch {
      throw .environment(error)
    }
    if request.signsPublishedImages, edition.machines.allSatisfy(\.unified.isEmpty) {
      notes.append("--sign-key has no effect without --uki: none of these nodes boots a unified image")
    }
    let siteCheck = SiteCheck(plan: draft.plan, serverCards: view.serverCards, files: images.files)
    report.merge(siteCheck.report(on: selected.nodes.map(\.node), in: edition))
    for host in selected.siteHosts { report.merge(host.report(on: draft.plan)) }
    if changesDHCP { report.merge(siteCheck.report(onMachinesBeside: edition)) }
    if let note = siteCheck.leaseNote(for: selected.nodes.map(\.node)) { notes.append(note) }
    count = edition.machines.count
    isRefused = !request.isTrial && !armed.isEmpty && !request.confirm(armed)
    guard !isRefused, awaits || count > 0 else { return }
    let answer: RootOutcome = try await root.publish(edition, files: images.files)
    if answer.report.hasErrors { (report, registry) = (answer.report, answer.registry) }
    if answer.generation != nil { images.remember() }
    outcome = answer
    for image in outdated where !report.hasErrors {
      outdatedImages.add(await image.finding(readingFrom: root, at: request.root))
    }
    guard !report.hasErrors else { return }
    report.merge(
      await LoaderComparison(for: request, publishing: edition, over: view).report(readingFrom: root))
  }

  private func findOutdatedImages(in edition: Edition, keptBy loaders: LoaderChoice) -> [OutdatedImage] {
    let nodes = Dictionary(selected.nodes.map { ($0.node.identity, $0) }) { first, _ in first }
    return edition.machines.compactMap { machine in
      guard let record = loaders.keptRecord(of: machine), let node = nodes[machine.identity]?.node else {
        return nil
      }
      return OutdatedImage(of: record, for: node, wanted: machine, in: edition)
    }
  }

  /// The nodes that are left out until their machines are discovered, by the directories of their fleets.
  public var awaited: [String: [String]] {
    Dictionary(grouping: selected.awaited, by: \.folder).mapValues { $0.map(\.node.name.value.description) }
  }

  /// Release keys sign the generation. A passphrase is asked for before the long work, and before the root is locked.
  private mutating func unlock(_ secrets: SecretStores) throws(CommandFailure) {
    for fleet in selected.fleets {
      do throws(SecretError) { try secrets.folder(of: fleet.name.value).unlock() } catch {
        if secrets.keyring.isExplicit { throw error.failure }
        notes.append("the generation is not signed for \(fleet.name.value): \(error.message)")
      }
    }
  }

  /// Arming keeps the published kernel and base image, whose bytes `--uki` and `--grub` need.
  private nonisolated(nonsending) func keptImages(of root: any RootAccess, _ plan: BootPlan)
    async throws(CommandFailure) -> [StoredFile: [UInt8]]
  {
    guard request.isArming || request.loaded != nil, request.isUnified || request.usesGRUB else { return [:] }
    let machines: [BootMachine] = selected.nodes.compactMap {
      plan.machine($0.node.name.value, in: $0.node.fleet)
    }
    var fetched: [StoredFile: [UInt8]] = [:]
    for file in Set(
      machines.filter { $0.kernelVersion != nil }.flatMap { [$0.kernel] + $0.initrds.prefix(1).map(\.file) })
    {
      fetched[file] = try await root.read(file)
    }
    return fetched
  }

  /// What the root will make of an edition, as far as it has shown itself.
  private func revised(_ edition: Edition, _ view: RootView) throws(CommandFailure) -> RevisedPlan {
    try RevisedPlan(edition, over: view.plan, root: shellWord(request.root), rights: view.rights)
  }

  /// The edition with its orders and installers, and the plan without them; `nil` after an error in the report.
  ///
  /// - Parameter lead: The seconds by which the root's clock is ahead.
  private nonisolated(nonsending) mutating func edition(
    of images: inout NodeImageSet, over view: RootView, loaders: LoaderChoice, lead: Int
  )
    async throws(CommandFailure) -> (edition: Edition, plan: BootPlan)?
  {
    var edition: Edition = unarmed(images, over: view)
    let plan: BootPlan = try revised(edition, view).plan
    if plan.dhcp == .own { report.merge(images.unreachable) }
    if plan.isIPv6 { report.merge(withoutIPv6(plan)) }
    guard !report.hasErrors else { return nil }
    let arming: Arming = try Arming(request, selected, in: plan)
    (spared, notes) = (arming.spared, notes + arming.notes)
    // A refusal comes before Debian is built, and an order's time begins after that.
    edition.orders = arming.orders(at: view.now, installing: [:])
    try loaders.checkOrders(of: edition)
    if request.isArming { _ = try revised(edition, view) }
    let installing: [BootMachine] = edition.machines.compactMap { plan.machine($0.node, in: $0.fleet) }.filter
    {
      edition.orders[$0.identity] != nil || $0.order?.system.isEmpty == false && !view.rights.onlyPublishes
    }
    let payloads: DebianPayloads = try await DebianPayloads(
      selected, kernels: Dictionary(installing.map { ($0.identity, $0.kernelVersion ?? "") }) { $1 }, &images,
      request)
    report.merge(payloads.report)
    let kernelCheck = InstallerKernelCheck(request: request, plan: plan, roots: payloads.rootsByNode)
    report.merge(try kernelCheck.report(on: selected.nodes.map(\.node), arming: Set(edition.orders.keys)))
    guard !report.hasErrors else { return nil }
    for machine in installing {
      if let order = machine.order {
        edition.installers[order.nonce] = payloads.systems[machine.identity] ?? []
      }
    }
    let now: Int = HostClock.secondsSince1970 + lead
    edition.orders = arming.orders(at: now, installing: payloads.systems)
    armed = arming.machines(at: now, installing: payloads.systems)
    return (edition, plan)
  }

  /// What the profiles and the options say.
  private func unarmed(_ images: NodeImageSet, over view: RootView) -> Edition {
    var edition: Edition = images.edition
    (edition.server, edition.dhcp, edition.discovery) = (request.server, request.dhcp, request.discovery)
    (edition.httpPort, edition.interfaces) = (site.httpPort, site.interfaces)
    (edition.wholeFleets, edition.isEverything) = (selected.wholeFleets.sorted(), request.nodes.isEmpty)
    (edition.isTrial, edition.proofs) = (request.isTrial, request.requiresProof ? images.firmware : [])
    edition.resetsLoaders = request.resetsLoaders
    edition.interrupted = request.interrupted.compactMap(Name.init)
    edition.prepareDiscovery(in: request.discovery ?? view.plan.discovery, of: selected.fleets)
    for fleet in selected.fleets { edition.addGroups(of: fleet) }
    edition.acknowledgeOrders(of: view.plan)
    return edition
  }

  /// What keeps machines from a server with an IPv6 address.
  private func withoutIPv6(_ plan: BootPlan) -> Report {
    var found: Report = Report()
    for node in selected.nodes.map(\.node) where plan.dhcp == .own || !node.hasIPv6 {
      found.add(
        Diagnostic(
          NetbootRules.noBootAddress, "\(node.name.value) cannot reach the boot server \(plan.server ?? "")",
          at: node.name.span,
          help: plan.dhcp != .own
            ? "give it an IPv6 address, or publish with an IPv4 address as --server"
            : "add --dhcp proxy: imagegen's own DHCP server serves only IPv4",
          node: node.name.value.description))
    }
    return found
  }
}
