internal import BundleReading
internal import Bundles
internal import Encodings
public import InstallerCalls

/// The program `imagegen-install`: one verb, its words, an exit status.
public enum InstallerProgram {
  /// The program's version: that of the tool it comes with.
  public static let version = "0.5.0"

  /// A verb of the command line.
  struct Verb {
    let name: String
    /// Its operand, how many it takes at least and at most.
    let operand: String
    let least: Int
    let most: Int
    let text: String

    init(_ name: String, _ operand: String, _ least: Int, _ most: Int, _ text: String) {
      (self.name, self.operand, self.least, self.most, self.text) = (name, operand, least, most, text)
    }

    /// Its line of the help.
    var line: String {
      let words = operand.isEmpty ? name : "\(name) \(operand)"
      return "  " + words + String(repeating: " ", count: max(2, 20 - words.utf8.count)) + text
    }
  }

  private static let filter: Verb = Verb(
    "blank", "PATH...", 0, 4096, "copy standard input without the secrets that the node keeps, or has at PATH"
  )

  /// Whether a command goes on when its connection is lost. A filter ends with its reader, and so ends what it reads.
  public static func outlivesClient(_ words: [String]) -> Bool { words.first != filter.name }

  static let verbs: [Verb] = [
    Verb("verify", "BUNDLE", 1, 1, "check signature, manifest and all digests; writes nothing"),
    Verb("check", "BUNDLE", 0, 1, "check whether this node can run the bundle; writes nothing"),
    Verb("plan", "BUNDLE", 0, 1, "show what `install` would change; writes nothing"),
    Verb("missing", "", 0, 0, "print those digests of standard input whose content no kept release has"),
    Verb("stage", "BUNDLE", 1, 1, "verify, check and write the release, and do not switch to it"),
    Verb(
      "install", "BUNDLE", 1, 1, "verify, check, install and start the release; roll back if a service fails"),
    Verb("confirm", "RELEASE", 1, 1, "keep the release that `install --confirm-within` installed"),
    Verb("secrets", "", 0, 0, "replace secrets of the active release with those in --from DIR"),
    Verb("rollback", "", 0, 0, "return to the previous release, or --to another one; secrets stay"),
    Verb("releases", "", 0, 0, "list the releases that this node keeps for a rollback"),
    Verb("upgrade", "", 0, 0, "upgrade the node's packages, and restart nothing"),
    Verb(
      "restart", "UNIT...", 1, 4096, "restart units of the active release, and wait for their liveness checks"
    ),
    Verb(
      "restore", "DATA...", 1, 4096, "print which of these wait for a restore, and empty their directories"),
    Verb("restored", "DATA...", 1, 4096, "give restored data to its services, and let them start"),
    Verb("fill", "PATH...", 1, 4096, "render files of the active release that have secrets or kept lines"),
    Verb("view", "RELEASE", 1, 1, "show the staged release at its paths, in a mount namespace of your own"),
    Verb("probe", "JSON...", 1, 64, "run these health checks once; print why one fails, and exit with 1"),
    Verb("hold", "RUN", 0, 1, "take or renew the lease of this node for --for TIME; --end RUN ends it"),
    Verb("status", "", 0, 0, "show the active release"),
    Verb("attest", "", 0, 0, "show what differs from the signed release"),
    filter,
    Verb("recover", "", 0, 0, "finish or undo an interrupted run, and start services that should run"),
    Verb("gc", "", 0, 0, "delete releases other than the active and the previous one"),
    Verb("remove", "", 0, 0, "stop the services, and delete releases, secrets and this program"),
    Verb("eject", "", 0, 0, "turn the active release into plain files, and uninstall this program"),
    Verb(
      "kexec", "FILE...", 1, 3, "load KERNEL INITRD COMMAND-LINE; `kexec start` starts it without a shutdown"),
    Verb("detect", "", 0, 0, "first boot: exit with 0 to bootstrap, 1 to join, 2 if misconfigured"),
    Verb(
      "health", "STEP", 0, 1,
      "wait until a service is healthy, or all without STEP; exits with 0, or 1 on timeout"),
    Verb("join", "STEP", 1, 1, "join the cluster; exits with 0 if joined, 1 if not, 2 if already a member"),
    Verb("bootstrap", "STEP", 1, 1, "wait for the cluster that this node forms; same exit status as join"),
    Verb("setup", "STEP", 1, 1, "create first accounts and tokens, once"),
    Verb("cluster-health", "", 0, 0, "check every endpoint, membership and quorum"),
  ]

  /// Runs a command line, the words behind the program's name. `isJournal`: what is said goes to the journal, so as
  /// JSON lines. `credentials`: the folder of the unit's credentials.
  public static func run(
    _ words: [String], calls: any InstallerCalls, isJournal: Bool = false, credentials: String? = nil,
    write: @escaping ([UInt8], Bool) -> Void
  ) -> Int32 {
    // These two texts are the program's own, and need no console to clean them.
    if words.contains("--help") || words.first == "help" {
      for line in help { write(Array("\(line)\n".utf8), false) }
      return ExitCode.done.rawValue
    }
    if words.contains("--version") {
      write(Array("imagegen-install \(version)\n".utf8), false)
      return ExitCode.done.rawValue
    }
    let console = Console(calls: calls, write: write)
    console.isJSON = isJournal || words.contains("--json")
    // Who waits for a step of the first boot knows its own statuses alone.
    let step = words.lazy.compactMap { FirstBootVerb($0) }.first
    let faulty = step?.faulty ?? ExitCode.usage.rawValue
    switch InstallOptions.read(words) {
    case .failure(let error): return usage(error.message, console, faulty)
    case .success(let options):
      options.resolvePaths(in: calls.workingDirectory())
      guard let name = options.words.first else { return usage("missing command", console, faulty) }
      guard let verb = verbs.first(where: { $0.name == name }) else {
        return usage("unknown command '\(name)'", console, faulty)
      }
      if let problem = problem(of: verb, options) { return usage(problem, console, faulty) }
      console.operation = name
      return run(name, options, calls, console, credentials)
    }
  }

  /// What is wrong with a verb's operands and options.
  private static func problem(
    of verb: Verb, _ options: InstallOptions
  ) -> String? {
    let count = options.words.count - 1
    if verb.name == "kexec", count != 3, options.words != ["kexec", "start"] {
      return "kexec takes a kernel, an initrd and a command line, or `start`"
    }
    guard (verb.least...verb.most).contains(count) else {
      let word =
        switch verb.name {
        case "confirm", "view": "one release"
        case "restart": "units"
        case "restore", "restored": "directories or units"
        case "fill": "paths"
        case "probe": "probes"
        case "hold": "one run"
        default: FirstBootVerb(verb.name) == nil ? "one bundle" : "one step"
        }
      return "\(verb.name) takes \(verb.most == 0 ? "no operand" : word)"
    }
    switch verb.name {
    case "check", "plan":
      if options.manifest != nil, count == 1 { return "--manifest cannot be combined with a bundle" }
      if options.manifest == nil, count == 0 { return "\(verb.name) takes one bundle, or --manifest FILE" }
    case "hold":
      let isTaken = count == 1 && options.leaseTime != nil && options.endedRun == nil
      let isEnded = count == 0 && options.leaseTime == nil && options.endedRun != nil
      if !isTaken, !isEnded { return "hold needs RUN and --for TIME, or --end RUN" }
      if isTaken, !Lease.isRun(options.words[1]) {
        return "a run has up to 200 printable ASCII characters without spaces"
      }
    case "secrets": if options.secrets == nil { return "secrets needs --from DIR" }
    default: break
    }
    let isRollback = verb.name == "rollback"
    if options.isForGood, !isRollback { return "--for-good is an option of rollback" }
    if options.ifUnconfirmed, !isRollback { return "--if-unconfirmed is an option of rollback" }
    if options.unlessConfirmed, !options.isForGood { return "--unless-confirmed needs --for-good" }
    if options.target != nil, !isRollback { return "--to is an option of rollback" }
    if options.target != nil, options.ifUnconfirmed || options.unlessConfirmed {
      return "--to cannot be combined with --if-unconfirmed or --unless-confirmed"
    }
    if options.confirmWithin != nil, options.isForGood {
      return "--for-good cannot be combined with --confirm-within"
    }
    if options.confirmWithin != nil, options.target == nil, !["install", "secrets"].contains(verb.name) {
      return "--confirm-within is an option of install and secrets, and of rollback with --to"
    }
    let switches = ["install", "secrets"].contains(verb.name) || options.target != nil && !options.isForGood
    if options.steady != nil, !switches, verb.name != "health" || count != 0 {
      return "--steady is an option of health without STEP, of install and secrets, and of rollback with --to"
    }
    if !options.failingFast.isEmpty, verb.name != "install" { return "--fail-fast is an option of install" }
    if options.isNew, verb.name != "health" || count != 0 {
      return "--new is an option of health without STEP"
    }
    if !options.only.isEmpty, !["install", "secrets", "recover"].contains(verb.name) || options.noStart {
      return "--only is an option of install, secrets and recover, without --no-start"
    }
    if !(options.moving.starting + options.moving.reloading).isEmpty,
      !["install", "rollback"].contains(verb.name)
    {
      return "--start-first and --reload-first are options of install and rollback"
    }
    if options.isDryRun, DeparturePlan.Kind(rawValue: verb.name) == nil {
      return "--dry-run is an option of remove and eject"
    }
    if !options.overwritten.isEmpty, !["check", "plan", "stage", "install"].contains(verb.name) {
      return "--overwrite-kept is an option of check, plan, stage and install"
    }
    if options.data != nil || !options.adopted.isEmpty,
      !["check", "plan", "stage", "install"].contains(verb.name)
    {
      return "--\(options.data?.rawValue ?? "adopt") is an option of check, plan, stage and install"
    }
    if options.isPartial || options.release != nil, !["verify", "stage", "install"].contains(verb.name) {
      return "\(options.isPartial ? "--partial" : "--release") is an option of verify, stage and install"
    }
    if !options.directoriesToSetAside.isEmpty, options.data != .restore {
      return "--set-aside needs --restore"
    }
    if options.layers != nil, verb.name != "view" { return "--layers is an option of view" }
    if options.checks, verb.name != "plan" { return "--check is an option of plan" }
    return nil
  }

  private static func run(
    _ verb: String, _ options: InstallOptions, _ calls: any InstallerCalls, _ console: Console,
    _ credentials: String?
  ) -> Int32 {
    let root = calls.openNamed(options.root, isFolder: true)
    guard root >= 0 else {
      return usage(
        "cannot open the root \(options.root): \(NodeErrno(-root).text)", console,
        FirstBootVerb(verb)?.faulty ?? ExitCode.usage.rawValue)
    }
    defer { _ = calls.close(root) }
    if isRunningSystem(root, options.root, calls) { options.root = "/" }
    let tree = NodeTree(calls: calls, root: root)
    if verb == "health", options.words.count == 1 {
      guard options.root == "/" else {
        return usage("without STEP, health asks the running system and not \(options.root)", console, 3)
      }
      return ReleaseHealth(
        tree: tree, manager: ServiceManager(calls: calls, root: options.root), console: console
      ).wait(options)
    }
    if verb == "probe" { return ReleaseProbes.ask(Array(options.words.dropFirst()), tree, console) }
    if let step = FirstBootVerb(verb) {
      var run = FirstBootRun(
        tree: tree, options: options, credentials: credentials, console: console
      )
      return run.run(step)
    }
    let session = Session(tree: tree, options: options, console: console)
    let status = run(verb, session, console)
    if ![
      "verify", "check", "plan", "status", "releases", "attest", "hold", "gc", "fill", "view", "kexec",
      "blank", "missing",
      "remove", "eject",
    ]
    .contains(
      verb)
    {
      LastRun.write(tree, verb, options, status, console.lastError, console.failedUnit)
    }
    return status
  }

  private static func run(_ verb: String, _ session: Session, _ console: Console) -> Int32 {
    do throws(Refusal) {
      return try session.run(verb).rawValue
    } catch {
      var refusal = error
      refusal.rule = error.rule ?? NodeRule(of: error.code)?.rawValue
      console.refuse(refusal)
      return error.code.rawValue
    }
  }

  /// Whether the open root is `/`, however the user wrote it: only then ports, clock and units are this node's.
  private static func isRunningSystem(_ root: Int32, _ path: String, _ calls: any InstallerCalls) -> Bool {
    if path == "/" { return true }
    let system = calls.openNamed("/", isFolder: true)
    guard system >= 0 else { return false }
    defer { _ = calls.close(system) }
    guard case .success(let one) = calls.status(root), case .success(let other) = calls.status(system) else {
      return false
    }
    return one.inode != 0 && one.inode == other.inode && one.device == other.device
  }

  private static func usage(_ message: String, _ console: Console, _ status: Int32) -> Int32 {
    console.say("ERROR", "\(message); run `imagegen-install --help` for usage")
    return status
  }

  private static var help: [String] {
    ["Usage: imagegen-install COMMAND [BUNDLE|STEP] [OPTION]...", ""]
      + verbs.map { $0.line } + [
        "", "  --root DIR             work on this root file system; default: /",
        "  --keys DIR             trusted keys; default: ROOT/etc/imagegen/keys.d",
        "  --secrets DIR          secrets to install with the bundle, at their paths on the node",
        "  --no-start             do not start, stop or reload any unit",
        "  --only UNIT            install, secrets, recover: start only these units, and leave the others to `recover`",
        "  --fail-fast UNIT       install: roll back once this unit has answered its probe with 500 for 10 seconds",
        "  --start-first UNIT     install, rollback: this new unit is ready before others reload or restart",
        "  --reload-first UNIT    install, rollback: this unit reloads before removed units stop",
        "  --overwrite-kept TEXT  install: overwrite the lines that this entry of `keep` preserves, once",
        "  --restore              stage, install: the data that this node lacks will be restored",
        "  --start-empty          stage, install: continue without that data",
        "  --set-aside DIR        with --restore: move the files of this directory out of the way",
        "  --adopt DIR            stage, install: give this copy of a data directory to its service",
        "  --dry-run              remove, eject: only show what would happen",
        "  --skip RULE            skip a check; can be any of "
          + NodeRule.waivable.joined(separator: " "),
        "  --allow-downgrade SEQ  install sequence SEQ although a higher one was active",
        "  --confirm-within TIME  install, secrets, rollback --to: roll back unless `confirm` follows within TIME, such as 90s or 5m",
        "  --run RUN              act for the rollout that holds this node",
        "  --to RELEASE           rollback: the version of a kept release, or at least 12 digits of its digest",
        "  --for-good             rollback: ignore health checks, and delete the abandoned release",
        "  --unless-confirmed     rollback: wait until the time to confirm is up, and stay if somebody has confirmed",
        "  --if-unconfirmed       rollback: do nothing unless the active release is unconfirmed",
        "  --manifest FILE        check, plan: use the beginning of a bundle; - is standard input",
        "  --partial              verify, stage, install: take what the bundle leaves out from the node's releases",
        "  --release DIGEST       verify, stage, install: refuse the bundle unless its manifest has this digest",
        "  --check                plan: also run `check`",
        "  --from DIR             secrets: the new files, at their paths on the node",
        "  --layers DIR           view: leave its layers in DIR, and show the files of DIR/files in place of the release's",
        "  --for TIME             hold: how long; ends by itself",
        "  --end RUN              hold: end the lease of RUN",
        "  --timeout SECONDS      timeout for health and cluster-health, and for the services of install and secrets",
        "  --steady TIME          health, install, secrets, rollback --to: how long services have to stay ready",
        "  --live                 health: wait until the service is live instead of ready",
        "  --new                  health: also fail if the unconfirmed release listens on a private port that it drops",
        "  --leader-srv NAME      join: ask the leaders in these DNS SRV records",
        "  --json                 print JSON lines; blank: read those of journalctl", "  --help, --version",
      ]
  }
}
