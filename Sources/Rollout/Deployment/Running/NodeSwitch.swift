internal import Bundles
internal import Diagnostics
internal import FleetModel
internal import Host
internal import NodeConnections
internal import RolloutPlanning
internal import Synchronization

/// Takes one node to its next release.
///
/// The release is confirmed only after the node was ready and reached by a new connection. Whatever happens to the operator
/// before that, the node goes back by itself.
struct NodeSwitch: Sendable {
  let step: DeploymentStep
  let updater: any NodeUpdater
  let watch: UnitWatch
  let context: RunContext
  /// Tasks between the start of some units and that of the others.
  var interlude: [PlannedTask] = []

  var node: DeploymentNode { step.node }
  var shell: NodeShell { context.shell }
  /// Seconds for which the services that restart must stay ready.
  private var steadiness: Int { node.steadySeconds(of: step.affectedServices) }
  /// Seconds in which the node has to be confirmed. A long steadiness does not shorten the time to become ready.
  var window: Int {
    let tasks = interlude.reduce(0) { $0 + $1.task.declared.timeout.milliseconds / 1000 }
    let starts = context.choices.confirmation(of: node) * (interlude.isEmpty ? 1 : 2)
    return min(starts + tasks + max(0, steadiness - Self.margin), 86_400)
  }
  /// Seconds in which a node that nobody confirms is back. For a whole system, the last way back is a reboot.
  var wayBack: Int {
    window + 60 + node.stopSeconds
      + (node.system.isWholeSystem ? Self.bootLimit : 0)
  }

  /// Seconds that are kept for each of the last things before the countdown ends: the steadiness, and the confirmation.
  private static let margin = 5

  /// Brings the release. A copy that was cut off goes on where it was.
  func stage() async throws(ConnectionFailure) -> Report {
    if step.action == .install { context.tell(node, "gets release \(node.release?.version ?? "")") }
    let packages = step.effect?.packages ?? []
    if !packages.isEmpty { context.tell(node, "installs \(packages.joined(separator: ", "))") }
    let outcome = try await context.talk.waiting(node.name, for: packages.isEmpty ? "its release" : "apt") {
      () throws(ConnectionFailure) in
      for _ in 0..<2 where !HostInterruption.isWanted {
        if let outcome = try? await updater.stage(), !outcome.isBusy { return outcome }
      }
      guard !HostInterruption.isWanted else { throw .interrupted }
      return try await updater.stage()
    }
    for warning in outcome.warnings { context.tell(node, warning) }
    let report = context.refusal(outcome, node, "cannot take the release")
    return report.hasErrors || step.action != .install ? report : try await validate()
  }

  /// Has each service's own program judge the staged release.
  private func validate() async throws(ConnectionFailure) -> Report {
    for service in node.services {
      guard let check = service.validation else { continue }
      let result = try await context.talk.waiting(node.name, for: "the validation of \(service.name)") {
        () throws(ConnectionFailure) in
        try await check.run([], .init(release: step.target), on: node.host, shell)
      }
      guard result.status != 0 else { continue }
      context.quote(result.output + [10] + result.errors, of: node)
      // The command may need a file that the daemon's first start makes, and nothing can be interrupted yet.
      let isWaivable: Bool = !step.runs(service)
      if isWaivable, context.choices.skipped.contains(DeploymentChoices.validation) {
        context.tell(
          node, "continues without the validation of \(service.name), which does not run there yet")
        continue
      }
      let waiver: String =
        "; if the command needs what the first start of \(service.name) makes, run "
        + "`\(context.next.again) --skip \(StackRules.invalid.code)`"
      let limit: String =
        context.choices.skipped.contains(DeploymentChoices.validation)
        ? "; --skip does not waive this for a service that runs" : ""
      let said = (result.errors + [10] + result.output).split(separator: 10).prefix(3).map {
        String(decoding: $0, as: UTF8.self)
      }
      return node.finding(
        StackRules.invalid,
        "cannot take the release: \(service.name) refuses it: "
          + RolloutTalk.printable(
            said.isEmpty ? "exit status \(result.status)" : said.joined(separator: "; ")),
        help: "correct the profile, then run `\(context.next.again)`" + (isWaivable ? waiver : limit))
    }
    return Report()
  }

  /// The first part of an upgrade, which interrupts nothing. `run` restarts what has to.
  func upgrade() async throws(ConnectionFailure) -> Report {
    let held = try await context.hold(node)
    guard !held.hasErrors else { return held }
    context.tell(node, "upgrades its packages")
    let (outcome, result) = try await context.talk.waiting(node.name, for: "apt") {
      () throws(ConnectionFailure) in
      try await shell.upgrade(run: context.name.text, on: node.host)
    }
    var report: Report = result.map { context.upgrades.add($0, of: node, context) } ?? Report()
    report.merge(
      context.refusal(outcome, node, result == nil ? "cannot upgrade" : "cannot finish its upgrade"))
    return report
  }

  func run() async throws(ConnectionFailure) -> Report {
    guard step.switches else { return try await context.hold(node) }
    await shell.prepareToReconnect(node.host, within: window)
    let clock = Stopwatch()
    let boot = step.isTrialBoot ? try await shell.ask(node.host).bootID : nil
    let refusal: Report = try await begin()
    guard !refusal.hasErrors else { return refusal }
    return await context.talk.waiting(node.name, for: "the switch") {
      var waited = 0
      if let boot {
        let report = await trialBoot(after: boot)
        guard !report.hasErrors else { return report }
      } else {
        guard let (state, seconds) = await end() else { return lost }
        if let outcome = state.outcome, !outcome.isSwitched {
          return await failure(SwitchProblem(outcome, failedSwitch: state))
        }
        // The unit of the switch has not outlived a reboot, or emergency mode.
        if state.outcome == nil, step.changesSystem {
          return await failure(SwitchProblem("its switch was cut off"))
        }
        waited = seconds
      }
      if !interlude.isEmpty, let problem = await play(interlude) { return await failure(problem) }
      if let problem = await (step.isFirst ? keepFirst(waited) : keep(waited)) {
        return await failure(problem)
      }
      context.tell(node, "all services ready after \(clock.seconds) s")
      return Report()
    }
  }

  /// Renews the lease, adds to the history and begins the switch.
  private func begin() async throws(ConnectionFailure) -> Report {
    let commands: [NodeCommand] =
      [context.holding(node)] + context.recording(.inProgress) + [
        try await updater.beginning(confirmWithin: window)
      ]
    let isHeld: Mutex<Bool> = Mutex(false)
    let ending: NodeCommand.Ending
    do throws(ConnectionFailure) {
      ending = try await shell.run(commands, on: node.host) { outcome in
        guard outcome.isDone, !isHeld.withLock({ exchange(&$0, with: true) }) else { return }
        context.tell(node, step.announcement)
      }
    } catch {
      // A switch that takes the network away may cut off the answer to its own start.
      guard isHeld.withLock({ $0 }) else { throw error }
      return Report()
    }
    for failure in ending.tolerated { context.tell(node, unrecorded: failure.message) }
    return ending.index == 0
      ? context.refusal(ofLease: ending.outcome, node)
      : context.refusal(ending.outcome, node, "cannot start the update")
  }

  /// Runs the tasks once their units are ready, which may take other nodes, and then starts the rest.
  func play(_ interlude: [PlannedTask]) async -> SwitchProblem? {
    let units: [String] = interlude.first?.units ?? []
    let later: [PlannedTask] = Array(interlude.drop { $0.units == units })
    let isReady = await Deadline(seconds: context.choices.confirmation(of: node)).poll(isEager: true) {
      () -> Bool? in
      let status = try? await shell.ask(node.host, node.shortQuestion).status
      return status?.broken.contains(where: units.contains) == false ? true : nil
    }
    guard isReady != nil else { return SwitchProblem("\(units.abridged()) did not become ready") }
    for planned in interlude.dropLast(later.count) {
      let release: String? = planned.usesStagedRelease ? step.target : nil
      if let error = await context.run(planned, release: release).errors.diagnostics.first {
        if planned.restore != nil { context.talk.tell(error.message) }
        return SwitchProblem("task \(planned.task.name) has failed")
      }
    }
    let next: [String] = (later.first?.units ?? []).flatMap { ["--only", $0] }
    guard (try? await shell.run(.begin(installer: ["recover"] + next), on: node.host))?.isDone == true,
      let (state, _) = await end()
    else {
      return SwitchProblem("its other services could not be started")
    }
    guard let outcome = state.outcome, !outcome.isSwitched else {
      return later.isEmpty ? nil : await play(later)
    }
    return SwitchProblem(outcome, failedSwitch: state)
  }

  /// Waits for the end of the switch, and tells how many seconds of it went by waiting for services to start. `nil` if the node
  /// stays silent, or never ends.
  private func end() async -> (SwitchState, waited: Int)? {
    // A switch that fails activates the previous release as well.
    let limit = Deadline(seconds: 2 * node.activationSeconds)
    // The countdown starts only when the installer has stopped the services, and waited for them.
    let silence = node.stopSeconds + window + wayBack
    var waiting: Stopwatch?
    while limit.seconds > 0 {
      guard let state = await Deadline(seconds: silence).poll({ try? await shell.switchState(on: node.host) })
      else { break }
      guard state.isRunning else { return (state, waiting?.seconds ?? 0) }
      if state.failedAt != nil {
        context.talk.update(node.name, reason: RolloutTalk.rollbackReason)
      } else if let reason = state.reason {
        waiting = state.isStopping ? nil : waiting ?? Stopwatch()
        show(reason)
      }
    }
    return nil
  }

  private func show(_ reason: WaitReason) {
    context.talk.update(node.name, reason: "\(reason.unit): \(reason.text)")
  }

  /// Waits for the profile's services, then for the other units.
  ///
  /// - Parameters:
  ///   - waited: Seconds that the switch has used of the time that the operator has granted.
  ///   - steady: In place of the profile's.
  func health(seconds: Int, waited: Int = 0, steady: Int? = nil)
    async throws(ConnectionFailure) -> NodeShell.Outcome
  {
    let left = context.choices.confirmWithin.map { max($0 - waited, Self.margin) } ?? seconds
    context.talk.update(node.name, reason: "its services to stay ready", isNews: false)
    let steady = steady ?? steadiness
    let deadline = Deadline(seconds: seconds + max(steady, Self.margin))
    let services = try await updater.health(
      HealthWait(
        seconds: max(1, min(seconds, left)), steady: steady,
        listener: show))
    guard services.isDone else { return services }
    return try await watch.wait(until: deadline, steadiness: Self.margin)
  }

  /// Health, then the confirmation; what went wrong.
  private func keep(_ waited: Int) async -> SwitchProblem? {
    let deadline = Deadline(seconds: window)
    // The node's countdown must leave time for the steadiness and the confirmation.
    let unready = await problem(until: deadline) { () throws(ConnectionFailure) in
      try await health(seconds: deadline.seconds - max(steadiness, Self.margin) - Self.margin, waited: waited)
    }
    if let unready { return unready }
    if let problem = await confirm(until: deadline) { return problem }
    // A release with the old secrets has the same name as with the new ones.
    guard !step.secrets.isEmpty else { return nil }
    guard
      let answer = await Deadline(seconds: window).poll({ try? await shell.ask(node.host, node.question) })
    else {
      return SwitchProblem("it does not say whether its secrets were replaced")
    }
    return step.secrets.first { answer.secrets[$0] == step.answer?.secrets[$0] }.map {
      SwitchProblem("\($0) was not replaced")
    }
  }

  /// A first release stays even if it is not ready: it may be waiting for other nodes, and there is nothing to return to.
  private func keepFirst(_ waited: Int) async -> SwitchProblem? {
    let deadline = Deadline(seconds: window)
    if let problem = await confirm(until: deadline) { return problem }
    if step.answer?.isRemoved == true {
      let refusal = await problem(until: deadline) { () throws(ConnectionFailure) in
        try await shell.readmit(starting: node.clusterUnits + node.services.flatMap(\.units), on: node.host)
      }
      if let refusal { return refusal }
    }
    return await problem(until: deadline) { () throws(ConnectionFailure) in
      try await health(seconds: window, waited: waited)
    }
  }

  /// Only after a new login: the open connection outlives a stopped sshd, a closed firewall and a removed key.
  private func confirm(until deadline: Deadline) async -> SwitchProblem? {
    context.talk.update(node.name, reason: "a new connection", isNews: false)
    let lockout = await problem(until: deadline) { () throws(ConnectionFailure) in
      try await shell.reconnect(node.host)
      return NodeShell.Outcome()
    }
    if let lockout { return lockout }
    return await problem(until: deadline) { () throws(ConnectionFailure) in
      let ending: NodeCommand.Ending = try await shell.run(
        [updater.confirmation] + context.recording(.done), on: node.host)
      for failure in ending.tolerated { context.tell(node, unrecorded: failure.message) }
      return ending.outcome
    }
  }

  /// Repeats a command while the node cannot be reached or is busy; `nil` once it is done.
  private func problem(
    until deadline: Deadline, _ command: () async throws(ConnectionFailure) -> NodeShell.Outcome
  ) async -> SwitchProblem? {
    var obstacle = ""
    let outcome = await deadline.poll { () -> NodeShell.Outcome? in
      do throws(ConnectionFailure) {
        let outcome = try await command()
        if !outcome.isBusy { return outcome }
        obstacle = "is busy"
      } catch {
        obstacle = error.message
      }
      return nil
    }
    guard let outcome else {
      return SwitchProblem("it could not be reached within \(window) s, as it \(obstacle)")
    }
    guard !outcome.isDone else { return nil }
    return outcome.hasOtherRelease
      ? SwitchProblem("it was not ready and reached within \(window) s") : SwitchProblem(outcome)
  }
}
