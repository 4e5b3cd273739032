internal import CommandLineKit
internal import DiagnosticRendering
internal import Diagnostics
internal import NetbootPublishing
internal import UnitInspection

/// `imagegen lint`.
enum LintCommand {
  nonisolated(nonsending) static func run(_ session: Session) async throws(CommandFailure) -> ExitStatus {
    let arguments = session.arguments
    var request = try LintRequest(session)
    if let root = arguments.operands.first, arguments.operands.count == 1, RootCheck.isRoot(root) {
      guard !request.units.includesAllNodes else {
        throw .usage(
          "--all cannot be combined with a PXE directory", help: "lint them in separate runs")
      }
      return try await NetworkBoot.lint(session, root: root, request: request)
    }
    if arguments.flag("pre-commit") {
      guard let related = try request.withoutUnrelatedFiles() else { return .done }
      request = related
    }
    let answer = try request.answer()
    try Console.print(answer.difference)
    try session.write(
      answer.report, sources: answer.registry, known: answer.texts, summary: answer.summary,
      members: answer.members, failOn: answer.failOn)
    if session.format == .text { try Console.print(answer.exposure) }
    if let deeds = answer.deeds { session.tell(deeds) }
    // JSON has the same. Beside the other formats, the log of a CI job shows nothing else.
    if !session.isQuiet, session.format != .json {
      Console.say(DiagnosticRenderer.harmless(answer.lastLine) + "\n")
    }
    return answer.isFailed ? .findings : .done
  }
}

extension LintRequest {
  fileprivate init(_ session: Session) throws(CommandFailure) {
    let arguments = session.arguments
    let (fixes, showsFixes) = (arguments.flag("fix"), arguments.flag("diff"))
    var units = UnitPlaces(profiles: session.profiles)
    units.paths = arguments.operands
    units.root = arguments.value("root") ?? arguments.value("package")
    units.isPackage = arguments.value("package") != nil
    units.name = arguments.value("name")
    units.nodes = arguments.values("node")
    units.includesAllNodes = arguments.flag("all")
    units.project = session.places
    // A root is a whole tree already. A hook may pass both options.
    if units.root == nil, !units.paths.isEmpty { units.tree = arguments.value("within") }
    units.isClosed = arguments.flag("closed")
    units.isOfUsers = arguments.flag("user")
    self.init(units)
    guard !units.paths.isEmpty || units.root != nil || units.hasNodes else {
      throw .usage(
        "lint needs a path",
        help: FleetAdvice.help(forLinting: units.profiles, profiles: units.profiles)
          ?? "run `imagegen lint PATH`, or use --all, --node NODE, --root DIR or --package DIR")
    }
    if arguments.flag("pre-commit"), arguments.value("within") == nil {
      throw .usage("--pre-commit needs --within", help: "add `--within .` to read the whole repository")
    }
    if units.includesAllNodes, !units.nodes.isEmpty {
      throw .usage("--all cannot be combined with --node", help: "remove one of them")
    }
    if units.isPackage, arguments.value("root") != nil {
      throw .usage(
        "--package cannot be combined with --root",
        help: "use --root for a whole system, --package for a staging directory")
    }
    if let name = units.name, units.paths.count != 1 || !Self.isInstalledName(name) {
      throw .usage(
        units.paths.count == 1
          ? "--name \(name) is not the name of a unit or drop-in" : "--name needs exactly one file",
        help: "run `imagegen lint --name web.service FILE`, or use a name such as web.service.d/limits.conf")
    }
    if units.hasNodes, fixes || showsFixes {
      throw .usage(
        "--fix cannot be used with \(units.includesAllNodes ? "--all" : "--node"): these units are generated from the profile",
        help: "edit the profile lines that the findings point at")
    }
    if fixes, units.paths.contains("-") {
      throw .usage("--fix cannot write to standard input", help: "use --diff to see what it would change")
    }
    if showsFixes, session.format != .text {
      throw .usage(
        "--diff cannot be combined with --format \(session.format.rawValue)", help: "remove --format")
    }
    if arguments.flag("write-baseline"), fixes || showsFixes {
      throw .usage(
        "--write-baseline cannot be combined with --fix or --diff",
        help: "run --fix first, then --write-baseline")
    }
    task =
      showsFixes ? .showFixes : fixes ? .fix : arguments.flag("write-baseline") ? .writeBaseline : .report
    provesFixes = session.format == .json
    selected = try arguments.commaSeparatedValues("select")
    ignored = try arguments.commaSeparatedValues("ignore")
    if arguments.flag("fail-on") { failOn = arguments.value("fail-on").flatMap(FailureLevel.init) }
    baseline = arguments.value("baseline")
    showsSecurity = arguments.flag("security")
    guard let text = arguments.value("systemd-version") else { return }
    guard let version = Int(text), Self.systemdVersions.contains(version) else {
      throw .usage(
        "--systemd-version needs version 247 or later, not \(text)",
        help: "use 247 or later, or omit the option to lint for systemd 252")
    }
    systemdVersion = version
  }
}
