internal import CommandLineKit
internal import DiagnosticRendering
internal import Diagnostics
internal import DiskGuard
internal import Encodings
internal import MachineInstallation
internal import NetbootPublishing
internal import Pipeline

/// `imagegen install` wipes and installs machines that wait in an installer or run a Linux.
struct InstallCommand: Command {
  static let spec: CommandSpec = .init(
    "install", summary: "wipe disks and install NixOS (with nixos-anywhere) or Debian",
    discussion: """
      Installs NixOS with nixos-anywhere on a machine that waits in an installer, and Debian over any running Linux. A \
      Debian node that waits in its installer gets its disk passphrases. Compares each machine with its profile and \
      lists the disks. At a terminal it then asks for confirmation, which --yes skips. A machine that is not armed is wiped only if --wipe \
      names its disks.

      With --from, it boots the machines from that boot server through their BMCs, checks their hardware, arms and monitors \
      them, and deploys. It skips installed machines, so the same command resumes after a failure.
      """,
    operands: [OperandSpec("NODE", .oneOrMore, help: OperandSpec.nodes.help)],
    options: PlanOptions.specs + [.pin] + installationSpecs + RackInstallMode.specs,
    examples: [
      .init(
        "imagegen install web1",
        "compare the machine with the profile, and print the command that replaces its system"),
      .init("imagegen install node01 --kexec kexec.tar.gz", "install NixOS on an armed machine"),
      .init(
        "imagegen install db1 --kexec kexec.tar.gz --extra-files keys/db1 --disk-key /tmp/disk.key=luks.txt",
        "install a node from your own flake, with its host key and its passphrase"),
      .init(
        "imagegen install rack --from pxe1:/srv/pxe",
        "power on, install and deploy all new machines of a fleet"),
    ])

  static let scope: CommandScope = .fleet
  static let commonOptions: CommonOptions = .all

  private static let installationSpecs: [OptionSpec] = [
    .wipe.withHelp(
      "allow wiping this disk on a node that is not armed; its serial number, or its size if it has none"),
    .kexec, .extraFiles, .diskKey, .mirror, .allowKey,
  ]

  private let nodeNames: [String]
  private let nodes: NodeOperands
  private let consent: ConsentOptions
  private let pins: [HostKeyPin]
  private let disksToWipe: [String]
  private let system: SystemOptions
  /// The options of `--from`, which installs from a boot server instead.
  private let rack: RackInstallMode?

  init(_ arguments: ParsedArguments, in session: Session) throws {
    rack = try RackInstallMode(arguments, in: session)
    nodeNames = arguments.operands
    nodes = try NodeOperands(arguments, in: session)
    consent = ConsentOptions(arguments)
    // With `--from`, the pins are those of BMCs.
    pins = rack == nil ? try HostKeyPin.parseAll(in: arguments) : []
    disksToWipe = arguments.values(of: .wipe)
    system = SystemOptions(arguments)
  }

  nonisolated(nonsending) func run(in session: Session) async throws -> ExitStatus {
    if let rack { return try await rack.run(in: session) }
    let installation = try makeInstallation()
    let selection = try MissingLocks(session: session, consent: consent).writeAndReload {
      try nodes.loadFleets(in: session)
    }
    var report = try session.warnings(of: selection)
    // The operator has to see the warnings before the question.
    if session.format == .text, !report.diagnostics.isEmpty {
      try session.show(report, sources: selection.registry)
      report = Report()
    }
    var isDeclined = false
    let outcome = try await installation.run(
      nodeNames, profiles: session.profiles, settings: BuildOptions().makeSettings(in: session),
      compare: { rows in
        session.tell(String(TextTable.text([["NODE", "", "MACHINE", "PROFILE"]] + rows).dropLast()))
      },
      confirm: { disks in
        let decision = Self.confirmWipe(of: disks, consent: consent, in: session)
        isDeclined = decision.isDeclined
        return decision.isAccepted
      }, tell: { session.tell($0) })
    let members: [JSONValue.Member] = [
      .init("disks", outcome.disks.json),
      .init("comparison", .table(outcome.comparison, keys: ["node", "subject", "machine", "profile"])),
      .init("carriedOut", .bool(outcome.isCarriedOut)),
    ]
    if !outcome.started.isEmpty {
      let rollout = try await DeployCommand.deployFirstRelease(to: outcome.started, in: session)
      return try rollout.printResult(adding: members)
    }
    report.merge(outcome.report)
    try session.show(report, sources: outcome.registry, members: members)
    if outcome.isSilent { return .environment }
    return outcome.report.hasErrors || isDeclined ? .findings : .done
  }

  /// Lists the disks that an installation wipes, and returns the operator's decision.
  static func confirmWipe(of disks: [OrderedDisk], consent: ConsentOptions, in session: Session)
    -> Confirmation.Decision
  {
    let confirmation = Confirmation(question: disks.isEmpty ? "Go on?" : "Wipe them?", consent: consent)
    let decision = confirmation.request {
      if !disks.isEmpty { Console.say("The installation wipes these disks:\n" + disks.table) }
    }
    if !decision.isAccepted { session.tell("nothing was changed; use --yes to install") }
    return decision
  }

  /// Opens the files that the options name, and returns an installation that is ready to run.
  private func makeInstallation() throws -> ArmedInstallation {
    var installation = ArmedInstallation()
    installation.kexec = try system.readableKexecPath()
    installation.files = try system.loadPassedFiles()
    installation.wiped = disksToWipe
    installation.root = try system.loadRootOptions()
    for pin in pins {
      installation.pins[String(pin.node.split(separator: "/").last ?? "")] = pin.fingerprint
    }
    return installation
  }
}
