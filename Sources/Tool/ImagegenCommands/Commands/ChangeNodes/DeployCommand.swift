internal import CommandLineKit
internal import Deployment
internal import Diagnostics
internal import FleetAccess
internal import Labs
internal import Pipeline
internal import Profiles

/// `imagegen deploy` sends releases or secrets to running nodes.
struct DeployCommand: RolloutCommand {
  enum Options {
    static let restore: OptionSpec = .init(
      "restore", help: "first restore the data that a node lacks, with its restore task")
    static let setAside: OptionSpec = .init(
      "set-aside", .many("DIR"), help: "with --restore: move the files of this directory out of the way",
      isHidden: true)
    static let startEmpty: OptionSpec = .init("start-empty", help: "let services start without their data")
    static let allowDowngrade: OptionSpec = .init(
      "allow-downgrade", help: "install the release although the nodes have run a later one")
    static let overwriteKept: OptionSpec = .init(
      "overwrite-kept", .many("BEGINNING"),
      help: "replace the lines that this entry of `keep` leaves to a daemon with the profile's, once",
      isHidden: true)
    static let variation: OptionSpec = .init(
      "variation", .one("NAME"), help: "in a lab: the release of a drill", isHidden: true)
    static let noStart: OptionSpec = .init(
      "no-start", help: "in a lab: install the release for a drill, and start nothing", isHidden: true)
    static let secretsOnly: OptionSpec = .init(
      "secrets-only", help: "keep the releases, and send the secrets and certificates that exist now")
    static let resume: OptionSpec = .init("resume", help: "continue the last rollout")
  }

  static let spec: CommandSpec = .init(
    "deploy", summary: "install releases on running nodes, without losing a quorum",
    discussion: """
      Builds the nodes and prints which ones would change, in which order and why, with the warnings of check. At a \
      terminal it then asks for confirmation, which --yes skips; the only fleet's name can be left out, except with --yes. It copies \
      and checks all releases first, then updates them in steps. Of each service that restarts, one node goes first and \
      alone, then a third at a time; of a quorum group one voter at a time, and only while the others are ready. \
      A node whose new release does not work, or that can no longer be reached, rolls back automatically.
      """,
    usage: "[NODE... | --all]", operands: [.nodes],
    options: releaseSpecs + modeSpecs,
    examples: [
      .init("imagegen deploy etcd", "show what an update of the fleet would do; at a terminal, ask"),
      .init("imagegen deploy etcd --yes --canary node03", "do it, node03 first"),
      .init("imagegen deploy etcd --secrets-only --yes", "send renewed certificates, and keep the releases"),
    ])

  static let scope: CommandScope = .fleet
  static let commonOptions: CommonOptions = .all

  private static let releaseSpecs: [OptionSpec] =
    [.allNodes] + PlanOptions.specs + RolloutOptions.specs(includingOffline: true) + [
      Options.restore,
      // ND066 offers this option with its value wherever it has an effect.
      Options.setAside, Options.startEmpty, Options.allowDowngrade, .replaceKey,
      // The plan offers this option with its value wherever it has an effect.
      Options.overwriteKept,
      // The plan offers this option if a node demands more signatures.
      .signatures.hidden, .rebuild.hidden, Options.variation, Options.noStart,
    ]

  private static let modeSpecs: [OptionSpec] = [
    Options.secretsOnly, Options.resume,
  ]

  /// The ways to deal with data that a node lacks.
  private static let missingDataOptions: [OptionSpec] = [Options.restore, Options.startEmpty]

  private let nodes: NodeOperands
  let planning: PlanOptions
  let rollout: RolloutOptions
  let payload: RolloutPayload
  private(set) var build: BuildOptions = .init()
  private var allowsDowngrade: Bool = false
  private var missingDataOption: OptionSpec?
  private var directoriesToSetAside: [String] = []
  private var keptLinesToOverwrite: [String] = []
  /// The name of the release that a lab's drill deploys in place of the one in the profiles.
  private var variationName: String?
  private var startsUnits: Bool = true
  private var repeatedOptions: [String] = []

  init(_ arguments: ParsedArguments, in session: Session) throws {
    payload = try Self.parsePayload(arguments)
    nodes = try NodeOperands(arguments, in: session)
    planning = try PlanOptions(arguments, in: session)
    try arguments.rejectCombining(Options.restore, with: Options.startEmpty)
    if arguments.contains(Options.setAside), !arguments.contains(Options.restore) {
      throw CommandFailure.usage("--set-aside needs --restore", help: "add --restore, or remove --set-aside")
    }
    rollout = try RolloutOptions(arguments)
    build = BuildOptions(arguments)
    allowsDowngrade = arguments.contains(Options.allowDowngrade)
    missingDataOption = arguments.firstGiven(of: Self.missingDataOptions)
    directoriesToSetAside = arguments.values(of: Options.setAside).map { path in
      "/" + path.split(separator: "/").joined(separator: "/")
    }
    keptLinesToOverwrite = arguments.values(of: Options.overwriteKept)
    variationName = arguments.value(of: Options.variation)
    startsUnits = !arguments.contains(Options.noStart)
    guard startsUnits || Session.lab != nil else {
      throw CommandFailure.usage("only `imagegen lab drill` can use --no-start", help: "remove the option")
    }
    repeatedOptions =
      arguments.repeatedArguments(for: Options.overwriteKept, .signatures, Options.setAside)
      + arguments.repeatedArguments(
        for: Options.allowDowngrade, Options.restore, Options.startEmpty, Options.resume, Options.secretsOnly)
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
    let command = DeployCommand(confirmedFor: NodeOperands(names: names, in: session), rollout: rollout)
    return try await RolloutRunner.run(
      command, in: session.reporting(as: spec.name), reportsProfileWarnings: false)
  }

  /// Loads the fleets that the operands name, and throws if the options do not suit them.
  func selectFleets(in session: Session) throws -> FleetSelection {
    var selection = try nodes.loadFleets(in: session, reading: payload == .secrets ? .lenient : .strict)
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
    settings.selectDataChoice { option in option == missingDataOption?.long }
    settings.directoriesToSetAside = directoriesToSetAside
  }

  /// Throws a usage error if the option `mode`, such as `--resume`, comes with a `deploy` option outside `allowed`.
  private static func validateOptions(
    in arguments: ParsedArguments, forMode mode: OptionSpec, allowing allowed: [OptionSpec]
  ) throws {
    for option in spec.options.excluding(allowed + [mode]) {
      try arguments.rejectCombining(option, with: mode)
    }
  }

  /// Returns whether to send a new release, the last build or only secrets, and rejects options that do not apply.
  private static func parsePayload(_ arguments: ParsedArguments) throws -> RolloutPayload {
    if arguments.contains(Options.resume) {
      let buildOptions: [OptionSpec] = [.offline, .signatures, .rebuild, Options.variation, Options.noStart]
      let allowed = releaseSpecs.excluding(buildOptions)
      try validateOptions(in: arguments, forMode: Options.resume, allowing: allowed)
      return .lastBuild
    }
    if arguments.contains(Options.secretsOnly) {
      let allowed =
        PlanOptions.specs + RolloutOptions.specs(includingOffline: true) + [.allNodes, .replaceKey]
      try validateOptions(in: arguments, forMode: Options.secretsOnly, allowing: allowed)
      return .secrets
    }
    return .release
  }
}
