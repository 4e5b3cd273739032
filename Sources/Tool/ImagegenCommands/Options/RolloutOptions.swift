internal import CommandLineKit
internal import Deployment
internal import Diagnostics
internal import FleetAccess
internal import FleetModel
internal import Pipeline

extension OptionSpec {
  static let canary: OptionSpec = .init("canary", .one("NODE"), help: "change this node first")
  static let atOnce: OptionSpec = .init(
    "at-once", .one("N|P%"),
    help:
      "maximum number of nodes of one service that restart together; default: rollout.at-once of the fleet, or a third"
  )
  static let together: OptionSpec = .init(
    "together", .many("GROUP"),
    help: "update all voters of this group in one step, for changes that old and new nodes cannot share")
  static let skip: OptionSpec = .init("skip", .many("RULE"), help: "skip a check on the nodes, such as ND041")
  static let offline: OptionSpec = .init(
    "offline", help: "plan without asking the nodes, from what was built last")
  static let allowFailed: OptionSpec = .init(
    "allow-failed", .many("UNIT"), help: "keep a release under which this unit fails or keeps restarting")
  static let reboot: OptionSpec = .init(
    "reboot", .choice(["never", "needed", "always"]), defaultValue: "never",
    help:
      "reboot the nodes, in the same order; needed: those with a new kernel, /run/reboot-required or an inhibited switch"
  )
  static let confirmWithin: OptionSpec = .init(
    "confirm-within", .one("TIME"),
    help:
      "time for a node to become ready before it rolls back; default: the longest start timeout plus 30s, at least 2min"
  )
}

/// The options that shape the steps of a rollout. An option that a command does not declare keeps its default.
struct RolloutOptions {
  /// Returns the declarations of `--canary` and the other rollout options, except `--replace-key`, in help order.
  static func specs(includingOffline: Bool) -> [OptionSpec] {
    var specs: [OptionSpec] = [
      .canary, .atOnce, .without, .interrupt, .together, .skip, .pin,
    ]
    if includingOffline {
      specs.append(.offline)
    }
    return specs + [
      .allowFailed, .reboot, .confirmWithin,
    ]
  }

  private static let confirmationTimeoutRange: ClosedRange<Int> = 15...86_400
  private static let decisionOptions: [OptionSpec] = [
    .without, .interrupt, .together, .atOnce, .skip, .allowFailed, .reboot, .confirmWithin,
  ]

  private let excludedNodes: [String]
  private let interruptedGroups: [String]
  private var groupsUpdatedTogether: [String] = []
  private var canary: String?
  private var atOnce: AtOnce?
  private var skippedRules: [String] = []
  private var unitsAllowedToFail: [String] = []
  private var reboot: DeploymentOptions.RebootPolicy = .never
  private var confirmationTimeoutInSeconds: Int?
  private(set) var pins: [HostKeyPin] = []
  private(set) var replacedKeys: [String] = []
  /// The options that also hold for the next rollout, and that every offered rollout therefore repeats.
  let decisions: [CommandSuggestions.PersistentOption]
  /// The options that only a repetition of the same command needs.
  private(set) var repeatedArguments: [String] = []

  /// The `--without` options, which are the only `decisions` that `secrets adopt` and `secrets recover` accept.
  var exclusions: [CommandSuggestions.PersistentOption] {
    excludedNodes.map { (OptionSpec.without.long, $0) }
  }

  init(excludedNodes: [String] = [], interruptedGroups: [String] = []) {
    self.excludedNodes = excludedNodes
    self.interruptedGroups = interruptedGroups
    decisions =
      excludedNodes.map { (OptionSpec.without.long, $0) }
      + interruptedGroups.map { (OptionSpec.interrupt.long, $0) }
  }

  init(_ arguments: ParsedArguments) throws {
    excludedNodes = arguments.values(of: .without)
    interruptedGroups = arguments.values(of: .interrupt)
    decisions = Self.decisionOptions.filter(arguments.contains).flatMap { option in
      arguments.values(of: option).map { (option: option.long, value: $0) }
    }
    groupsUpdatedTogether = arguments.values(of: .together)
    canary = arguments.value(of: .canary)
    if let canary, excludedNodes.contains(canary) {
      throw CommandFailure.usage("--canary and --without both name \(canary)", help: "remove one of them")
    }
    skippedRules = arguments.values(of: .skip)
    try skippedRules.forEach(Self.requireSkippableRule)
    pins = try HostKeyPin.parseAll(in: arguments)
    atOnce = try arguments.parseAtOnce()
    confirmationTimeoutInSeconds = try arguments.value(of: .confirmWithin).map(Self.parseConfirmationTimeout)
    unitsAllowedToFail = arguments.values(of: .allowFailed)
    reboot = arguments.value(of: .reboot).flatMap(DeploymentOptions.RebootPolicy.init) ?? .never
    replacedKeys = arguments.values(of: .replaceKey)
    repeatedArguments = arguments.repeatedArguments(for: .canary, .replaceKey)
  }

  /// Throws a usage error if an option names a node, a group or a secret while several fleets are selected.
  ///
  /// Such a name belongs to one fleet, so the second fleet would reject it after the first has changed.
  func validate(for selection: FleetSelection) throws {
    if canary != nil { try selection.requireOneFleet(for: "--canary") }
    if !excludedNodes.isEmpty { try selection.requireOneFleet(for: "--without") }
    if !interruptedGroups.isEmpty { try selection.requireOneFleet(for: "--interrupt") }
    if !groupsUpdatedTogether.isEmpty { try selection.requireOneFleet(for: "--together") }
    if !pins.isEmpty { try selection.requireOneFleet(for: "--pin") }
    if !replacedKeys.isEmpty { try selection.requireOneFleet(for: "--replace-key") }
  }

  /// Looks up the nodes, groups and secrets that the options name, and returns the settings for planning a rollout.
  ///
  /// - Parameter configure: Adds the settings that are specific to the command.
  func resolve(
    for nodes: [Name], in connectedFleet: ConnectedFleet, jobs: Int,
    configure: (inout DeploymentOptions) throws -> Void = { _ in }
  ) throws -> DeploymentOptions {
    let fleet = connectedFleet.model
    var settings = DeploymentOptions()
    settings.secrets.replacedKeys = try fleet.resolveSecrets(replacedKeys)
    try configure(&settings)
    settings.excludedNodes = Set(try excludedNodes.map { try connectedFleet.node(named: $0).name })
    settings.nodes = Set(nodes).subtracting(settings.excludedNodes)
    settings.canary = try canary.map { try connectedFleet.node(named: $0).name }
    settings.interruptibleGroups = try fleet.resolveGroups(interruptedGroups + groupsUpdatedTogether)
    settings.simultaneousGroups = try fleet.resolveGroups(groupsUpdatedTogether)
    settings.atOnce = atOnce ?? fleet.atOnce?.value
    settings.jobs = jobs
    settings.skippedRules = skippedRules
    settings.allowedFailures = Set(try unitsAllowedToFail.map { try connectedFleet.waivableUnit(named: $0) })
    settings.rebootPolicy = reboot
    settings.confirmWithin = confirmationTimeoutInSeconds
    return settings
  }

  /// Throws a usage error unless `--skip` accepts this rule code.
  private static func requireSkippableRule(_ code: String) throws {
    let isNodeRule = code.hasPrefix("ND") && Int(code.dropFirst(2)) != nil
    guard isNodeRule || DeploymentOptions.toolRules.contains(code) else {
      throw CommandFailure.usage(
        "--skip needs a rule of the nodes such as ND041, not \(code)", help: "use the code of a refusal")
    }
  }

  /// Returns the value of `--confirm-within` in seconds.
  private static func parseConfirmationTimeout(_ text: String) throws -> Int {
    guard let seconds = Int(text) ?? TimeSpan(text).map({ $0.milliseconds / 1000 }),
      confirmationTimeoutRange.contains(seconds)
    else {
      throw CommandFailure.usage(
        "--confirm-within needs a time from 15s to 24h, not \(text)", help: "use, for example: 5min")
    }
    return seconds
  }
}
