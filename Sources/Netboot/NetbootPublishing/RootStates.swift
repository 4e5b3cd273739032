internal import BootRoots
public import Diagnostics
internal import FleetModel
internal import Host
internal import NetbootEmission
public import SecretStore

/// A boot server's root without the profiles: which machine may be wiped, which boots from its disk, and which
/// generation serves.
public struct RootStates: Sendable {
  private let path: String
  private let secrets: SecretStores

  /// Names a root.
  public init(_ path: String, secrets: SecretStores) {
    self.path = path
    self.secrets = secrets
  }

  /// Does something with the root while no other run writes to it.
  private nonisolated(nonsending) func with<Value>(
    _ work: nonisolated(nonsending) (borrowing PublishedRoot) async throws(BootRootError) -> Value
  ) async throws(CommandFailure) -> Value {
    do throws(BootRootError) {
      return try await PublishedRoot.with(path, secrets: secrets, work)
    } catch {
      throw error.failure
    }
  }

  /// Lets machines boot from their disks, or boot the image without touching a disk.
  ///
  /// - Parameter nodes: `NODE` or `FLEET/NODE`; `nil` for every machine of the root.
  /// - Returns: The new generation, and how many machines it is about.
  public nonisolated(nonsending) func set(
    isInstalled: Bool, of nodes: [String]?
  ) async throws(CommandFailure) -> (generation: Int, machines: Int) {
    try await with { root async throws(BootRootError) in
      let served = try root.served()
      var plan = served.plan
      var machines = plan.machines
      if let nodes { machines = try Self.machines(nodes, in: plan) }
      // Disarming a fleet must not send its installed machines back to the boot image.
      let named = Set(nodes ?? [])
      machines.removeAll { machine in
        guard !isInstalled, case .installed = machine.state else { return false }
        return named.isDisjoint(with: ["\(machine.node)", machine.identity])
      }
      for machine in machines {
        plan.set(
          isInstalled ? .installed(nonce: machine.state.nonce) : .discover, of: machine.node,
          in: machine.fleet)
      }
      let generation = try await root.publish(plan, over: served, why: isInstalled ? "installed" : "disarm")
      return (generation, machines.count)
    }
  }

  /// Removes machines: DHCP no longer knows them, and their addresses are free. Returns the new generation.
  public nonisolated(nonsending) func retire(_ nodes: [String]) async throws(CommandFailure) -> Int {
    try await with { root async throws(BootRootError) in
      let served = try root.served()
      var plan = served.plan
      let names = Set(try Self.machines(nodes, in: plan).map(\.identity))
      _ = plan.retire { names.contains($0.identity) }
      return try await root.publish(plan, over: served, why: "retire")
    }
  }

  /// The machines that are published or were seen.
  public nonisolated(nonsending) func machines() async throws(CommandFailure) -> [ListedMachine] {
    try await with { root async throws(BootRootError) in
      ListedMachine.all(in: try root.served().plan, root.root.sightings, now: HostClock.secondsSince1970)
    }
  }

  /// A word names a fleet unless a node has that name.
  private static func machines(_ words: [String], in plan: BootPlan) throws(BootRootError) -> [BootMachine] {
    var machines: [BootMachine] = []
    for word in words {
      let fleet = plan.machines.filter { "\($0.fleet)" == word }
      let isNode = fleet.isEmpty || plan.machines.contains { "\($0.node)" == word }
      machines += isNode ? [try machine(word, in: plan)] : fleet
    }
    return machines
  }

  private static func machine(_ word: String, in plan: BootPlan) throws(BootRootError) -> BootMachine {
    let parts = word.split(separator: "/").map(String.init)
    let found = plan.machines.filter { machine in
      "\(machine.node)" == parts.last && (parts.count < 2 || "\(machine.fleet)" == parts[0])
    }
    guard found.count == 1, let machine = found.first else {
      throw .unknownMachine(word, count: found.count)
    }
    return machine
  }

  /// Nodes that reported the end of their installation, by the very nonce that they are armed with, boot from their
  /// disks from now on. Anything else in the log is left alone: anybody may write into it by asking the server. What disks
  /// say of former installations counts when their machines are armed the next time.
  public nonisolated(nonsending) func take(
    reports log: String
  ) async throws(CommandFailure) -> (nodes: [String], generation: Int)? {
    try await take(text: RequestLog.read(log))
  }

  /// Takes the reports of a log and of what is added to it, across rotations, until the process is ended.
  ///
  /// - Parameters:
  ///   - installed: Gets the nodes that boot from their disks now, and the generation.
  ///   - failed: Gets what went wrong; the same lines are tried again.
  public nonisolated(nonsending) func follow(
    reports log: String, installed: ([String], Int) -> Void, failed: (CommandFailure) -> Void
  ) async throws(CommandFailure) -> Never {
    var tail = try LogTail(log)
    // A later question for a passphrase would keep an installed machine armed until an operator answers it.
    for fleet in Set((try? ServedRoot(path).plan.machines.map(\.fleet)) ?? []).sorted() {
      try? secrets.folder(of: fleet).unlock()
    }
    var pending = ""
    while true {
      do throws(CommandFailure) {
        pending += try tail.reports()
        if !pending.isEmpty, let (nodes, generation) = try await take(text: pending) {
          installed(nodes, generation)
        }
        pending = ""
      } catch {
        failed(error)
        HostMachine.pause(milliseconds: 10_000)
      }
      HostMachine.pause(milliseconds: 1000)
    }
  }

  private nonisolated(nonsending) func take(text: String) async throws(CommandFailure) -> (
    nodes: [String], generation: Int
  )? {
    try await with { root async throws(BootRootError) in
      var sightings = root.root.sightings
      Sighting.update(&sightings, from: text, now: HostClock.secondsSince1970)
      try root.root.keep(sightings)
      let served = try root.served()
      var plan = served.plan
      let done = plan.take(reports: InstallReport.all(in: text))
      let isNew = plan.take(disks: DiskReport.all(in: text))
      guard isNew || !done.isEmpty else { return nil }
      return (done, try await root.publish(plan, over: served, why: "reports"))
    }
  }

  /// Serves the images and command lines of the last generation that had others; states stay as they are now, because
  /// going back to an armed one would wipe a node that was installed since.
  public nonisolated(nonsending) func rollBack() async throws(CommandFailure) -> (
    generation: Int, former: Int
  ) {
    try await with { root async throws(BootRootError) in
      let now = try root.served()
      let serving = try root.root.serving() ?? 0
      let earlier = try root.root.numbers().filter { $0 < serving }
      // Each report and each order makes a generation too.
      var chosen = earlier.last
      for number in earlier.reversed() where try root.plan(of: number)?.servesSame(as: now.plan) == false {
        chosen = number
        break
      }
      guard let former = chosen, var plan = try root.plan(of: former) else { throw .nothingBefore }
      plan.takeStates(of: now.plan)
      return (try await root.publish(plan, over: now, why: "rollback to \(former)"), former)
    }
  }

  /// A generation that the root has.
  public struct Generation: Sendable {
    /// As its directory is called.
    public let name: String
    public let isServing: Bool
    /// `FLEET/NODE` with the word for its state.
    public let machines: [(name: String, state: String)]
  }

  /// All generations, in order.
  public nonisolated(nonsending) func generations() async throws(CommandFailure) -> [Generation] {
    try await with { root async throws(BootRootError) in
      let serving = try root.root.serving()
      var generations: [Generation] = []
      for number in try root.root.numbers() {
        let machines = try root.plan(of: number)?.machines ?? []
        generations.append(
          Generation(
            name: BootTree.folder(of: number), isServing: number == serving,
            machines: machines.map { ("\($0.fleet)/\($0.node)", $0.state.word) }))
      }
      return generations
    }
  }

  /// Removes what no generation of the last ten, or of the last day, needs. Generations with files that imagegen did not
  /// write stay.
  public nonisolated(nonsending) func collect() async throws(CommandFailure) -> (
    generations: Int, files: Int, foreign: [String]
  ) {
    try await with { root async throws(BootRootError) in
      var needs: [Int: [String]] = [:]
      for number in try root.root.numbers() {
        needs[number] = try root.plan(of: number)?.files.map(\.path)
      }
      let collected = try root.root.collect(
        keep: 10, hours: 24, now: HostClock.secondsSince1970, retired: try root.root.retired(),
        needs: { needs[$0] })
      return (collected.generations.count, collected.files, collected.foreign)
    }
  }
}
