internal import CommandLineKit
internal import Deployment
internal import Diagnostics
internal import Labs
internal import FleetModel

/// The arguments of `deploy` and `rollback`.
struct DeployOptions {
  private let arguments: ParsedArguments
  let nodes: NodeOperands
  /// The version to go back to.
  private let version: String?
  private var confirmWithin: Int?
  private var atOnce: AtOnce?
  private(set) var pins: [(node: String, fingerprint: String)] = []

  var isAnswered: Bool { arguments.flag("yes") }
  var isOffline: Bool { arguments.flag("offline") }
  /// Whether a person who sees the plan may say yes to it.
  var mayAsk: Bool { !isAnswered && !isOffline && !arguments.flag("dry-run") }
  private var isRollback: Bool { arguments.verb == "rollback" || arguments.flag("rollback") }
  /// The node that leaves its clusters.
  var removed: String? { arguments.value("remove") }
  /// Whether the results are written again first.
  var builds: Bool {
    !isRollback && !["offline", "resume", "remove", "upgrade", "restart"].contains(where: arguments.flag)
      && !secrets.recovers
  }
  /// Whether it is a rollout or a rollback, whose result the hook gets.
  var rollsOut: Bool { removed == nil && !secrets.recovers }
  var secrets: SecretOptions { SecretOptions(arguments: arguments) }

  /// What to type for the same plan. It names the fleet, which `--yes` needs.
  func words(for fleet: Fleet) -> [String] {
    let operands =
      (nodes.isImplied ? [fleet.name.value.description] : nodes.words) + [version].compactMap(\.self)
    return operands + arguments.words(of: "canary", "remove", "restart") + secrets.words
      + ["allow-downgrade", "secrets-only", "upgrade", "resume", "rollback", "yes"].filter(arguments.flag).map
    {
      "--" + $0
    }
  }

  /// Options that hold for the next rollout as well.
  var decisions: [String] {
    arguments.words(
      of: "without", "interrupt", "together", "at-once", "skip", "allow-failed", "reboot", "confirm-within")
  }

  private static let otherGoals: [String] =
    ["resume", "rollback", "secrets-only", "remove", "allow-downgrade", "install"]
    + SecretOptions.options.map(\.long)

  /// Options, and those that have no effect beside them.
  private static let conflicts = [
    ("upgrade", otherGoals + ["restart"]), ("restart", otherGoals),
    ("offline", ["yes", "resume", "rollback", "pin", "remove"]), ("resume", ["rollback", "secrets-only"]),
    ("rollback", ["secrets-only"]), ("allow-downgrade", ["rollback", "secrets-only", "remove"]),
    (
      "remove",
      [
        "all", "resume", "rollback", "secrets-only", "canary", "without", "interrupt", "together", "skip",
        "reboot", "confirm-within", "at-once", "allow-failed",
      ]
    ),
  ]

  /// Whether a word has the form of a commit, or of the beginning of a store path's hash.
  private static func isHash(_ word: String) -> Bool {
    let suffix = ["-dirty", Release.changesSuffix].first(where: word.hasSuffix)
    let commit = word.dropLast(suffix?.count ?? 0)
    return commit.count >= 7 && commit.allSatisfy(\.isHexDigit)
      || word.count == 8 && word.allSatisfy { "0123456789abcdfghijklmnpqrsvwxyz".contains($0) }
  }

  /// - Parameter isKnown: Whether a word names a node or a fleet.
  init(_ arguments: ParsedArguments, isKnown: (String) -> Bool = { _ in true }) throws(CommandFailure) {
    self.arguments = arguments
    // Names of nodes and fleets have no dots.
    let last = arguments.operands.last ?? ""
    let hasVersion =
      arguments.verb == "rollback" && (last.contains(".") || Self.isHash(last) && !isKnown(last))
    if arguments.verb == "rollback", !hasVersion, let name = last.split(separator: "/").last,
      Name(String(name)) == nil
    {
      throw .usage(
        "`\(last)` is not a node, a version or a commit's hash",
        help: "run `imagegen history` to see what the nodes can return to")
    }
    version = hasVersion ? arguments.operands.last : nil
    nodes = try NodeOperands(
      Array(arguments.operands.dropLast(hasVersion ? 1 : 0)), arguments, harmful: ["remove"],
      rest: hasVersion ? [last] : [])
    if isAnswered, arguments.flag("dry-run"), !arguments.flag("install") {
      throw .usage("--dry-run cannot be combined with --yes", help: "remove one of them")
    }
    for (option, others) in Self.conflicts + SecretOptions.conflicts where arguments.flag(option) {
      if let other = others.first(where: arguments.flag) {
        throw .usage("--\(option) cannot be combined with --\(other)", help: "remove one of them")
      }
    }
    if let canary = arguments.value("canary"), arguments.values("without").contains(canary) {
      throw .usage("--canary and --without both name \(canary)", help: "remove one of them")
    }
    if let rule = arguments.values("skip").first(where: { !$0.hasPrefix("ND") || Int($0.dropFirst(2)) == nil }
    ) {
      throw .usage(
        "--skip needs a rule of the nodes such as ND041, not \(rule)", help: "use the code of a refusal")
    }
    for word in arguments.values("pin") {
      let parts = word.split(separator: "=", maxSplits: 1).map(String.init)
      guard parts.count == 2, parts[1].hasPrefix("SHA256:") else {
        throw .usage(
          "--pin needs NODE=SHA256:…, not \(word)",
          help: "run `imagegen deploy` without --pin to see the keys")
      }
      pins.append((parts[0], parts[1]))
    }
    if let word = arguments.value("at-once") {
      atOnce = AtOnce(word)
      guard atOnce != nil else {
        throw .usage("--at-once needs \(AtOnce.expected), not \(word)", help: "use, for example: 25%")
      }
    }
    if let word = arguments.value("confirm-within") {
      guard let seconds = Int(word) ?? TimeSpan(word).map({ $0.milliseconds / 1000 }),
        (15...86_400).contains(seconds)
      else {
        throw .usage(
          "--confirm-within needs a time from 15s to 24h, not \(word)", help: "use, for example: 5min")
      }
      confirmWithin = seconds
    }
  }

  /// The release that a drill asks for in place of the profiles'.
  func variation() throws(CommandFailure) -> Variation? {
    guard let word = arguments.value("variation") else { return nil }
    guard Session.lab != nil, let variation = Variation(word) else {
      throw .usage("only `imagegen lab drill` can use --variation", help: "remove the option")
    }
    return variation
  }

  /// Names of nodes and groups are one fleet's: another would refuse them after the first has changed.
  func check(fleets: Int) throws(CommandFailure) {
    let named =
      (["canary", "without", "interrupt", "together", "pin", "remove", "restart"]
      + SecretOptions.options.map(\.long))
      .first(where: arguments.flag)
    guard fleets > 1, let named else { return }
    throw .usage("--\(named) cannot be used with several fleets", help: "deploy one fleet at a time")
  }

  /// What the options mean for a fleet.
  func choices(for deployment: FleetDeployment, nodes: [Name], jobs: Int) throws(CommandFailure)
    -> DeploymentChoices
  {
    var choices = DeploymentChoices()
    choices.goal =
      isRollback ? .rollback : arguments.flag("secrets-only") ? .secrets : .release
    if arguments.flag("upgrade") { choices.goal = .upgrade }
    if arguments.flag("restart") {
      choices.goal = .restart(
        Set(
          try arguments.values("restart").map { word throws(CommandFailure) in
            try deployment.restartable(word)
          }))
    }
    choices.secrets = try secrets.choices(for: deployment.fleet)
    if !choices.secrets.restored.isEmpty { choices.goal = .secrets }
    if arguments.verb == "rollback" { choices.destination = version.map { .version($0) } ?? .previous }
    choices.resumes = arguments.flag("resume")
    choices.allowsDowngrade = arguments.flag("allow-downgrade")
    for word in arguments.values("without") { choices.without.insert(try deployment.node(word).name) }
    choices.nodes = Set(nodes).subtracting(choices.without)
    if let word = arguments.value("canary") { choices.canary = try deployment.node(word).name }
    for word in arguments.values("interrupt") + arguments.values("together") {
      guard let name = Name(word), deployment.fleet.groups[name] != nil else {
        let known = deployment.fleet.groups.keys.map(\.description).sorted()
        throw CommandFailure(
          status: .findings, message: "\(deployment.fleet.name.value) has no quorum group \(word)",
          help: known.isEmpty ? "remove the option" : "use one of: \(known.joined(separator: ", "))")
      }
      choices.interrupted.insert(name)
      if arguments.values("together").contains(word) { choices.together.insert(name) }
    }
    choices.atOnce = atOnce ?? deployment.fleet.atOnce?.value
    choices.jobs = jobs
    choices.skipped = arguments.values("skip")
    for word in arguments.values("allow-failed") {
      choices.allowedFailures.insert(try deployment.waivableUnit(word))
    }
    choices.reboot = arguments.value("reboot").flatMap(DeploymentChoices.Reboot.init) ?? .never
    choices.confirmWithin = confirmWithin
    return choices
  }
}
