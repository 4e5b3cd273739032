internal import Host
internal import CommandLineKit
internal import Deployment
internal import DiagnosticRendering
internal import Diagnostics
internal import DiskGuard
internal import Encodings
internal import FleetModel
internal import NetbootPublishing
internal import Pipeline
internal import Power
internal import Profiles

/// `imagegen power`: asks the BMCs of nodes, and switches their machines.
struct PowerCommand {
  private struct Row {
    @Indirect var node: Node
    /// `nil` if it is not known.
    var state: PowerState?
    var step: String?
    var start: NetworkStart?
  }

  private let session: Session
  private let options: PowerOptions
  private let selection: FleetSelection
  private var report: Report
  private var rows: [Row] = []
  private var isCarriedOut: Bool = false

  private init(_ session: Session) throws(CommandFailure) {
    (self.session, options) = (session, try PowerOptions(session.arguments))
    selection = try FleetSelection(
      profiles: session.profiles, operands: session.arguments.operands, places: session.places,
      takesFleets: true)
    report = selection.report.errors
  }

  nonisolated(nonsending) static func run(_ session: Session) async throws(CommandFailure) -> ExitStatus {
    var command: PowerCommand = try PowerCommand(session)
    if !command.report.hasErrors { try command.loadNodes() }
    if !command.report.hasErrors { try await command.work() }
    try session.show(
      command.report, sources: command.selection.registry, members: command.members, isFitted: true)
    return command.report.rolloutStatus
  }

  private var again: String {
    OfferedCommand(typed: session.arguments.verb, options.words.map(shellWord)).description
  }

  private var disks: [OrderedDisk] { rows.filter { $0.step != nil }.flatMap { $0.start?.disks ?? [] } }

  private mutating func loadNodes() throws(CommandFailure) {
    var (named, others): ([Node], [Node]) = ([], [])
    for part in selection.parts {
      let context: FleetContext = part.context.withoutFileContents.awaitingHardware
      for name in part.nodes {
        let checked: Checked<ResolvedNode> = FleetLoading.node(name, in: context)
        report.merge(checked.report.errors)
        guard let node = checked.value?.node, !checked.report.hasErrors else { continue }
        if node.power != nil {
          rows.append(Row(node: node))
        } else if part.isByName {
          named.append(node)
        } else {
          others.append(node)
        }
      }
    }
    report.merge(BMCSurvey.findings(ofNodesWithoutBMC: named, severity: .error))
    report.merge(BMCSurvey.findings(ofNodesWithoutBMC: others, severity: rows.isEmpty ? .error : .warning))
    let groups: [String] = selection.parts.flatMap { $0.context.fleet.groups.keys.map(\.description) }
      .sorted()
    for word in session.arguments.values("interrupt") where !groups.contains(word) {
      throw CommandFailure(
        status: .findings, message: "these nodes have no quorum group \(word)",
        help: groups.isEmpty ? "remove the option" : "use one of: \(groups.joined(separator: ", "))")
    }
  }

  private nonisolated(nonsending) mutating func work() async throws(CommandFailure) {
    if let warning = options.root?.warning { Console.warn(warning) }
    for (index, start) in try await starts().enumerated() { rows[index].start = start }
    let survey: BMCSurvey = try await BMCSurvey(
      of: rows.map(\.node), secrets: session.secrets, pinning: session.bmcPinning(again: again),
      seconds: options.seconds)
    report.merge(survey.report)
    for index in rows.indices {
      guard let state = survey[rows[index].node]?.found else { continue }
      rows[index].state = state
      rows[index].step = options.change?.step(from: state)
    }
    guard let change = options.change else { return try show(table) }
    if let device = change.device {
      report.merge(
        await survey.machines.filter { change.step(from: $0.found) != nil }.checkBoot(from: device))
    }
    if !report.hasErrors { report.merge(try await majorities(during: change)) }
    guard !report.hasErrors else { return session.tell("nothing was switched") }
    guard try await agrees(to: change) else { return }
    if case .powerCycle = change {
      // Ctrl-C must not leave a machine off.
      do throws(HostError) { try HostInterruption.hold() } catch { throw .environment(error) }
    }
    let results: [Result<Report, BMCFailure>] = await survey.machines.askingEach {
      machine throws(BMCFailure) -> Report in try change.carryOut(on: machine)
    }
    for (index, result) in results.enumerated() {
      do throws(BMCFailure) {
        report.merge(try result.get())
        rows[index].state = change.goal
        session.tell("\(name(of: rows[index])) is \(change.goal.rawValue)")
      } catch {
        report.add(error.finding(about: rows[index].node))
        rows[index].state = nil
      }
    }
    isCarriedOut = !report.hasErrors
  }

  private nonisolated(nonsending) mutating func agrees(to change: PowerChange) async throws(CommandFailure)
    -> Bool
  {
    let plan: String =
      table + (disks.isEmpty ? "" : "A start from the network wipes these disks:\n" + disks.table)
    // Whoever is asked has to see it and its warnings, wherever standard output goes.
    if session.asksAboutBMCs {
      Console.say(plan)
      try session.show(report, sources: selection.registry, isFitted: true)
      report = Report()
    } else {
      try show(plan)
    }
    if session.arguments.flag("yes"), !session.arguments.flag("dry-run") { return true }
    guard rows.contains(where: { $0.step != nil }) else { return false }
    guard session.asksAboutBMCs, Console.agrees("Carry out this plan?") else {
      session.tell("nothing was changed; use --yes to switch the machines")
      return false
    }
    // Voters may have failed, and nodes been armed, while the question was open.
    for (row, start) in zip(rows, try await starts()) where start?.nonce != row.start?.nonce {
      throw CommandFailure(
        status: .findings, message: "\(name(of: row)) has been armed or disarmed since the plan",
        help: "run `\(again)` again")
    }
    report.merge(try await majorities(during: change).errors)
    return !report.hasErrors
  }

  /// For each row; empty without a root.
  private nonisolated(nonsending) func starts() async throws(CommandFailure) -> [NetworkStart?] {
    guard let root = options.root else { return [] }
    let view: RootView = try await root.open(secrets: session.secrets, jobs: session.jobs).look(.reports)
    return try rows.map { row throws(CommandFailure) -> NetworkStart? in
      try view.start(of: row.node, in: root)
    }
  }

  private nonisolated(nonsending) func majorities(during change: PowerChange) async throws(CommandFailure)
    -> Report
  {
    var found: Report = Report()
    let interrupted: Set<Name> = Set(session.arguments.values("interrupt").compactMap { Name($0) })
    for part in selection.parts where change.interrupts {
      let running: [Node] = rows.filter { $0.state != .off && $0.node.fleet == part.context.fleet.name.value }
        .map(\.node)
      guard running.contains(where: { $0.memberships.contains(where: \.votes) }) else { continue }
      let away: Set<Name> = Set(running.map(\.name.value))
      found.merge(
        try await session.withNodes(of: part, words: options.words) { fleet throws(CommandFailure) in
          await fleet.findings(againstOutageOf: away, comeBack: change.goal == .on, interrupted: interrupted)
        })
    }
    return found
  }

  // MARK: Output

  private func name(of row: Row) -> String {
    selection.parts.count > 1 ? row.node.identity : row.node.name.value.description
  }

  private func show(_ text: String) throws(CommandFailure) {
    if session.format == .text { try Console.print(text) }
  }

  private var table: String {
    let columns: Int = options.change == nil ? 3 : options.root == nil ? 4 : 5
    var lines: [[String]] = [["NODE", "BMC", "POWER", "PLAN", "BOOT STATE"]]
    for row in rows {
      let bmc: String = row.node.power?.endpoint.description ?? "-"
      let state: String = row.state?.rawValue ?? "unknown"
      lines.append([name(of: row), bmc, state, row.step ?? "nothing", row.start?.state ?? "not published"])
    }
    return TextTable.text(lines.map { Array($0.prefix(columns)) })
  }

  private var members: [JSONValue.Member] {
    let nodes: [JSONValue] = rows.map { row in
      let bmc: String? = row.node.power?.endpoint.description
      return JSONValue.object([
        "node": .string(row.node.name.value.description), "fleet": .string(row.node.fleet.description),
        "bmc": bmc.map(JSONValue.string), "power": .string(row.state?.rawValue ?? "unknown"),
        "plan": row.step.map(JSONValue.string), "bootState": (row.start?.state).map(JSONValue.string),
      ])
    }
    let ofChange: [JSONValue.Member] = [.init("disks", disks.json), .init("carriedOut", .bool(isCarriedOut))]
    return [JSONValue.Member("nodes", .array(nodes))] + (options.change == nil ? [] : ofChange)
  }
}
