internal import CommandLineKit
internal import Deployment
internal import Diagnostics
internal import Labs
internal import FleetModel
internal import Pipeline

/// The arguments of a job on running nodes.
struct DeployOptions {
  private let arguments: ParsedArguments
  let job: RolloutJob
  let operands: JobOperands
  /// What was given and has no effect.
  let notes: [String]
  private var confirmWithin: Int?
  private var atOnce: AtOnce?
  private(set) var pins: [(node: String, fingerprint: String)] = []

  var isAnswered: Bool { arguments.flag("yes") }
  var isOffline: Bool { arguments.flag("offline") }
  var removal: MemberRemoval.Scope {
    job == .remove ? .host(discarding: arguments.values("discard-secret")) : .clusters
  }
  private var isDeploy: Bool { arguments.verb == RolloutJob.release.verb }
  /// Whether a person who sees the plan may say yes to it. `deploy` has only ever asked before a rollout.
  var mayAsk: Bool { !isAnswered && !isOffline && !arguments.flag("dry-run") && (job.isRollout || !isDeploy) }
  /// Whether the results are written again first.
  var builds: Bool { job.usesProfiles && job != .resume && !isOffline }
  var isAboutSecrets: Bool {
    [.sendSecrets, .restoreSecrets, .recoverSecrets, .adoptNodes].contains(job)
      || arguments.flag("replace-key")
  }
  private var takesLastBack: Bool { job == .rollback && (isDeploy || arguments.flag("last")) }

  /// What follows the job's verb for the same plan.
  func words(for part: FleetSelection.Part) -> [String] {
    let selector: [String] =
      job.verb == RolloutJob.release.verb && job != .leaveClusters
      ? [job.selector].compactMap(\.self) : takesLastBack ? ["last"] : []
    let flags: [String] = read(["allow-downgrade", "restore", "start-empty"]) + selector + read(["yes"])
    return operands.words(for: part)
      + arguments.words(
        of: "canary", "replace-key", "overwrite-kept", "discard-secret", "signatures", "set-aside")
      + flags.map { "--" + $0 }
  }

  /// Options that hold for the next rollout as well.
  var decisions: [NextCommands.Decision] {
    read(["without", "interrupt", "together", "at-once", "skip", "allow-failed", "reboot", "confirm-within"])
      .flatMap { option in arguments.values(option).map { (option: option, value: $0) } }
  }

  /// Those of these options that were given, and that the job reads.
  private func read(_ options: [String]) -> [String] {
    options.filter { arguments.flag($0) && job.options.contains($0) }
  }

  /// Options that need the nodes.
  private static let online: [String] = ["yes", "pin", "replace-key"]

  /// - Parameter isKnown: Whether a word names a node or a fleet.
  init(_ arguments: ParsedArguments, isKnown: (String) -> Bool = { _ in true }) throws(CommandFailure) {
    self.arguments = arguments
    job = RolloutJob(arguments)
    notes = try job.notes(on: arguments)
    operands = try JobOperands(of: job, arguments, isKnown: isKnown)
    if isAnswered, arguments.flag("dry-run"), job != .install {
      throw .usage("--dry-run cannot be combined with --yes", help: "remove one of them")
    }
    if isOffline, let other = Self.online.first(where: arguments.flag) {
      throw .usage("--offline cannot be combined with --\(other)", help: "remove one of them")
    }
    if arguments.flag("restore"), arguments.flag("start-empty") {
      throw .usage("--restore cannot be combined with --start-empty", help: "remove one of them")
    }
    if arguments.flag("set-aside"), !arguments.flag("restore") {
      throw .usage("--set-aside needs --restore", help: "add --restore, or remove --set-aside")
    }
    if let canary = arguments.value("canary"), arguments.values("without").contains(canary) {
      throw .usage("--canary and --without both name \(canary)", help: "remove one of them")
    }
    let skipped: [String] = arguments.values("skip").filter {
      !DeploymentChoices.ownWaivers.contains($0)
    }
    if let rule = skipped.first(where: { !$0.hasPrefix("ND") || Int($0.dropFirst(2)) == nil }) {
      throw .usage(
        "--skip needs a rule of the nodes such as ND041, not \(rule)", help: "use the code of a refusal")
    }
    for word in arguments.values("pin") {
      let parts = word.split(separator: "=", maxSplits: 1).map(String.init)
      guard parts.count == 2, parts[1].hasPrefix("SHA256:") else {
        throw .usage(
          "--pin needs NODE=SHA256:…, not \(word)",
          help: "run `\(imagegen: .deploy)` without --pin to see the keys")
      }
      pins.append((parts[0], parts[1]))
    }
    atOnce = try arguments.atOnce()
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
    guard fleets > 1 else { return }
    if let named = ["canary", "without", "interrupt", "together", "pin", "replace-key", "overwrite-kept"]
      .first(
        where: arguments.flag)
    {
      throw .usage("--\(named) cannot be used with several fleets", help: "name one fleet at a time")
    }
    guard operands.subjects.isEmpty, job.takesAllNodes else {
      throw .usage("\(job.verb) cannot be used with several fleets", help: "name one fleet at a time")
    }
  }

  /// What the options mean for a fleet.
  func choices(for deployment: FleetDeployment, nodes: [Name], jobs: Int) throws(CommandFailure)
    -> DeploymentChoices
  {
    var choices = DeploymentChoices()
    choices.secrets.replacedKeys = try Self.secrets(arguments.values("replace-key"), of: deployment.fleet)
    switch job {
    case .release, .install, .leaveClusters, .remove, .eject: break
    case .resume: choices.resumes = true
    case .sendSecrets: choices.goal = .secrets
    case .upgrade: choices.goal = .upgrade
    case .restart: choices.goal = .restart(Set(try operands.subjects.map(deployment.restartable)))
    case .rollback:
      choices.goal = .rollback
      choices.destination =
        takesLastBack ? .beforeLastRollout : operands.version.map { .version($0) } ?? .previous
    case .restoreSecrets:
      choices.goal = .secrets
      choices.secrets.restored = try Self.secrets(operands.subjects, of: deployment.fleet)
    case .recoverSecrets:
      choices.secrets.recovered = try Self.secrets(operands.subjects, of: deployment.fleet)
    case .adoptNodes: choices.secrets.startsAnew = true
    }
    choices.allowsDowngrade = !read(["allow-downgrade"]).isEmpty
    for word in arguments.values("without") { choices.without.insert(try deployment.node(word).name) }
    choices.nodes = Set(nodes).subtracting(choices.without)
    if let word = arguments.value("canary") { choices.canary = try deployment.node(word).name }
    for word in arguments.values("interrupt") + arguments.values("together") {
      let name: Name = try deployment.fleet.group(word)
      choices.interrupted.insert(name)
      if arguments.values("together").contains(word) { choices.together.insert(name) }
    }
    choices.atOnce = atOnce ?? deployment.fleet.atOnce?.value
    choices.overwritten = arguments.values("overwrite-kept")
    choices.chooseData(by: arguments.flag)
    choices.directoriesToSetAside = arguments.values("set-aside").map {
      "/" + $0.split(separator: "/").joined(separator: "/")
    }
    choices.jobs = jobs
    choices.skipped = arguments.values("skip")
    for word in arguments.values("allow-failed") {
      choices.allowedFailures.insert(try deployment.waivableUnit(word))
    }
    choices.reboot = arguments.value("reboot").flatMap(DeploymentChoices.Reboot.init) ?? .never
    choices.confirmWithin = confirmWithin
    return choices
  }

  private static func secrets(_ words: [String], of fleet: Fleet) throws(CommandFailure) -> Set<Name> {
    var names = Set<Name>()
    for word in words {
      guard let name = Name(String(word.trimmingPrefix("\(fleet.name.value)/"))), fleet.secrets[name] != nil
      else {
        let nearest = Suggestion.nearest(to: word, in: fleet.secrets.keys.map(\.description).sorted())
        throw CommandFailure(
          status: .findings, message: "\(fleet.name.value) has no secret \(word)",
          help: nearest.map { "did you mean \($0)?" } ?? "use a name that fleet.yaml has under `secrets`")
      }
      names.insert(name)
    }
    return names
  }
}

extension ParsedArguments {
  func atOnce() throws(CommandFailure) -> AtOnce? {
    guard let word = value("at-once") else { return nil }
    guard let limit = AtOnce(word) else {
      throw .usage("--at-once needs \(AtOnce.expected), not \(word)", help: "use, for example: 25%")
    }
    return limit
  }
}

extension Fleet {
  /// The quorum group that an option names.
  func group(_ word: String) throws(CommandFailure) -> Name {
    if let group = Name(word), groups[group] != nil { return group }
    let known: [String] = groups.keys.map(\.description).sorted()
    throw CommandFailure(
      status: .findings, message: "\(name.value) has no quorum group \(word)",
      help: known.isEmpty ? "remove the option" : "use one of: \(known.joined(separator: ", "))")
  }
}
