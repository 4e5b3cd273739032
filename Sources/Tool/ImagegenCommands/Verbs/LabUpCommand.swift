internal import CommandLineKit
internal import DiagnosticRendering
internal import Diagnostics
internal import Encodings
internal import FleetModel
internal import Host
internal import Labs
internal import Pipeline
internal import Profiles

/// `imagegen lab up`.
enum LabUpCommand {
  static func run(_ session: Session) throws(CommandFailure) -> ExitStatus {
    let (arguments, lab): (ParsedArguments, Lab) = (session.arguments, session.ownLab)
    let (latency, packages): (TimeSpan?, [String]) = (
      try latency(arguments), try packages("package", arguments)
    )
    let selection: FleetSelection = try NodeOperands(arguments.operands, arguments).select(
      in: session.profiles, places: session.places)
    guard selection.parts.count < 2 else {
      throw .usage("a lab has one fleet", help: "name the nodes of one")
    }
    guard let (part, nodes) = try LabCommand.nodes(of: selection, session) else { return .findings }
    let (fleet, profiles): (Fleet, String) = (part.context.fleet, part.context.profiles.folder)
    var start: LabStart = try LabStart(
      lab, fleet: fleet, nodes: nodes, chosen: part.nodes, profiles: profiles,
      preinstalled: try self.packages("preinstall", arguments), tell: session.tell)
    (start.latency, start.packages) = (latency, packages)
    start.mirror = try SystemOptions(arguments).resolveMirror()
    if let revision = arguments.value("from") {
      try EarlierCommit(revision, fleet: "\(fleet.name.value)", profiles: profiles).deploy(
        part.isWhole ? ["\(fleet.name.value)"] : part.nodes.map(\.description), out: session.out,
        options: arguments.words(of: "mirror", "preinstall"), tell: session.tell)
    }
    let report: Report = try start.run()
    if !report.hasErrors, session.format == .text {
      try Console.print(TextTable.text(lab.hosts.map { ["\($0)", lab.address(of: $0), lab.system(of: $0)] }))
    }
    try session.show(report, sources: selection.registry, members: LabCommand.members(of: lab))
    guard !report.hasErrors else { return .findings }
    let fleets: [String]
    do throws(HostError) { fleets = try FleetFinder.folders(in: session.profiles) } catch {
      throw .environment(error)
    }
    let deploy: OfferedCommand = OfferedCommand(.labDeploy, fleets.count > 1 ? ["\(fleet.name.value)"] : [])
    session.tell("the lab is up, without disks or kernels of its own; run `\(deploy)`")
    return .done
  }

  private static func latency(_ arguments: ParsedArguments) throws(CommandFailure) -> TimeSpan? {
    guard let word = arguments.value("latency") else { return nil }
    guard let time = TimeSpan(word), time <= .seconds(2) else {
      throw .usage("--latency needs a time from 0ms to 2s, not \(word)", help: "use, for example: 50ms")
    }
    return time
  }

  private static func packages(_ option: String, _ arguments: ParsedArguments) throws(CommandFailure)
    -> [String]
  {
    let isName = { (word: String) -> Bool in
      word.first?.isLetter == true || word.first?.isNumber == true
    }
    if let word = arguments.values(option).first(where: { !isName($0) }) {
      throw .usage("--\(option) needs the name of a package, not `\(word)`", help: "use, for example: nginx")
    }
    return arguments.values(option)
  }
}
