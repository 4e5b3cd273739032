internal import BringUp
public import Diagnostics
public import FleetModel
internal import Host
internal import NodeConnections
internal import Pipeline
public import Profiles
public import SecretStore

/// A fleet whose nodes can be asked and changed.
public struct FleetDeployment: Sendable {
  /// The fleet.
  @Indirect public private(set) var fleet: Fleet
  /// All nodes, in order of name.
  public let nodes: [DeploymentNode]
  /// The commands that its messages offer.
  public let next: NextCommands
  public let flaws: ProfileFlaws
  let starting: [StartingNode]
  let secrets: SecretFolder
  @Indirect private(set) var shell: NodeShell
  let flake: FleetFlake
  /// Where rollouts are remembered: not in `out/FLEET`, which every build replaces.
  let records: String
  let runName: RunName
  /// The directory of fleet.yaml.
  let profiles: String

  var removals: RemovalRecord { RemovalRecord(directory: records, sequence: fleet.release.sequence.value) }

  /// In order of name.
  var groups: [QuorumGroup] { fleet.groups.values.sorted { $0.name.value < $1.name.value } }

  /// Loads the nodes, does the work, and ends all connections. If the profiles have errors, these are the result,
  /// unless they were salvaged.
  ///
  /// - Parameters:
  ///   - out: Where `build` writes its results.
  ///   - secrets: Where the secrets of all fleets are.
  public nonisolated(nonsending) static func with(
    _ context: FleetContext, out: String, secrets: SecretStores, jobs: Int, next: NextCommands,
    talk: RolloutTalk,
    _ work: nonisolated(nonsending) (FleetDeployment) async throws(CommandFailure) -> Report
  ) async throws(CommandFailure) -> Report {
    let fleet = context.fleet
    var next = next
    next.isReleaseFromGit = fleet.release.commit != nil
    let results = "\(out)/\(fleet.name.value)"
    let folder = secrets.folder(of: fleet.name.value)
    let names: [Name] = context.profiles.nodes.map(\.name)
    let outline: FleetContext = context.withoutFileContents.awaitingHardware
    let loaded = await names.mapped(jobs: jobs) { name in
      let checked = FleetLoading.node(name, in: outline)
      let node = checked.value?.node
      return (
        node: node.map {
          DeploymentNode(
            $0, declared: fleet.secrets, results: results, isInLab: folder.isOfLab,
            doubts: checked.value?.doubts ?? NodeDoubts())
        },
        start: node.map { StartingNode($0, in: fleet) },
        report: checked.report.errors
      )
    }
    var flaws: ProfileFlaws = ProfileFlaws(errors: loaded.reduce(into: context.flaws) { $0.merge($1.report) })
    guard !flaws.errors.hasErrors || context.profiles.reading == .salvaging else { return flaws.errors }
    for (name, result) in zip(names, loaded) where result.node == nil {
      flaws.unreachable[name] = result.report.hasErrors ? result.report : flaws.errors
    }
    let nodes = loaded.compactMap(\.node)
    let shell: NodeShell
    do throws(HostError) {
      shell = try NodeShell(hosts: nodes.map(\.host), knownHosts: "\(folder.path)/\(HostKeyPins.name)") {
        talk.tell($0)
      }
    } catch {
      throw .environment(error)
    }
    let records = "\(out)/.deploy/\(fleet.name.value)"
    let own = context.profiles.ownFlake.map { flake in
      FleetFlake.Origin.own(
        OwnFlake(flake.value, secrets: secrets.path, out: out),
        configurations: nodes.reduce(into: [:]) { $0[$1.name] = $1.profile.ownConfiguration?.value })
    }
    let deployment = FleetDeployment(
      fleet: fleet, nodes: nodes, next: next, flaws: flaws, starting: loaded.compactMap(\.start),
      secrets: folder,
      shell: shell,
      flake: FleetFlake(own ?? .generated(GeneratedFlake(fleet, out: out), fleet.release)), records: records,
      runName: RunName(in: records), profiles: context.profiles.folder)
    let result: Result<Report, CommandFailure>
    do throws(CommandFailure) { result = .success(try await work(deployment)) } catch {
      result = .failure(error)
    }
    await shell.close()
    return try result.get()
  }

  /// The node of a word of the command line.
  public func node(_ word: String) throws(CommandFailure) -> DeploymentNode {
    if let node = nodes.first(where: { $0.name.description == word || $0.identity == word }) { return node }
    let nearest = Suggestion.nearest(to: word, in: nodes.prefix(2000).map(\.name.description))
    throw CommandFailure(
      status: .findings, message: "\(fleet.name.value) has no node \(word)",
      help: nearest.map { "did you mean \($0)?" } ?? "run `\(next.command(.list))` to see its nodes")
  }

  /// The service of a word of the command line.
  public func restartable(_ word: String) throws(CommandFailure) -> Name {
    let names: Set<Name> = Set(nodes.flatMap(\.services).filter { !$0.units.isEmpty }.map(\.name))
    if let name = Name(word), names.contains(name) { return name }
    throw CommandFailure(
      status: .findings, message: "\(fleet.name.value) has no service \(word) with a unit",
      help: names.isEmpty
        ? "give a service a program or an `existing-unit`" : "use one of: \(names.sorted().listed)")
  }

  /// Asks all nodes what they run.
  public func survey() async -> FleetSurvey { await FleetSurvey(nodes, shell) }

  /// Carries out a plan. The summary holds if the report has no errors.
  public func carryOut(_ shown: DeploymentPlan, talk: RolloutTalk)
    async throws(CommandFailure) -> (report: Report, summary: String)
  {
    var (plan, report): (DeploymentPlan, Report) = (shown, try await prepare(for: shown, talk: talk))
    if !report.hasErrors, !shown.chores.before.isEmpty {
      // The same release, for nodes that have other keys now.
      plan = try await self.plan(shown.choices, isOffline: false, talk: talk)
      report.merge(plan.report.errors)
    }
    var summary: String = plan.summary(of: UpgradeLog())
    if !report.hasErrors, plan.hasRollout {
      let done = try await rollOut(plan, talk: talk)
      summary = done.summary
      report.merge(done.report)
    }
    if !report.hasErrors { report.merge(try await finish(plan, talk: talk)) }
    if !report.hasErrors { report.merge(try await deleteRemovedSecrets(after: plan, talk: talk)) }
    return (report, summary)
  }

  /// Takes the nodes through the steps of a plan, and remembers it.
  func rollOut(_ plan: DeploymentPlan, talk: RolloutTalk)
    async throws(CommandFailure) -> (report: Report, summary: String)
  {
    let planned = Set(plan.nodes.map(\.name))
    var record = RunRecord(plan, of: plan.nodes + nodes.filter { !planned.contains($0.name) })
    let recorded = plan.checkout.newRun(continuing: plan.choices.goal == .release ? record.rollout : nil)
    record.rollout = recorded.rollout
    let leases = try Leases(
      changing: plan.steps.values.map(\.node), among: plan.nodes, survey: plan.survey ?? FleetSurvey(),
      secrets)
    let context = try begin(
      plan.choices, talk: talk, recordedRun: recorded.id, opener: plan.opener(in: fleet))
    let run = DeploymentRun(plan, context)
    let isRecorded = plan.isRollout
    if isRecorded { try write(record) }
    if plan.choices.goal == .rollback, var earlier = plan.earlier {
      earlier.isTakenBack = true
      try write(earlier)
    }
    let report = await leases.holding(context) {
      await HistoryWriter(plan: plan, run: recorded, context: context).recording { await run.carryOut() }
    }
    record.isComplete = !report.hasErrors
    if isRecorded, record.isComplete { try write(record) }
    if record.isComplete, plan.completes(fleet) { try removals.clear() }
    return (report, plan.summary(of: context.upgrades))
  }

  /// Takes a plan with nothing to do for the end of a rollout that had stopped: the nodes have finished by themselves.
  public func close(_ plan: DeploymentPlan) throws(CommandFailure) {
    guard plan.completes(fleet), var record = plan.earlier, !record.isComplete else { return }
    record.isComplete = true
    try write(record)
  }

  /// Prepares to change nodes. From here on, Ctrl-C ends the run between two steps.
  func begin(_ choices: DeploymentChoices, talk: RolloutTalk, recordedRun: String? = nil, opener: Name? = nil)
    throws(CommandFailure)
    -> RunContext
  {
    do throws(HostError) {
      try runName.claim()
      try HostFolder(records).replace(".gitignore", with: Array("*\n".utf8), mode: 0o644)
      try HostInterruption.hold()
    } catch {
      throw .environment(error)
    }
    return RunContext(
      shell: shell, next: next, name: runName, choices: choices, talk: talk, recordedRun: recordedRun,
      opener: opener)
  }

  private func write(_ record: RunRecord) throws(CommandFailure) {
    do throws(HostError) { try record.write(to: records) } catch { throw .environment(error) }
  }
}
