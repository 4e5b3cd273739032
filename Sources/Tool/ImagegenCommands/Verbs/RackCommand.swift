internal import Building
internal import CommandLineKit
internal import Deployment
internal import DiagnosticRendering
internal import Diagnostics
internal import DiskGuard
internal import Encodings
internal import FleetModel
internal import Host
internal import NetbootPublishing
internal import Pipeline
internal import Power
internal import Profiles
internal import RackInstallation

/// `imagegen install --from`: the whole installation from a boot server.
enum RackCommand {
  static let options: [OptionSpec] =
    [
      OptionSpec(
        "from", .one("ROOT"),
        help: "boot and install the machines from this PXE directory: DIR or [USER@]HOST:DIR"),
      OptionSpec("again", help: "with --from: reinstall, even if a running machine's state is unknown"),
      OptionSpec(
        "pin-reported", help: "with --from: trust the SSH host keys that machines report on the boot network"),
      OptionSpec(
        "at-once", .one("N|P%"),
        help: "with --from: maximum number of machines that are installed together; default: 8"),
      OptionSpec(
        "expires", .one("TIME"),
        help: "with --from: how long a node stays armed, and the timeout for its reports; default: 1h"),
      OptionSpec("without", .many("NODE"), help: "with --from: leave out this node"),
      OptionSpec(
        "interrupt", .many("GROUP"),
        help: "with --from: allow this quorum group to lose its majority and its data"),
    ] + ToolTable.image.filter { ["kernel", "modules", "installer", "ipxe", "grub"].contains($0.long) }

  /// Without `--from`, the machines run an installer or a Linux already.
  nonisolated(nonsending) static func run(_ session: Session) async throws(CommandFailure) -> ExitStatus {
    guard let root = session.arguments.value("from") else {
      if let option = options.map(\.long).first(where: session.arguments.flag) {
        throw .usage(
          "--\(option) has no effect without --from", help: "add --from ROOT, or remove --\(option)")
      }
      return try await DeployCommand.run(session)
    }
    var request: RackRequest = try request(root, session)
    var selection: FleetSelection = try FleetSelection(
      profiles: session.profiles, operands: session.arguments.operands, places: session.places,
      takesFleets: true
    ).having(.installation)
    if let fleet = selection.parts.first?.context {
      try readNames(in: fleet, session.arguments, into: &request)
    }
    selection.leaveOut(request.without)
    guard let part = selection.parts.first, !selection.report.hasErrors else {
      guard selection.report.hasErrors else {
        throw .usage("there is no node to install", help: "name a node that --without does not leave out")
      }
      try session.show(selection.report.errors, sources: selection.registry)
      return .findings
    }
    return try await install(part, of: selection, request, session)
  }

  private nonisolated(nonsending) static func install(
    _ part: FleetSelection.Part, of selection: FleetSelection, _ request: RackRequest, _ session: Session
  ) async throws(CommandFailure) -> ExitStatus {
    let warnings: Report = try session.warnings(of: selection)
    var (report, plans, isWarned): (Report, [JSONValue], Bool) = (Report(), [], false)
    let outcome: RackInstallation = try await RackInstallation.run(part, of: selection, request) {
      planned throws(CommandFailure) in
      isWarned = session.format == .text
      var all: Report = warnings
      all.merge(planned.report)
      if isWarned, !all.diagnostics.isEmpty { try session.show(all, sources: selection.registry) }
      return try confirm(planned, session)
    } deploy: { nodes, without throws(CommandFailure) in
      let next: Session = try InstallCommand.rollout(
        to: nodes.map { "\(part.context.fleet.name.value)/\($0)" }
          + without.flatMap { ["--without", "\($0)"] }
          + session.arguments.words(of: "interrupt"), session)
      let rollout: DeployCommand = try await DeployCommand.done(
        DeployOptions(next.arguments), next, isWarned: true)
      report.merge(rollout.report)
      plans += rollout.plans
      return !rollout.report.hasErrors
    }
    report.merge(isWarned ? outcome.report.errors : outcome.report)
    if !isWarned { report.merge(warnings) }
    if session.format == .text, !outcome.results.isEmpty {
      try Console.print(rows: TextTable.text([["NODE", "STAGE", "RESULT"]] + outcome.results))
    }
    let members: [JSONValue.Member] = [
      .init("intentions", InstallCommand.objects(outcome.plan, ["node", "intention"])),
      .init("disks", outcome.disks.json),
      .init("carriedOut", .bool(outcome.isCarriedOut)),
      .init("machines", InstallCommand.objects(outcome.results, ["node", "stage", "result"])),
      .init("plans", .array(plans)),
    ]
    try session.show(report, sources: selection.registry, members: members, isFitted: true)
    return report.rolloutStatus
  }

  private static func confirm(_ planned: RackInstallation, _ session: Session) throws(CommandFailure) -> Bool
  {
    session.tell(TextTable.text([["NODE", "PLAN"]] + planned.plan))
    guard InstallCommand.confirm(planned.disks, session) else { return false }
    if session.arguments.flag("pin-reported") { return true }
    if Console.agrees("Trust the SSH host keys that these machines report on the boot network?") {
      return true
    }
    throw CommandFailure(
      status: .findings, message: "nothing was changed, as the new SSH host keys were not accepted",
      help:
        "if you trust the boot network, add --pin-reported; otherwise use `\(imagegen: .bootArm)`, and read the consoles"
    )
  }

  private static func request(_ root: String, _ session: Session) throws(CommandFailure) -> RackRequest {
    let arguments: ParsedArguments = session.arguments
    guard Session.lab == nil else {
      throw .usage(
        "a lab has no boot server and no BMCs", help: "run `\(imagegen: .deploy)`, as its hosts have a system"
      )
    }
    if let word = arguments.values("pin").first(where: { BMCPin($0) == nil }) {
      throw .usage(
        "with --from, --pin needs the key of a BMC as NODE=sha256//…, not \(word)",
        help: "each boot has a new SSH host key, so use --pin-reported for those")
    }
    let location: RootLocation = try RootLocation(root)
    if let warning = location.warning { Console.warn(warning) }
    let words: [String] =
      arguments.operands
      + arguments.words(
        of: "from", "without", "interrupt", "wipe", "at-once", "expires", "kexec", "mirror", "allow-key",
        "kernel", "modules", "installer", "ipxe")
      + ["again", "grub", "pin-reported", "yes", "dry-run"].filter(arguments.flag).map { "--" + $0 }
    var request: RackRequest = RackRequest(
      root: location, publishing: try PublishRequest(session, root: root), settings: BuildSettings(session),
      pinning: session.bmcPinning(again: OfferedCommand(.install, words.map(shellWord)).description))
    (request.isAgain, request.kexec) = (arguments.flag("again"), try InstallCommand.kexec(arguments))
    let isAnswered: Bool = arguments.flag("yes") && arguments.flag("pin-reported")
    request.isTrial = arguments.flag("dry-run") || !isAnswered && !HostQuestion.isPossible
    (request.wipe, request.rootOptions) = (
      try arguments.wipeRequest(expires: "1h"), try arguments.rootOptions()
    )
    guard request.wipe.lifetime != nil else {
      throw .usage(
        "install cannot arm nodes without an expiry", help: "use a duration, such as --expires 12h")
    }
    request.atOnce = try arguments.atOnce() ?? request.atOnce
    request.tell = { session.tell($0) }
    request.warn = { Console.warn($0) }
    return request
  }

  private static func readNames(
    in context: FleetContext, _ arguments: ParsedArguments, into request: inout RackRequest
  )
    throws(CommandFailure)
  {
    request.interrupted = Set(try arguments.values("interrupt").map(context.fleet.group))
    for word in arguments.values("without") {
      guard let name = Name(String(word.trimmingPrefix("\(context.fleet.name.value)/"))),
        context.profiles.has(name)
      else {
        throw CommandFailure(
          status: .findings, message: "\(context.fleet.name.value) has no node \(word)",
          help: "run `\(imagegen: .list)` to see the nodes")
      }
      request.without.insert(name)
    }
  }
}
