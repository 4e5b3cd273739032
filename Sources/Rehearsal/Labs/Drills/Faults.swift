internal import Diagnostics
internal import FleetModel
internal import Host
internal import NodeUnits
internal import RolloutPlanning

/// The drills that break something. Each begins with a fleet that is ready, and says what it has seen.
extension DrilledFleet {
  /// Kills each service on one of its nodes.
  func crash() async throws(DrillEnd) -> String {
    var times: [String] = []
    for placement in placements where placement.service.start.kind.value != .oneshot {
      let node: Name = placement.nodes[0].name.value
      guard let service = placement.nodes[0].service(placement.name) else { continue }
      let units: [String] = service.startedUnits
      let before: [String] = await property("InvocationID", of: units, on: node)
      await console(of: node, ["systemctl", "kill", "--signal", "KILL", "--"] + units)
      let limit: TimeSpan = TimeSpan(
        milliseconds: service.start.restartDelay.value.milliseconds + service.start.timeout.value.milliseconds
      )
      let time: Int = try await wait(limit, "after it was killed") { () async throws(DrillEnd) in
        if await property("SubState", of: units, on: node).contains("failed") {
          let remedy: String =
            service.isGenerated
            ? "`start: {restart: on-failure}`" : "`unit: {Service: {Restart: on-failure}}`"
          throw .failed(
            "systemd does not start \(placement.name) on \(node) again; give the service \(remedy)")
        }
        let isOld: Bool = await property("InvocationID", of: units, on: node).contains(where: before.contains)
        return isOld ? "\(placement.name) on \(node) has not restarted" : await flaw(of: node)
      }
      times.append("\(placement.name) \(secondsText(milliseconds: time))")
    }
    guard !times.isEmpty else { throw .skipped("no service keeps running") }
    return "ready again: " + times.joined(separator: ", ")
  }

  /// Cuts the power of each node in turn. Returns the longest time from power on to ready.
  func cutPower() async throws(DrillEnd) -> Int {
    var longest: Int = 0
    for name in names {
      try change { lab throws(CommandFailure) in try lab.powerOff([name]) }
      try await waitUntilReady(without: name, "after \(name) lost its power")
      longest = max(longest, try await start([name], "after \(name) got its power back"))
    }
    return longest
  }

  /// Cuts the power of the first node of a rollout when it has just switched. Returns whether it got that far.
  func cutPowerInSwitch(to variation: Variation?) async throws(DrillEnd) -> Bool {
    guard let victim = placements.first(where: \.isOwnDaemon)?.nodes[0].name.value,
      let process = lab.process(of: victim)
    else { return false }
    let link: String = "/proc/\(process)/root/etc/imagegen/current"
    let before: String? = try? HostFile.target(of: link)
    let watch: Task<Result<Bool, CommandFailure>, Never> = Task {
      while (try? HostFile.target(of: link)) == before {
        guard !Task.isCancelled else { return .success(false) }
        try? await Task.sleep(for: .milliseconds(5))
      }
      return Result { () throws(CommandFailure) in
        try lab.powerOff([victim])
        try lab.powerOn([victim])
        return true
      }
    }
    // It may go on, or stop: the node decides.
    let failure: String? = await deploy(variation, first: victim)
    watch.cancel()
    switch await watch.value {
    case .failure(let error): throw .broken(error)
    case .success(false):
      if let failure { throw .failed(failure) }
      return false
    case .success(true): break
    }
    let occasion: String = "after \(victim) lost its power in a switch"
    try await waitUntilReady(occasion)
    guard await console(of: victim, ["imagegen-install", "attest"])?.status == 0 else {
      throw .failed("the files of \(victim) are not those of one release, \(occasion)")
    }
    if failure != nil, let again = await deploy(variation) { throw .failed("\(again), \(occasion)") }
    return true
  }

  /// Cuts the cable of one voter of each group, or of one node.
  func cutCable() async throws(DrillEnd) -> String {
    var seen: [String] = []
    for group in groups where group.survivesLoss {
      let (victim, other): (Name, Name) = (group.voters[0].value, group.voters[1].value)
      let service: Service? = nodes.first { $0.name.value == other }?.service(group.service.value)
      let tasks: [String] = (service?.tasks ?? []).filter { $0.trigger == .drill }.map {
        "\(group.service.value).\($0.name)"
      }
      try await withoutCable(victim) { () async throws(DrillEnd) in
        for task in tasks {
          try await wait(nil, "after the cable of \(victim) was cut") {
            await imagegen(["run", "\(fleet.name.value)/\(other)", task])?.message
          }
        }
      }
      seen.append(
        tasks.isEmpty
          ? "\(group.name.value) is ready without \(victim), and has no drill task"
          : "\(tasks.joined(separator: ", ")) works without \(victim)")
    }
    guard seen.isEmpty else { return seen.joined(separator: "; ") }
    guard names.count > 1 else { throw .skipped("the fleet has one node") }
    try await withoutCable(names[0]) {}
    return "the others are ready without \(names[0])"
  }

  private func withoutCable(_ victim: Name, _ work: () async throws(DrillEnd) -> Void) async throws(DrillEnd)
  {
    try change { lab throws(CommandFailure) in try lab.cut([victim]) }
    // Its peers notice nothing at first.
    try? await Task.sleep(for: .seconds(3))
    try await waitUntilReady(without: victim, "after the cable of \(victim) was cut")
    try await work()
    try change { lab throws(CommandFailure) in try lab.mend([victim]) }
    try await waitUntilReady("after the cable of \(victim) was reconnected")
  }

  /// Turns all nodes off, and on in reverse order. Returns the time until all are ready.
  func startCold() async throws(DrillEnd) -> Int {
    try change { lab throws(CommandFailure) in try lab.powerOff(names) }
    return try await start(names.reversed(), "after a cold start")
  }

  private func start(_ hosts: [Name], _ occasion: String) async throws(DrillEnd) -> Int {
    let start: Int = HostClock.milliseconds
    for host in hosts { try change { lab throws(CommandFailure) in try lab.powerOn([host]) } }
    try await waitUntilReady(occasion)
    return HostClock.milliseconds - start
  }

  /// Deploys, for each service, a release in which its program fails.
  func deployBadReleases() async throws(DrillEnd) -> String {
    var (seen, stopped): ([String], [String]) = ([], [])
    for placement in placements where placement.isOwnDaemon {
      let (before, runs): ([Name: String], [Name: [String]]) = (await releases(), await runs(of: placement))
      guard let refusal = await failure(ofDeploying: .broken(placement.name)) else {
        throw .failed("deploy has accepted a release in which \(placement.name) fails")
      }
      try await waitUntilReady("after a bad release of \(placement.name)")
      let touched: [Name] = await self.runs(of: placement).filter { runs[$0] != $1 }.keys.sorted()
      if touched.isEmpty, refusal.code == StackRules.failedTwin.code.description, await releases() == before {
        stopped.append("\(placement.name)")
        continue
      }
      guard let first = touched.first else {
        throw .failed("the bad release has reached no node: \(refusal.message)")
      }
      guard touched.count == 1 else {
        throw .failed("a bad release of \(placement.name) has reached \(touched.count) nodes")
      }
      guard await releases() == before else {
        throw .failed("\(first) has kept a bad release of \(placement.name)")
      }
      seen.append("\(placement.name) on \(first)")
    }
    let parts: [String] = [
      ("rolled back on the first node", seen), ("stopped by its trial instance", stopped),
    ]
    .filter { !$1.isEmpty }.map { "\($0): \($1.joined(separator: ", "))" }
    guard !parts.isEmpty else { throw .skipped("no service has a program that imagegen starts") }
    return parts.joined(separator: "; ")
  }

  /// What tells each start of a service from the next.
  private func runs(of placement: Placement) async -> [Name: [String]] {
    var all: [Name: [String]] = [:]
    for node in placement.nodes {
      let units: [String] = node.service(placement.name)?.startedUnits ?? []
      all[node.name.value] = await property("InvocationID", of: units, on: node.name.value)
    }
    return all
  }
}
