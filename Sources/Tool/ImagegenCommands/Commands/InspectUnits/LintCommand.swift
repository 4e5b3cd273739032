internal import CommandLineKit
internal import DiagnosticRendering
internal import Diagnostics
internal import NetbootPublishing
internal import UnitInspection

/// `imagegen lint` finds mistakes in systemd units, or in a PXE directory.
struct LintCommand: Command {
  enum Options {
    static let failOn: OptionSpec = .failOn(default: .cycle)
    static let node: OptionSpec = .init(
      "node", .many("NODE"), help: "lint the units generated for this node; for a fleet, the same as --all")
    static let within: OptionSpec = .init(
      "within", .one("DIR"), help: "analyse all of DIR, but report and fix only what involves PATH")
    static let preCommit: OptionSpec = .init(
      "pre-commit", help: "with --within, skip each PATH that a lint of DIR would not read")
    static let package: OptionSpec = .init("package", .one("DIR"), help: "lint a package's staging directory")
    static let name: OptionSpec = .init(
      "name", .one("UNIT"), help: "lint the file or standard input under this name")
    static let select: OptionSpec = .init(
      "select", .many("CODE"), help: "run only these rules or rule families, such as GR,SY001")
    static let ignore: OptionSpec = .init("ignore", .many("CODE"), help: "skip these rules or rule families")
    static let fix: OptionSpec = .init(
      "fix", help: "apply the safe fixes; leaves the rest of each file untouched")
    static let diff: OptionSpec = .init(
      "diff", help: "print what --fix would write, for patch -p1 or git apply; writes nothing")
    static let baseline: OptionSpec = .init(
      "baseline", .one("FILE"), help: "hide findings listed in FILE; report entries that are fixed")
    static let writeBaseline: OptionSpec = .init(
      "write-baseline", help: "write all current findings to the baseline and report none")
    static let security: OptionSpec = .init(
      "security", help: "show each service's exposure score and the settings that would lower it most")
    static let systemdVersion: OptionSpec = .init(
      "systemd-version", .one("N"), help: "systemd version that the units target; default: 252")
  }

  static let spec: CommandSpec = .init(
    "lint", summary: "find mistakes in systemd units",
    discussion: """
      Lints unit files, directories with all units below them, a whole system (--root), a package's files \
      (--package), the profiles and generated units of fleets (--all, --node), a built NixOS system, or a PXE \
      directory. \
      An error is what systemd rejects, a warning does not do what it says, and a note is advice. Reports only \
      on the files you name, but also reads the files they refer to. Reads settings from the nearest \
      .imagegen.yaml, from the directory of PATH up to the repository root.
      """,
    operands: [
      OperandSpec("PATH", .any, help: "a unit file, a directory of units, or - for a unit on standard input")
    ],
    options: [
      .allNodes.withHelp("check the profiles and lint the generated units of all nodes"),
      Options.node, Options.within, Options.preCommit, .root, Options.package, Options.name, Options.select,
      Options.ignore, Options.failOn, Options.fix, Options.diff, Options.baseline, Options.writeBaseline,
      Options.security, Options.systemdVersion, .closed, .user,
    ],
    examples: [
      .init("imagegen lint --all", "lint all fleets, as a CI job does"),
      .init("imagegen lint out/plasmacloud/node01/units", "lint a directory of units"),
      .init("imagegen lint result", "lint a NixOS system after nixos-rebuild build"),
      .init("imagegen lint --node node01 --format sarif", "lint a node's units for a code scanner"),
      .init("imagegen lint --diff units", "show what --fix would change"),
      .init(
        "imagegen lint --baseline known.json --write-baseline units", "record the current findings as known"),
      .init(
        "imagegen lint --security units/a.service",
        "list the settings that would lower a service's exposure most"),
    ])

  static let scope: CommandScope = .profiles
  static let commonOptions: CommonOptions = [.project, .talk]
  static let formats: [String] = ["sarif", "github", "junit"]

  private var request: LintRequest
  private let skipsUnrelatedFiles: Bool

  init(_ arguments: ParsedArguments, in session: Session) throws {
    let units = try Self.parseUnitPlaces(arguments, in: session)
    skipsUnrelatedFiles = arguments.contains(Options.preCommit)
    request = LintRequest(units)
    let (fixes, showsFixes) = (arguments.contains(Options.fix), arguments.contains(Options.diff))
    if units.hasNodes, fixes || showsFixes {
      throw CommandFailure.usage(
        "--fix cannot be used with \(units.includesAllNodes ? "--all" : "--node"): these units are generated from the profile",
        help: "edit the profile lines that the findings point at")
    }
    if fixes, units.paths.contains("-") {
      throw CommandFailure.usage(
        "--fix cannot write to standard input", help: "use --diff to see what it would change")
    }
    if showsFixes, session.format != .text {
      throw CommandFailure.usage(
        "--diff cannot be combined with --format \(session.format.rawValue)", help: "remove --format")
    }
    if arguments.contains(Options.writeBaseline), fixes || showsFixes {
      throw CommandFailure.usage(
        "--write-baseline cannot be combined with --fix or --diff",
        help: "run --fix first, then --write-baseline")
    }
    request.task =
      showsFixes
      ? .showFixes : fixes ? .fix : arguments.contains(Options.writeBaseline) ? .writeBaseline : .report
    request.provesFixes = session.format == .json
    request.selected = try arguments.commaSeparatedValues(of: Options.select)
    request.ignored = try arguments.commaSeparatedValues(of: Options.ignore)
    if arguments.contains(Options.failOn) {
      request.failOn = arguments.value(of: Options.failOn).flatMap(FailureLevel.init)
    }
    request.baseline = arguments.value(of: Options.baseline)
    request.showsSecurity = arguments.contains(Options.security)
    guard let text = arguments.value(of: Options.systemdVersion) else { return }
    guard let version = Int(text), LintRequest.systemdVersions.contains(version) else {
      throw CommandFailure.usage(
        "--systemd-version needs version 247 or later, not \(text)",
        help: "use 247 or later, or omit the option to lint for systemd 252")
    }
    request.systemdVersion = version
  }

  nonisolated(nonsending) func run(in session: Session) async throws -> ExitStatus {
    var request = request
    if let root = request.units.paths.first, request.units.paths.count == 1, RootCheck.isRoot(root) {
      guard !request.units.includesAllNodes else {
        throw CommandFailure.usage(
          "--all cannot be combined with a PXE directory", help: "lint them in separate runs")
      }
      return try await lintPXEDirectory(root, in: session)
    }
    request.requiresUnits = !skipsUnrelatedFiles
    guard let answer = try skipsUnrelatedFiles ? request.answerForCommit() : request.answer() else {
      return .done
    }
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

  /// Prints the findings about the generation that a PXE directory serves, and returns the exit status.
  private nonisolated(nonsending) func lintPXEDirectory(_ root: String, in session: Session) async throws
    -> ExitStatus
  {
    let check = try RootCheck(root)
    let report = await check.report(jobs: session.jobs)
    let answer = try request.answer(filtering: report, registry: check.registry)
    try session.write(answer.report, sources: answer.registry, failOn: answer.failOn)
    if let deeds = answer.deeds { session.tell(deeds) }
    return answer.isFailed ? .findings : .done
  }

  /// Returns where the units to lint are, or throws if the operands and options name none or contradict each other.
  private static func parseUnitPlaces(_ arguments: ParsedArguments, in session: Session) throws -> UnitPlaces
  {
    var units = UnitPlaces(profiles: session.profiles)
    units.paths = arguments.operands
    units.root = arguments.value(of: .root) ?? arguments.value(of: Options.package)
    units.isPackage = arguments.value(of: Options.package) != nil
    units.name = arguments.value(of: Options.name)
    units.nodes = arguments.values(of: Options.node)
    units.includesAllNodes = arguments.contains(.allNodes)
    units.project = session.places
    // A root is a whole tree already. A hook may pass both options.
    // A commit that only deletes files gives the hook no path.
    let isForCommit = arguments.contains(Options.preCommit) && !units.hasNodes
    if units.root == nil, !units.paths.isEmpty || isForCommit {
      units.tree = arguments.value(of: Options.within)
    }
    units.isClosed = arguments.contains(.closed)
    units.isOfUsers = arguments.contains(.user)
    guard !units.paths.isEmpty || units.root != nil || units.hasNodes || isForCommit else {
      throw CommandFailure.usage(
        "lint needs a path",
        help: FleetAdvice.help(forLinting: units.profiles, profiles: units.profiles)
          ?? "run `imagegen lint PATH`, or use --all, --node NODE, --root DIR or --package DIR")
    }
    if arguments.contains(Options.preCommit), arguments.value(of: Options.within) == nil {
      throw CommandFailure.usage(
        "--pre-commit needs --within", help: "add `--within .` to read the whole repository")
    }
    if units.includesAllNodes, !units.nodes.isEmpty {
      throw CommandFailure.usage("--all cannot be combined with --node", help: "remove one of them")
    }
    if units.isPackage, arguments.value(of: .root) != nil {
      throw CommandFailure.usage(
        "--package cannot be combined with --root",
        help: "use --root for a whole system, --package for a staging directory")
    }
    if let name = units.name, units.paths.count != 1 || !LintRequest.isInstalledName(name) {
      throw CommandFailure.usage(
        units.paths.count == 1
          ? "--name \(name) is not the name of a unit or drop-in" : "--name needs exactly one file",
        help: "run `imagegen lint --name web.service FILE`, or use a name such as web.service.d/limits.conf")
    }
    return units
  }
}
