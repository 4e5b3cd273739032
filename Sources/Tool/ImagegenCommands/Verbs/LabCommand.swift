internal import Building
internal import CommandLineKit
internal import DiagnosticRendering
internal import Diagnostics
internal import Encodings
internal import FleetModel
internal import Host
internal import Labs
internal import NodeConnections
internal import Pipeline
internal import Power
internal import Profiles
internal import RemoteCommands

/// `imagegen lab`, with all verbs but `up`.
enum LabCommand {
  /// Tells the `lab forward` in the lab which socket it has inherited from the one outside.
  private static let listener: String = "IMAGEGEN_LAB_LISTENER"

  nonisolated(nonsending) static func run(_ session: Session) async throws(CommandFailure) -> ExitStatus {
    let (arguments, lab): (ParsedArguments, Lab) = (session.arguments, session.ownLab)
    if Session.lab != nil, ["lab up", "lab down"].contains(arguments.verb) {
      throw .usage(
        "`\(arguments.verb)` does not work from inside the lab", help: "leave `imagegen lab exec` first")
    }
    switch arguments.verb {
    case "lab up": return try LabUpCommand.run(session)
    case "lab drill": return try await drill(session)
    case "lab exec" where try namesService(session):
      var words: [String] = GivenWords.all
      if let noun = words.firstIndex(of: "lab") { words.remove(at: noun) }
      throw try enter(lab, words: words)
    case "lab exec": throw try execute(session, in: lab)
    case "lab forward": throw try forward(session)
    case "lab wire": try delayPackets(arguments)
    case "lab down" where arguments.operands.isEmpty:
      session.tell(try lab.end() ? "the lab is down" : "no lab is up")
    case "lab down": try lab.remove(lab.hosts(named: arguments.operands))
    case "lab off": try lab.powerOff(lab.hosts(named: arguments.operands))
    case "lab on": try lab.powerOn(lab.hosts(named: arguments.operands))
    case "lab cut": try lab.cut(lab.hosts(named: arguments.operands))
    default: try lab.mend(lab.hosts(named: arguments.operands))
    }
    if session.format != .text {
      try session.show(Report(), sources: SourceRegistry(), members: members(of: lab))
    }
    return .done
  }

  /// Returns only in the lab's network, and only for a command whose effects stay in the lab.
  static func admit(_ session: Session) throws {
    let verb: String = session.arguments.verb
    if session.command.reach == .hardware { throw BMCSurvey.inLab }
    if session.command.reach == .outside {
      throw CommandFailure.usage(
        "`\(verb)` works on a boot server, which must not get the lab's keys, and a lab's hosts do not boot from the network",
        help: "to try a boot, see docs/machines/network-boot.md")
    }
    guard Session.lab == nil else { return }
    guard ["build", "deploy", "upgrade"].contains(verb) else { throw try enter(session.ownLab) }
    // A mistake in the command line must not wait for the build steps.
    var skipsBuildSteps = false
    if verb == "upgrade" { _ = try UpgradeCommand(session) }
    if verb == "deploy" {
      let rollout = try LegacyDeploySpelling.translate(session).command as? any RolloutCommand
      skipsBuildSteps = rollout?.payload == .secrets
    }
    try fetchAndBuild(session, offersPackages: verb != "build", skipsBuildSteps: skipsBuildSteps)
    throw try enter(session.ownLab, words: GivenWords.all.filter { $0 != "--rebuild" })
  }

  /// In a lab, refuses another fleet, none of whose nodes could be reached.
  static func requireHosts(of part: FleetSelection.Part) throws(CommandFailure) {
    guard let lab = Session.lab, let own = lab.fleet else { return }
    let name: String = "\(part.context.fleet.name.value)"
    guard own != name, !part.nodes.contains(where: lab.hosts.contains) else { return }
    throw CommandFailure(
      status: .findings, message: "the lab runs the fleet \(own), and not \(name)",
      help:
        "name \(own) or one of its nodes; or run `\(imagegen: .labDown)`, and then `\(imagegen: .labUp, name)`"
    )
  }

  /// Nothing can be fetched from inside the lab, not even by a build step. What is wrong in the profiles, the command says there.
  private static func fetchAndBuild(
    _ session: Session, offersPackages: Bool, skipsBuildSteps: Bool = false
  ) throws(CommandFailure) {
    let fleet: String = try session.ownLab.requireUp()
    guard
      let selection = try? FleetSelection(profiles: session.profiles, fleet: fleet, places: session.places),
      let part = selection.parts.first
    else { return }
    if offersPackages { try offerPackages(of: part, session) }
    let settings = BuildSettings(session, skipsBuildSteps: skipsBuildSteps)
    let report: Report = try BuildSteps(part: part, settings: settings).run()
    guard report.hasErrors else {
      // The report belongs to the command in the lab.
      for warning in report.diagnostics { Console.say("warning: \(warning.message)\n") }
      return
    }
    try session.show(report, sources: selection.registry)
    throw CommandFailure(
      status: .findings, message: "a build step has failed, so the lab is unchanged", help: nil)
  }

  private static func offerPackages(of part: FleetSelection.Part, _ session: Session) throws(CommandFailure) {
    let lab: Lab = session.ownLab
    let nodes: [Node] = lab.hosts.compactMap { FleetLoading.node($0, in: part.context).value?.node }
    try LabStart(
      lab, fleet: part.context.fleet, nodes: nodes, chosen: lab.hosts, profiles: part.context.profiles.folder,
      tell: session.tell
    )
    .offerPackages()
  }

  /// Goes on with the same command line in the lab's network; returns only where that fails.
  ///
  /// - Parameter variables: `NAME=VALUE` for that command.
  private static func enter(_ lab: Lab, variables: [String] = [], words: [String] = GivenWords.all)
    throws(CommandFailure) -> CommandFailure
  {
    try lab.requireUp()
    let command: [String] = lab.visit([try OwnProgram.path()] + words)
    return .environment(
      HostProgram.replace(by: ["bash"] + command, adding: variables + SudoPassword.shared.handedOn))
  }

  /// The one fleet of a selection, with all its nodes; `nil` if the profiles have errors, which it shows.
  static func nodes(of selection: FleetSelection, _ session: Session) throws(CommandFailure) -> (
    part: FleetSelection.Part, nodes: [Node]
  )? {
    var (report, nodes): (Report, [Node]) = (selection.report.errors, [])
    for part in selection.parts where !report.hasErrors {
      for name in part.context.fleet.roster.map(\.name.value) {
        let resolved: Checked<ResolvedNode> = FleetLoading.node(name, in: part.context)
        report.merge(resolved.report.errors)
        nodes += [resolved.value?.node].compactMap(\.self)
      }
      if !report.hasErrors { return (part, nodes) }
    }
    try session.show(report, sources: selection.registry)
    return nil
  }

  /// The lab's state, for programs.
  static func members(of lab: Lab) -> [JSONValue.Member] {
    let hosts: [JSONValue] = lab.hosts.map { host in
      .object([
        "name": .string("\(host)"), "address": .string(lab.address(of: host)),
        "system": .string(lab.system(of: host)),
        "process": lab.process(of: host).map { .integer($0) }, "cut": .bool(lab.isCut(host)),
      ])
    }
    return [.init("hosts", .array(hosts))]
      + [lab.process.map { .init("process", .integer($0)) }].compactMap(\.self)
  }

  private nonisolated(nonsending) static func drill(_ session: Session) async throws(CommandFailure)
    -> ExitStatus
  {
    let lab: Lab = session.ownLab
    guard Session.lab != nil else {
      try fetchAndBuild(session, offersPackages: true)
      throw try enter(lab)
    }
    let selection: FleetSelection = try FleetSelection(profiles: session.profiles, fleet: lab.requireUp())
    guard let (part, nodes) = try nodes(of: selection, session) else { return .findings }
    let named: [Drill] = session.arguments.operands.compactMap(Drill.init)
    var results: [DrillResult] = []
    func show(_ result: DrillResult) throws(CommandFailure) {
      results.append(result)
      if session.format == .text { try Console.print(result.line + "\n") }
    }
    if named.contains(.sandbox) {
      let drill = SandboxDrill(in: lab, fleet: part.context.fleet, nodes: nodes, profiles: session.profiles)
      try show(try await drill.run(log: session.tell))
    }
    let faults = named.isEmpty ? Drill.defaults : named.filter { $0 != .sandbox }
    if !faults.isEmpty {
      var run = try DrillRun(lab, fleet: part.context.fleet, nodes: nodes, profiles: session.profiles)
      try await run.play(faults, tell: session.tell, show: show)
    }
    try session.show(
      Report(), sources: selection.registry, members: [.init("drills", .array(results.map(\.value)))])
    return results.contains { $0.verdict == .failed } ? .findings : .done
  }

  /// Other words before `--` are those of a program of this machine. What is neither was meant as a service.
  private static func namesService(_ session: Session) throws(CommandFailure) -> Bool {
    let arguments: ParsedArguments = session.arguments
    guard !arguments.flag("on"), let count = arguments.operandsAfterDashes,
      (1...2).contains(arguments.operands.count - count),
      arguments.operands.suffix(count).first?.hasPrefix("-") != true
    else { return false }
    guard HostProgram.find(arguments.operands[0]) != nil else { return true }
    guard let service = ServiceConsole(arguments.operands[0], command: [])?.service else { return false }
    let selection = try FleetSelection(
      profiles: session.profiles, fleet: session.ownLab.requireUp(), reading: .salvaging)
    return selection.parts.contains { $0.context.fleet.services[service] != nil }
  }

  private static func execute(_ session: Session, in lab: Lab) throws(CommandFailure) -> CommandFailure {
    let arguments = session.arguments
    guard let host = try lab.hosts(named: arguments.values("on")).last else {
      if let advice = adviceForHostName(in: arguments.operands, lab: lab) { session.tell(advice) }
      return .environment(HostProgram.replace(by: lab.visit(arguments.operands)))
    }
    guard lab.process(of: host) != nil else {
      throw CommandFailure(
        status: .environment, message: "\(host) is off", help: "run `\(imagegen: .labOn, host)`")
    }
    return .environment(HostProgram.replace(by: lab.console(of: host, arguments.operands)))
  }

  /// Returns advice if a command begins with the name of a host, and this machine has no such program.
  private static func adviceForHostName(in command: [String], lab: Lab) -> String? {
    guard let name = command.first, lab.hosts.contains(where: { $0.description == name }),
      HostProgram.find(name) == nil
    else { return nil }
    let hostCommand = command.count > 1 ? command.dropFirst().map(shellWord) : ["COMMAND"]
    return
      "\(name) is a host, not a program; run `\(OfferedCommand(.labExec, ["--on", name, "--"] + hostCommand))`"
  }

  private static func forward(_ session: Session) throws(CommandFailure) -> CommandFailure {
    let (words, lab): ([String], Lab) = (session.arguments.operands, session.ownLab)
    let target: [String] = words[1].split(separator: ":").map(String.init)
    guard let near = UInt16(words[0]), target.count == 2, let far = UInt16(target[1]), near > 0, far > 0
    else {
      throw .usage(
        "lab forward needs PORT and NODE:PORT", help: "run, for example: imagegen lab forward 8000 web1:80")
    }
    let host: Name = try lab.hosts(named: [target[0]])[0]
    guard Session.lab != nil, let socket = HostEnvironment.value(listener).flatMap({ Int32($0) }) else {
      let socket: Int32
      do throws(HostError) { socket = try HostTCP.listen(on: near) } catch {
        throw CommandFailure(
          status: .environment, message: error.message, help: "choose a free port above 1023")
      }
      return try enter(lab, variables: ["\(listener)=\(socket)"])
    }
    session.tell("127.0.0.1:\(near) leads to \(host):\(far); press Ctrl-C to end this")
    return .environment(
      HostTCP.relay(from: socket, to: HostTCP.Place(address: lab.address(of: host), port: far)))
  }

  private static func delayPackets(_ arguments: ParsedArguments) throws(CommandFailure) {
    guard let milliseconds = Int(arguments.operands[0]), Session.lab != nil else {
      throw .usage("only a lab runs `lab wire`", help: "run `\(imagegen: .labUp, "--latency", "50ms")`")
    }
    do throws(HostError) { try HostNetwork.delayPackets(of: "wire", milliseconds: milliseconds) } catch {
      throw .environment(error)
    }
  }
}
