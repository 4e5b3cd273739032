internal import CommandLineKit
internal import Deployment
internal import Diagnostics
internal import FleetAccess
internal import FleetModel
internal import Labs
internal import Pipeline

/// `imagegen deploy` sends releases or secrets to running nodes.
struct DeployCommand: RolloutCommand {
  static let spec: CommandSpec = .init(
    "deploy", summary: "install releases on running nodes, without losing a quorum",
    discussion: """
      Builds the nodes and prints which ones would change, in which order and why, with the warnings of check. At a \
      terminal it then asks for confirmation, which --yes skips; the only fleet's name can be left out, except with --yes. It copies \
      and checks all releases first, then updates them in steps. Of each service that restarts, one node goes first and \
      alone, then a third at a time; of a quorum group one voter at a time, and only while the others are ready. \
      A node whose new release does not work, or that can no longer be reached, rolls back automatically.
      """,
    usage: "[NODE... | --all]", operands: [.runningNodes],
    options: releaseSpecs + InstallCommand.installationSpecs.map(\.hidden) + modeSpecs
      + LegacyDeploySpelling.specs,
    examples: [
      .init("imagegen deploy etcd", "show what an update of the fleet would do; at a terminal, ask"),
      .init("imagegen deploy etcd --yes --canary node03", "do it, node03 first"),
      .init("imagegen deploy etcd --secrets-only --yes", "send renewed certificates, and keep the releases"),
    ])

  private static let releaseSpecs: [OptionSpec] =
    [.allNodes] + PlanOptions.specs + RolloutOptions.specs(includingOffline: true) + [
      OptionSpec("restore", help: "first restore the data that a node lacks, with its restore task"),
      // ND066 offers this option with its value wherever it has an effect.
      OptionSpec(
        "set-aside", .many("DIR"), help: "with --restore: move the files of this directory out of the way",
        isHidden: true),
      OptionSpec("start-empty", help: "let services start without their data"),
      OptionSpec("allow-downgrade", help: "install the release although the nodes have run a later one"),
      .replaceKey,
      // The plan offers this option with its value wherever it has an effect.
      OptionSpec(
        "overwrite-kept", .many("BEGINNING"),
        help: "replace the lines that this entry of `keep` leaves to a daemon with the profile's, once",
        isHidden: true),
      // The plan offers this option if a node demands more signatures.
      ToolTable.signatures.hidden,
      .rebuild.hidden,
      OptionSpec("variation", .one("NAME"), help: "in a lab: the release of a drill", isHidden: true),
      OptionSpec(
        "no-start", help: "in a lab: install the release for a drill, and start nothing", isHidden: true),
    ]

  private static let modeSpecs: [OptionSpec] = [
    OptionSpec(
      "secrets-only", help: "keep the releases, and send the secrets and certificates that exist now"),
    OptionSpec("resume", help: "continue the last rollout"),
  ]

  /// The ways to deal with data that a node lacks. The raw values are the names of the options.
  private enum MissingDataPolicy: String, CaseIterable {
    case restore
    case startEmpty = "start-empty"
  }

  private let nodes: NodeOperands
  let planning: PlanOptions
  let rollout: RolloutOptions
  let payload: RolloutPayload
  private var allowsDowngrade: Bool = false
  private var missingDataPolicy: MissingDataPolicy?
  private var directoriesToSetAside: [String] = []
  private var keptLinesToOverwrite: [String] = []
  /// The name of the release that a lab's drill deploys in place of the one in the profiles.
  private var variationName: String?
  private var startsUnits: Bool = true
  private var repeatedOptions: [String] = []

  init(_ session: Session) throws {
    let arguments = session.arguments
    payload = try Self.parsePayload(arguments)
    nodes = try NodeOperands(arguments.operands, arguments)
    planning = try PlanOptions(session)
    try arguments.rejectCombining("restore", with: "start-empty")
    if arguments.flag("set-aside"), !arguments.flag("restore") {
      throw CommandFailure.usage("--set-aside needs --restore", help: "add --restore, or remove --set-aside")
    }
    rollout = try RolloutOptions(arguments)
    allowsDowngrade = arguments.flag("allow-downgrade")
    missingDataPolicy = MissingDataPolicy.allCases.first { arguments.flag($0.rawValue) }
    directoriesToSetAside = arguments.values("set-aside").map { path in
      "/" + path.split(separator: "/").joined(separator: "/")
    }
    keptLinesToOverwrite = arguments.values("overwrite-kept")
    variationName = arguments.value("variation")
    startsUnits = !arguments.flag("no-start")
    guard startsUnits || Session.lab != nil else {
      throw CommandFailure.usage("only `imagegen lab drill` can use --no-start", help: "remove the option")
    }
    repeatedOptions =
      arguments.words(of: "overwrite-kept", "signatures", "set-aside")
      + arguments.givenFlags("allow-downgrade", "restore", "start-empty", "resume", "secrets-only")
  }

  private init(confirmedFor nodes: NodeOperands, rollout: RolloutOptions) {
    self.nodes = nodes
    self.rollout = rollout
    planning = PlanOptions(consent: ConsentOptions(assumesYes: true), isOffline: false)
    payload = .release
  }

  nonisolated(nonsending) func run(in session: Session) async throws -> ExitStatus {
    try await RolloutRunner.run(self, in: session).printResult()
  }

  /// Deploys to newly installed nodes without asking: an operator who has accepted the wipe wants the release too.
  ///
  /// - Returns: The runner that holds the result for printing.
  nonisolated(nonsending) static func deployFirstRelease(
    to names: [String], rollout: RolloutOptions = .init(), in session: Session
  ) async throws -> FleetRunner {
    // An empty list would select the whole fleet.
    guard !names.isEmpty else { throw CommandFailure.usage("deploy --yes needs a node, a fleet or --all") }
    let command = DeployCommand(confirmedFor: try NodeOperands(names, session.arguments), rollout: rollout)
    return try await RolloutRunner.run(
      command, in: session.reporting(as: spec.name), reportsProfileWarnings: false)
  }

  /// Loads the fleets that the operands name, and throws if the options do not suit them.
  func selectFleets(in session: Session) throws -> FleetSelection {
    var selection = try nodes.loadFleets(in: session)
    if payload == .secrets || !rollout.replacedKeys.isEmpty { selection = try selection.having(.secrets) }
    if let variationName {
      guard Session.lab != nil, let variation = Variation(variationName) else {
        throw CommandFailure.usage("only `imagegen lab drill` can use --variation", help: "remove the option")
      }
      selection.vary(variation.apply)
    }
    try rollout.validate(for: selection)
    if !keptLinesToOverwrite.isEmpty { try selection.requireOneFleet(for: "--overwrite-kept") }
    return selection
  }

  /// Returns the command line that makes the same plan for one fleet again.
  func repeatedCommand(for part: FleetSelection.Part) -> RepeatedCommand {
    RepeatedCommand(
      verb: .deploy,
      arguments: nodes.repeatedArguments(for: part) + rollout.repeatedArguments + repeatedOptions,
      decisions: rollout.decisions)
  }

  /// Makes the rollout send a release or only secrets, and applies options such as `--resume` and `--restore`.
  func configure(_ settings: inout DeploymentOptions, for fleet: ConnectedFleet) {
    settings.goal = payload == .secrets ? .secrets : .release
    settings.isResuming = payload == .lastBuild
    settings.allowsDowngrade = allowsDowngrade
    settings.startsUnits = startsUnits
    settings.overwrittenLinePrefixes = keptLinesToOverwrite
    settings.selectDataChoice { option in option == missingDataPolicy?.rawValue }
    settings.directoriesToSetAside = directoriesToSetAside
  }

  /// Throws a usage error if the option `mode`, such as `resume`, comes with a `deploy` option outside `allowed`.
  static func validateOptions(in arguments: ParsedArguments, forMode mode: String, allowing allowed: [String])
    throws
  {
    for option in spec.options.map(\.long) where option != mode && !allowed.contains(option) {
      try arguments.rejectCombining(option, with: mode)
    }
  }

  /// Returns whether to send a new release, the last build or only secrets, and rejects options that do not apply.
  private static func parsePayload(_ arguments: ParsedArguments) throws -> RolloutPayload {
    if arguments.flag("resume") {
      let buildOptions = ["offline", "signatures", "rebuild", "variation", "no-start"]
      let allowed = releaseSpecs.map(\.long).filter { !buildOptions.contains($0) }
      try validateOptions(in: arguments, forMode: "resume", allowing: allowed)
      return .lastBuild
    }
    if arguments.flag("secrets-only") {
      let allowed =
        PlanOptions.specs + RolloutOptions.specs(includingOffline: true) + [.allNodes, .replaceKey]
      try validateOptions(in: arguments, forMode: "secrets-only", allowing: allowed.map(\.long))
      return .secrets
    }
    if let option = InstallCommand.installationSpecs.map(\.long).first(where: arguments.flag) {
      throw CommandFailure.usage(
        "--\(option) is an option of install", help: "remove it, or see `imagegen install --help`")
    }
    return .release
  }
}
