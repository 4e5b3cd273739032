internal import CommandLineKit
internal import DiagnosticRendering
internal import Diagnostics
internal import DiskGuard
internal import Encodings
internal import FleetAccess
internal import FleetModel
internal import Host
internal import MachineInstallation
internal import NetbootPublishing
internal import Pipeline
internal import Power
internal import Profiles
internal import RackInstallation

/// `imagegen install --from` boots machines from a boot server, installs them and deploys to them.
struct RackInstallMode {
  private enum Options {
    static let from: OptionSpec = .init(
      "from", .one("ROOT"),
      help: "boot and install the machines from this PXE directory: DIR or [USER@]HOST:DIR")
    static let again: OptionSpec = .init(
      "again", help: "with --from: reinstall, even if a running machine's state is unknown")
    static let pinReported: OptionSpec = .init(
      "pin-reported", help: "with --from: trust the SSH host keys that machines report on the boot network")
  }

  static let specs: [OptionSpec] = [
    Options.from, Options.again, Options.pinReported,
    .atOnce.withHelp("with --from: maximum number of machines that are installed together; default: 8"),
    .expires.withHelp(
      "with --from: how long a node stays armed, and the timeout for its reports; default: 1h"),
    .without.withHelp("with --from: leave out this node"),
    .interrupt.withHelp("with --from: allow this quorum group to lose its majority and its data"),
    .kernel, .modules, .installer, .ipxe, .grub,
  ]

  private let nodeNames: [String]
  private let excludedNodes: [String]
  private let interruptedGroups: [String]
  private let consent: ConsentOptions
  private let trustsReportedHostKeys: Bool
  /// The options that can be validated without the profiles.
  private var baseRequest: RackRequest

  /// Reads the options of `--from`. Returns nil without `--from`, and throws if one of the others was given then.
  init?(_ arguments: ParsedArguments, in session: Session) throws {
    guard let bootRoot = arguments.value(of: Options.from) else {
      guard let option = arguments.firstGiven(of: Self.specs) else { return nil }
      throw CommandFailure.usage(
        "\(option.spelling) has no effect without --from",
        help: "add --from ROOT, or remove \(option.spelling)")
    }
    guard Session.lab == nil else {
      throw CommandFailure.usage(
        "a lab has no boot server and no BMCs", help: "run `\(imagegen: .deploy)`, as its hosts have a system"
      )
    }
    nodeNames = arguments.operands
    excludedNodes = arguments.values(of: .without)
    interruptedGroups = arguments.values(of: .interrupt)
    consent = ConsentOptions(arguments)
    trustsReportedHostKeys = arguments.contains(Options.pinReported)
    baseRequest = try Self.parseRequest(arguments, in: session, bootRoot: bootRoot)
    let needsAnswers = !consent.assumesYes || !trustsReportedHostKeys
    baseRequest.isTrial = consent.isDryRun || (needsAnswers && !HostQuestion.isPossible)
  }

  /// Installs the selected machines, deploys to them, prints the result and returns the exit status.
  nonisolated(nonsending) func run(in session: Session) async throws -> ExitStatus {
    var request = baseRequest
    var selection = try MissingLocks(session: session, consent: consent).writeAndReload {
      try FleetSelection(
        profiles: session.profiles, operands: nodeNames, places: session.places, takesFleets: true)
    }
    if let context = selection.parts.first?.context {
      request.interrupted = try context.fleet.resolveGroups(interruptedGroups)
      request.without = try resolveExcludedNodes(in: context)
    }
    selection.leaveOut(request.without)
    guard !selection.report.hasErrors else {
      try session.show(selection.report.errors, sources: selection.registry)
      return .findings
    }
    guard let part = selection.parts.first else {
      throw CommandFailure.usage(
        "there is no node to install", help: "name a node that --without does not leave out")
    }
    return try await install(part, of: selection, request: request, in: session)
  }

  /// Installs the selected machines of a fleet, deploys to them, and prints the result.
  private nonisolated(nonsending) func install(
    _ part: FleetSelection.Part, of selection: FleetSelection, request: RackRequest, in session: Session
  ) async throws -> ExitStatus {
    let warnings = try session.warnings(of: selection)
    var report = Report()
    var plans: [JSONValue] = []
    var hasShownWarnings = false
    var isDeclined = false
    let outcome = try await RackInstallation.run(part, of: selection, request) {
      planned throws(CommandFailure) in
      if session.format == .text {
        var findings = warnings
        findings.merge(planned.report)
        if !findings.diagnostics.isEmpty { try session.show(findings, sources: selection.registry) }
        hasShownWarnings = true
      }
      let isAccepted = try confirm(planned, in: session)
      isDeclined = !isAccepted && !consent.isDryRun
      return isAccepted
    } deploy: { nodes, absentNodes throws(CommandFailure) in
      let options = RolloutOptions(
        excludedNodes: absentNodes.map(\.description), interruptedGroups: interruptedGroups)
      do {
        let rollout = try await DeployCommand.deployFirstRelease(
          to: nodes.map { "\(part.fleetName)/\($0)" }, rollout: options, in: session)
        report.merge(rollout.report)
        plans += rollout.plans
        return !rollout.report.hasErrors
      } catch {
        throw CommandFailure(error)
      }
    }
    report.merge(hasShownWarnings ? outcome.report.errors : outcome.report)
    if !hasShownWarnings { report.merge(warnings) }
    if session.format == .text, !outcome.results.isEmpty {
      try Console.print(rows: TextTable.text([["NODE", "STAGE", "RESULT"]] + outcome.results))
    }
    try session.show(
      report, sources: selection.registry, members: Self.jsonMembers(for: outcome, plans: plans),
      isFitted: true)
    return report.rolloutStatus(isDeclined: isDeclined)
  }

  /// Shows the plan and returns whether the operator accepts it. Throws if they do not trust the new host keys.
  private func confirm(_ installation: RackInstallation, in session: Session) throws(CommandFailure) -> Bool {
    session.tell(TextTable.text([["NODE", "PLAN"]] + installation.plan))
    guard InstallCommand.confirmWipe(of: installation.disks, consent: consent, in: session).isAccepted else {
      return false
    }
    let question = "Trust the SSH host keys that these machines report on the boot network?"
    if trustsReportedHostKeys || Console.agrees(question) { return true }
    throw CommandFailure(
      status: .findings, message: "nothing was changed, as the new SSH host keys were not accepted",
      help:
        "if you trust the boot network, add --pin-reported; otherwise use `\(imagegen: .bootArm)`, and read the consoles"
    )
  }

  /// Returns the nodes that `--without` names, or throws if the fleet lacks one of them.
  private func resolveExcludedNodes(in context: FleetContext) throws -> Set<Name> {
    let names = try excludedNodes.map { argument in
      if let name = Name(context.fleet.unqualifiedName(argument)), context.profiles.has(name) { return name }
      throw CommandFailure(
        status: .findings, message: "\(context.fleet.name.value) has no node \(argument)",
        help: "run `\(imagegen: .list)` to see the nodes")
    }
    return Set(names)
  }

  /// Returns the members that an installation and its rollouts add to the JSON document.
  private static func jsonMembers(for outcome: RackInstallation, plans: [JSONValue]) -> [JSONValue.Member] {
    [
      .init("intentions", .table(outcome.plan, keys: ["node", "intention"])),
      .init("disks", outcome.disks.json),
      .init("carriedOut", .bool(outcome.isCarriedOut)),
      .init("machines", .table(outcome.results, keys: ["node", "stage", "result"])),
      .init("plans", .array(plans)),
    ]
  }

  /// Validates the options for the boot server, the system and the disks, and returns them as a request.
  private static func parseRequest(_ arguments: ParsedArguments, in session: Session, bootRoot: String) throws
    -> RackRequest
  {
    let pinning = try parsePinning(arguments, in: session)
    let location = try RootLocation(warningAbout: bootRoot)
    var request = RackRequest(
      root: location,
      publishing: try BootImageOptions(arguments).makePublishRequest(
        for: arguments.operands, to: bootRoot, in: session),
      settings: BuildOptions().makeSettings(in: session),
      pinning: pinning)
    let system = SystemOptions(arguments)
    request.isAgain = arguments.contains(Options.again)
    request.kexec = try system.readableKexecPath()
    request.files = try system.loadPassedFiles()
    request.wipe = try WipeOptions(arguments, defaultExpiry: "1h").makeRequest()
    request.rootOptions = try system.loadRootOptions()
    guard request.wipe.lifetime != nil else {
      throw CommandFailure.usage(
        "install cannot arm nodes without an expiry", help: "use a duration, such as --expires 12h")
    }
    request.atOnce = try arguments.parseAtOnce() ?? request.atOnce
    request.tell = { session.tell($0) }
    request.warn = { Console.warn($0) }
    return request
  }

  /// Parses `--pin`, and returns the rules by which the keys of BMCs are trusted.
  private static func parsePinning(_ arguments: ParsedArguments, in session: Session) throws -> BMCPinning {
    let pins = try arguments.values(of: .pin).map { text in
      if let pin = BMCPin(text) { return pin }
      throw CommandFailure.usage(
        "with --from, --pin needs the key of a BMC as NODE=sha256//…, not \(text)",
        help: "each boot has a new SSH host key, so use --pin-reported for those")
    }
    let consent = ConsentOptions(arguments, mayAsk: session.format == .text)
    let repeatedArguments =
      arguments.operands
      + arguments.repeatedArguments(
        for: Options.from, .without, .interrupt, .wipe, .atOnce, .expires, .kexec, .mirror, .allowKey,
        .extraFiles, .diskKey, .kernel, .modules, .installer, .ipxe)
      + arguments.repeatedArguments(for: Options.again, .grub, Options.pinReported)
      + consent.repeatedArguments
    let command = OfferedCommand(.install, repeatedArguments.map(shellWord))
    return BMCPinning(pins: pins, consent: consent, repeatedCommand: command.description)
  }
}
