internal import BootImages
internal import BootRoots
public import Diagnostics
public import Digests
internal import Encodings
internal import FleetModel
internal import Host
internal import NetbootCheck
public import NetbootEmission
public import SecretStore

/// A root on this host. Every request ends here, also one that has come over ssh.
public struct LocalRoot: RootAccess {
  let path: String
  let secrets: SecretStores
  private let jobs: Int
  var rights: RootRights = RootRights()
  /// The value of `--to` for whoever asks, as a word of a shell.
  var name: String

  public init(_ path: String, secrets: SecretStores, jobs: Int) {
    (self.path, self.secrets, self.jobs, name) = (path, secrets, jobs, shellWord(path))
  }

  /// Does something with the root while no other run writes to it.
  nonisolated(nonsending) func with<Value>(
    creating: Bool = false,
    _ work: nonisolated(nonsending) (borrowing PublishedRoot) async throws(BootRootError) -> Value
  ) async throws(CommandFailure) -> Value {
    guard creating || RootReading.isRoot(path) else { throw Self.absence(of: name) }
    do throws(BootRootError) {
      return try await PublishedRoot.with(path, secrets: secrets, work)
    } catch {
      throw error.failure
    }
  }

  static func absence(of name: String) -> CommandFailure {
    CommandFailure(
      status: .findings, message: "\(name) is not a PXE directory",
      help:
        "correct the directory (HOST:DIR for another host), or run `\(imagegen: .publish, "--all", "--to", name)` to create one"
    )
  }

  /// Refuses others' work before images are made, which takes minutes.
  private func served() throws(CommandFailure) -> PublishedRoot.Served {
    do throws(BootRootError) {
      let foreign: ForeignWork? = try BootRootError.host { () throws(HostError) in
        try OwnWork.objection(toPublishingIn: path)
      }
      if let foreign { throw .foreign(foreign) }
      return try PublishedRoot.Served(in: path)
    } catch {
      throw error.failure
    }
  }

  public nonisolated(nonsending) func look(_ scope: RootView.Scope) async throws(CommandFailure) -> RootView {
    guard [.reports, .list].contains(scope) else {
      var view = view(of: try served(), scope)
      view.unsignedMachines = Set(view.plan.machines.filter(hasUnsignedImage).map(\.identity))
      // Without `ip`, the cards stay unknown, and a network with a router is taken to have a relay.
      view.serverCards = try? ServerCard.all()
      return view
    }
    return try await with { root async throws(BootRootError) in
      let served: PublishedRoot.Served = try root.served()
      var view: RootView = view(of: served, scope)
      let others: Set<MACAddress> = Set(
        served.plan.machines.filter { !rights.covers($0.fleet) }.flatMap(\.cards).map(\.mac))
      view.sightings = root.root.sightings.filter { !others.contains($0.key) }
      if scope == .list { view.uncheckedDisks = findUncheckedDisks(in: served.plan) }
      var previous: BootPlan?
      for number in try root.root.numbers() where scope == .list {
        let plan = try root.plan(of: number)
        defer { previous = plan }
        let machines = plan?.machines.filter { rights.covers($0.fleet) } ?? []
        view.generations.append(
          RootView.Generation(
            name: BootTree.folder(of: number), isServing: number == served.generation,
            hasOtherFiles: previous.map { plan?.servesSame(as: $0) == false } ?? false,
            machines: machines.map { "\($0.identity) \($0.state.rawValue)" }))
      }
      return view
    }
  }

  private func view(of served: PublishedRoot.Served, _ scope: RootView.Scope) -> RootView {
    let plan: BootPlan = served.plan.keeping {
      rights.covers($0.fleet)
        && (scope != .orders || $0.order != nil && !rights.onlyPublishes || !$0.bootsByIPXE)
    }
    return RootView(
      plan: plan, exists: served.generation != nil, rights: rights, now: HostClock.secondsSince1970)
  }

  /// An image that cannot be read counts as signed, so that no unsigned one replaces it unasked.
  private func hasUnsignedImage(_ machine: BootMachine) -> Bool {
    guard let image = machine.unified.first,
      let header = try? HostReader(path + "/" + image.file.path).read(4096)
    else { return false }
    return !SignedChain.isSigned(header)
  }

  public nonisolated(nonsending) func read(_ file: StoredFile) async throws(CommandFailure) -> [UInt8] {
    // A key that only publishes may learn which ssh keys a unified image admits.
    if rights.onlyPublishes,
      try !view(of: served(), .orders).plan.machines.contains(where: { $0.overlay == file })
    {
      throw rights.refusal(to: "read files")
    }
    do throws(HostError) {
      return try HostFile.read(path + "/" + file.path, limit: min(file.size, 2 << 30))
    } catch {
      throw .environment(error)
    }
  }

  public nonisolated(nonsending) func publish(_ edition: Edition, files: [String: DigestedBytes])
    async throws(CommandFailure) -> RootOutcome
  {
    guard !edition.isTrial else {
      let former: PublishedRoot.Served = try served()
      do throws(BootRootError) {
        return try await rehearse(edition, over: former, as: 1, in: path).outcome
      } catch {
        throw error.failure
      }
    }
    return try await with(creating: true) { root async throws(BootRootError) in
      let (former, number): (PublishedRoot.Served, Int) = (try root.served(), try root.next())
      var (plan, tree, outcome): (BootPlan, BootFiles, RootOutcome) = try await rehearse(
        edition, over: former, as: number, in: root.root.path)
      guard !outcome.report.hasErrors else { return outcome }
      let needed: [StoredFile] = plan.files.filter(edition.files.contains)
      try root.root.store(needed.compactMap { file in files[file.path].map { (file.path, $0) } })
      for file in needed where try !root.root.has(file.path, size: file.size) {
        throw .changed(path: "\(path)/\(file.path)")
      }
      if !rights.isLimited || former.generation == nil {
        outcome.enabling = try writeUnits(for: plan, in: root)
      }
      // The switch comes last, so that a command which fails has armed nothing.
      outcome.warnings += try await root.publish(
        plan, tree, as: number, over: former, why: edition.orders.isEmpty ? "publish" : "publish, arm")
      outcome.record(number, over: former)
      return outcome
    }
  }

  func writeUnits(for plan: BootPlan, in root: borrowing PublishedRoot) throws(BootRootError) -> String? {
    let services: BootServices = BootServices(root: root.root.path, secrets: secrets.path, plan: plan)
    return try BootRootError.host { () throws(HostError) in try services.write() }
  }

  /// All of it but writing: applies the edition, and plays every boot of every machine.
  private nonisolated(nonsending) func rehearse(
    _ edition: Edition, over former: PublishedRoot.Served, as number: Int, in directory: String
  ) async throws(BootRootError) -> (plan: BootPlan, tree: BootFiles, outcome: RootOutcome) {
    var revised: RevisedPlan
    var outcome: RootOutcome = RootOutcome()
    do throws(CommandFailure) {
      revised = try RevisedPlan(edition, over: former.plan, root: name, rights: rights)
      outcome.warnings = try revised.checkSettings(of: edition)
    } catch {
      throw .refused(error)
    }
    var plan = try former.recoveringInstallationNonces(of: revised.plan, in: path)
    let expiryNotes = addMissingExpiries(to: &plan)
    let published = revised.published
    try requireProofs(of: edition, in: plan)
    let tree: BootFiles = BootTree.files(
      of: plan, number: number, root: directory, unchanged: former.unchanged(in: plan, except: published))
    let read: PublishedTree = RootReading.tree(
      of: plan, tree, number: number, root: directory, &outcome.registry)
    outcome.report = await ChainLint.report(on: read, jobs: jobs).errors
    guard !outcome.report.hasErrors else { return (plan, tree, outcome) }
    outcome.summary = published.count == 1 ? published[0].identity : "\(published.count) nodes"
    outcome.notes = revised.notes + (edition.isTrial ? [] : expiryNotes)
    outcome.warnings += findUncheckedDisks(in: plan, ignoring: edition.files.subtracting(former.plan.files))
    describeSiteChanges(from: former, to: plan, isTrial: edition.isTrial, in: &outcome)
    outcome.waiting = published.compactMap { plan.machine($0.node, in: $0.fleet) }
      .filter { !$0.history.isInstalled && $0.order == nil && !rights.onlyPublishes }.prefix(6).map(
        \.identity)
    return (plan, tree, outcome)
  }

  /// Refuses what was not proved to boot with the firmware of its profile.
  private func requireProofs(of edition: Edition, in plan: BootPlan) throws(BootRootError) {
    let missing: [(BootMachine, String)] = zip(edition.machines, edition.proofs).filter { machine, firmware in
      guard var planned = plan.machine(machine.node, in: machine.fleet), planned.state != .installed,
        !planned.history.isInstalled || edition.orders[machine.identity] == nil
      else { return false }
      // `prove --to` makes no unified images.
      planned.unified = []
      return BootProofs.find(BootSubject(planned, of: plan, firmware: firmware), in: path) == nil
    }
    guard !missing.isEmpty else { return }
    throw .unproved(
      missing.map { "\($0.identity) with \($1)" },
      command: OfferedCommand(.prove, missing.map(\.0.identity) + ["--to", shellWord(path)]).description)
  }
}

extension RootOutcome {
  mutating func record(_ number: Int, over former: PublishedRoot.Served) {
    generation = number
    guard former.hasEarlierFormat else { return }
    warnings.append(
      "the PXE directory has a new format now, which imagegen 0.5.0 and earlier cannot read\n"
        + "  help: upgrade imagegen on the boot server, and restart its service for reports: "
        + "`sudo systemctl restart imagegen-boot-reports`, or your own `imagegen boot reports --follow`; "
        + "it reads its log from the start, so no report is lost")
  }
}
