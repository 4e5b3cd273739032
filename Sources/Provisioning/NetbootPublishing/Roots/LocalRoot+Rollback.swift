internal import BootImages
internal import BootRoots
public import Diagnostics
internal import FleetModel
internal import Host
internal import NetbootEmission

extension LocalRoot {
  /// The beginning of a rollback's entry in the root's log.
  private static let rollbackReason: String = "rollback to "

  public nonisolated(nonsending) func rollBack(to generation: Int) async throws(CommandFailure) -> RootOutcome
  {
    if rights.isLimited { throw rights.refusal(to: "run `boot rollback`") }
    return try await with { root async throws(BootRootError) in
      try await rollBack(to: generation, from: root.served(), in: root)
    }
  }

  /// Serves the files of an earlier generation with the machines' present states.
  ///
  /// - Parameter generation: With `nil`, this is the last generation that had other files.
  nonisolated(nonsending) func rollBack(
    to generation: Int?, from served: PublishedRoot.Served, in root: borrowing PublishedRoot
  ) async throws(BootRootError) -> RootOutcome {
    let number = if let generation { generation } else { try previousGeneration(to: served, in: root) }
    guard let plan = try root.plan(of: number)?.restored(over: served.plan) else {
      let problem = try root.root.numbers().contains(number) ? "cannot read its" : "has no"
      throw .refused(
        CommandFailure(
          status: .findings, message: "\(name) \(problem) generation \(number)",
          help: "run `\(imagegen: .bootList, "--to", name)` to see its generations"))
    }
    var outcome = RootOutcome(
      notes: Self.describeChanges(from: served.plan, to: plan) + plan.notesForServers(after: served.plan))
    // An unreadable log must not block the rollback. `publish` reports it after the switch.
    if generation == nil, let reason = try? root.root.loggedReason(forGenerationAfter: number),
      reason.hasPrefix(Self.rollbackReason)
    {
      outcome.notes.append(
        "this undoes the previous rollback; to roll back further, choose a generation from `boot list`, and run "
          + "`\(imagegen: .bootRollback, "GENERATION", "--to", name)`")
    }
    if let warning = warningAboutRevokedLoaders(of: plan, in: root) { outcome.warnings.append(warning) }
    outcome.warnings += findUncheckedDisks(in: plan)
    outcome.summary =
      "published generation \(try root.next()): same content as \(number), current install states"
    if plan.unitSettings != served.plan.unitSettings {
      outcome.enabling = try writeUnits(for: plan, in: root)
    }
    try await write(plan, over: served, why: Self.rollbackReason + "\(number)", in: root, outcome: &outcome)
    describeSiteChanges(from: served, to: plan, in: &outcome)
    return outcome
  }

  /// Each report and each order makes a generation too, so this looks for other images or command lines.
  private func previousGeneration(to served: PublishedRoot.Served, in root: borrowing PublishedRoot)
    throws(BootRootError) -> Int
  {
    let earlier = try root.root.numbers().filter { $0 < served.generation ?? 0 }
    for number in earlier.reversed() {
      if let plan = try root.plan(of: number), !plan.servesSame(as: served.plan) { return number }
    }
    guard let last = earlier.last else { throw .nothingBefore }
    return last
  }

  /// Returns a warning if the shim of any generation revokes a plan's shim or GRUB. Firmware remembers a revocation.
  private func warningAboutRevokedLoaders(of plan: BootPlan, in root: borrowing PublishedRoot) -> String? {
    guard let renewal = plan.machines.offerToRenewLoaders(at: name) else { return nil }
    let help = "\n  help: run `\(renewal)` on a host with Debian's current shim and GRUB"
    do throws(BootRootError) {
      var shimFiles: Set<StoredFile> = []
      for number in try root.root.numbers() {
        if let file = try root.plan(of: number)?.loaders[GRUBTree.shim] { shimFiles.insert(file) }
      }
      let shims = try shimFiles.map(contents).map(SBATRecords.init)
      var files: [String: [UInt8]] = [:]
      for name in [GRUBTree.shim, GRUBTree.program] { files[name] = try plan.loaders[name].map(contents) }
      let revoked = LoaderPair(files).programs(revokedBy: shims)
      guard !revoked.isEmpty else { return nil }
      return
        "a shim that was published here revokes this generation's \(revoked.abridged()); with Secure Boot, "
        + "a machine that has started that shim no longer boots from the network" + help
    } catch {
      // The rollback may be the way out of a damaged generation, so it goes on.
      return "cannot tell whether this generation's shim and GRUB are revoked: \(error.failure.message)"
        + help
    }
  }

  private func contents(of file: StoredFile) throws(BootRootError) -> [UInt8] {
    try BootRootError.host { () throws(HostError) in
      try HostFile.read(path + "/" + file.path, limit: 16 << 20)
    }
  }

  private static func describeChanges(from served: BootPlan, to plan: BootPlan) -> [String] {
    var notes: [String] = []
    for machine in served.machines {
      let restored = plan.machine(machine.node, in: machine.fleet)
      if machine.order != nil, restored?.order == nil {
        notes.append(
          "\(machine.identity) is no longer armed: that generation has other disks or network cards for it, or lacks it"
        )
      }
      if restored == nil {
        notes.append(
          "\(machine.identity) is not in that generation under this name; its machine keeps its history")
      } else if restored?.bootsByIPXE == true, !machine.bootsByIPXE {
        notes.append("\(machine.identity) boots iPXE in that generation, which Secure Boot refuses")
      }
    }
    let reverted = served.machines.filter { machine in
      plan.machine(machine.node, in: machine.fleet).map { $0.overlay != machine.overlay } ?? false
    }
    if !reverted.isEmpty {
      notes.append(
        "the boot images of \(reverted.map(\.identity).abridged()) admit the ssh keys of that generation, even removed ones"
      )
    }
    return notes
  }
}
