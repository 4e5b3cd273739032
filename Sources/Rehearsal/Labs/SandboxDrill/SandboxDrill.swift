public import Diagnostics
public import FleetModel
internal import Host
internal import SandboxAdvice

/// `lab drill sandbox`: finds the exceptions that failing services need.
///
/// It runs programs unconfined and discards their data, so it works in a copy of the lab. There it installs the profiles'
/// release without the health checks that would roll it back.
public struct SandboxDrill {
  private let lab: Lab
  private let fleet: Fleet
  /// The nodes that have a host.
  private let nodes: [Node]
  private let profiles: String

  /// - Parameter profiles: The directory of the profiles, as `--profiles` takes it.
  public init(in lab: Lab, fleet: Fleet, nodes: [Node], profiles: String) {
    let hosts = lab.hosts
    self.lab = lab
    self.fleet = fleet
    self.nodes = nodes.filter { hosts.contains($0.name.value) }
    self.profiles = profiles
  }

  /// Runs the drill, which fails if a service does not start as its profile describes it.
  public nonisolated(nonsending) func run(log: @escaping (String) -> Void) async throws(CommandFailure)
    -> DrillResult
  {
    let services = sandboxesInStartOrder
    guard !services.isEmpty else {
      return DrillResult(drill: .sandbox, verdict: .skipped, detail: "no service has a sandbox of imagegen's")
    }
    log("installing the profiles' release in a copy of the lab")
    let copy = try lab.startCopy()
    try await installRelease(in: copy)
    var verdicts: [SandboxVerdict] = []
    for sandboxes in services {
      verdicts.append(try await examine(sandboxes, in: copy, after: verdicts, log: log))
    }
    // A service may need a later one without saying so, as a proxy needs its backend.
    let lastCure = verdicts.lastIndex(where: \.isCurable) ?? 0
    for index in 0..<lastCure where !verdicts[index].isHealthy && !verdicts[index].isCurable {
      verdicts[index] = try await examine(services[index], in: copy, after: verdicts, log: log)
    }
    try lab.stopCopy()
    return Self.result(of: verdicts)
  }

  /// For each service with a generated sandbox, its instances on the nodes. A service comes after those that it names.
  private var sandboxesInStartOrder: [[ServiceSandbox]] {
    let sandboxes = nodes.flatMap { node in
      node.services.filter { $0.container == nil }.compactMap { ServiceSandbox(service: $0, on: node) }
    }
    let byName = Dictionary(grouping: sandboxes, by: \.service.name.value)
    var visited: Set<Name> = []
    func startOrder(endingWith name: Name) -> [[ServiceSandbox]] {
      guard visited.insert(name).inserted else { return [] }
      let earlier = nodes.compactMap { $0.service(name) }.flatMap { service in
        service.dependencies.map(\.service.value) + service.references.keys.sorted()
      }
      return earlier.flatMap(startOrder) + [byName[name]].compactMap(\.self)
    }
    return byName.keys.sorted().flatMap(startOrder)
  }

  /// Gives the copied hosts the profiles' release, and boots them into it.
  private nonisolated(nonsending) func installRelease(in copy: Lab) async throws(CommandFailure) {
    let copiedFleet = DrilledFleet(
      lab: copy, fleet: fleet, nodes: nodes,
      program: copy.visit([try OwnProgram.path(), "--profiles", profiles]))
    let names = copiedFleet.names
    let deploy =
      ["deploy"] + names.map { "\(fleet.name.value)/\($0)" } + ["--yes", "--start-empty"]
      + copiedFleet.groups.flatMap { ["--interrupt", $0.name.value.description] }
    try copy.powerOn(names)
    // Only a rollout runs the tasks that a start may depend on, such as one that creates a database.
    let hasTasks = nodes.flatMap(\.services).flatMap(\.tasks).contains {
      $0.trigger == .beforeRollout || $0.trigger == .afterRollout
    }
    if hasTasks, await copiedFleet.imagegen(deploy) == nil { return }
    if let failure = await copiedFleet.imagegen(deploy + ["--no-start"]) {
      throw CommandFailure(
        status: .findings, message: "the profiles' release cannot be installed: \(failure.message)",
        help: "run `\(imagegen: .deploy, fleet.name.value)` to see why")
    }
    // A boot creates accounts only after an update of /usr.
    for name in names { await copiedFleet.console(of: name, ["systemd-sysusers"]) }
    try copy.powerOff(names)
    try copy.powerOn(names)
  }

  /// Searches for the exceptions of one service, unless it requires one that does not start.
  private nonisolated(nonsending) func examine(
    _ sandboxes: [ServiceSandbox], in copy: Lab, after verdicts: [SandboxVerdict],
    log: @escaping (String) -> Void
  ) async throws(CommandFailure) -> SandboxVerdict {
    let service = sandboxes[0].service
    let requirements = sandboxes.flatMap { $0.node.requirements(of: service.name.value) }
    if let failed = verdicts.first(where: { requirements.contains($0.name) && !$0.isHealthy && !$0.isCurable }
    ) {
      return SandboxVerdict(service: service, finding: .blocked(by: failed.name), startCount: 0)
    }
    let search = ExceptionSearch(
      for: sandboxes[0], trials: ServiceTrials(lab: copy, sandboxes: sandboxes), log: log)
    let finding = try await search.run()
    return SandboxVerdict(service: service, finding: finding, startCount: search.startCount)
  }

  private static func result(of verdicts: [SandboxVerdict]) -> DrillResult {
    let failing = verdicts.filter { !$0.isHealthy }.map(\.name.description)
    let summary =
      failing.isEmpty
      ? "every service starts in its sandbox" : "not starting as described: \(failing.abridged())"
    return DrillResult(
      drill: .sandbox, verdict: failing.isEmpty ? .passed : .failed,
      detail: summary + "; only the start was tested, and a program may need more later", services: verdicts)
  }
}
