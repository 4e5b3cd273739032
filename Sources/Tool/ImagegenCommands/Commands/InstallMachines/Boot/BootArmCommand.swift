internal import CommandLineKit
internal import Diagnostics
internal import DiskGuard
internal import Encodings
internal import FleetModel
internal import NetbootPublishing

/// `imagegen boot arm` writes the boot files of nodes, and arms them: it allows one installation that wipes disks.
struct BootArmCommand: Command {
  enum Options {
    static let again: OptionSpec = .init("again", help: "with --all or a fleet: arm installed nodes too")
  }

  static let spec: CommandSpec = .init(
    "arm", summary: "allow one installation that wipes the disks of nodes",
    discussion: """
      Publishes the nodes and arms them for a single installation. A node that is published already keeps its \
      image. Lists the disks, and asks at a terminal. An additional disk must be blank, unless --wipe names it or the \
      profile keeps it. A Debian node then installs itself.
      """,
    usage: "NODE... | --all --to DIR", operands: [.nodes],
    options: PublishOptions.specs + armingSpecs,
    examples: [.init("imagegen boot arm node01 --to /srv/pxe", "allow node01 to be installed")])

  static let scope: CommandScope = .outside
  static let commonOptions: CommonOptions = BootCommand.commonOptions

  /// The options that `publish` does not have.
  private static let armingSpecs: [OptionSpec] =
    [
      .mirror.withHelp("Debian mirror, or file of apt sources, for armed Debian nodes"),
      .allowKey, Options.again,
      .yes.withHelp("arm without asking"),
      .interrupt.withHelp("arm voters although this group may lose its quorum and its data"),
    ] + WipeOptions.specs(defaultExpiry: "1d")

  private static let mebibyte: UInt64 = 1 << 20
  private static let gibibyte: UInt64 = 1 << 30

  private let publishing: PublishOptions
  private let includesInstalledNodes: Bool
  private let interruptedGroups: [String]
  private let wipe: WipeOptions
  private let consent: ConsentOptions

  init(_ arguments: ParsedArguments, in session: Session) throws {
    publishing = try PublishOptions(arguments, in: session, isArming: true)
    includesInstalledNodes = arguments.contains(Options.again)
    interruptedGroups = arguments.values(of: .interrupt)
    wipe = WipeOptions(arguments)
    consent = ConsentOptions(arguments)
  }

  nonisolated(nonsending) func run(in session: Session) async throws -> ExitStatus {
    var request = try publishing.loadRequest()
    request.isArming = true
    request.armsInstalled = includesInstalledNodes
    request.interrupted = interruptedGroups
    request.wipe = try wipe.makeRequest()
    request.confirm = { confirmWipe(of: $0) }
    return try await PublishCommand.publish(request, options: publishing, in: session)
  }

  /// Lists the disks of the machines, and returns whether the operator accepts that they are wiped.
  private func confirmWipe(of machines: [ArmedMachine]) -> Bool {
    let confirmation = Confirmation(
      question: "Wipe \(machines.count == 1 ? "this machine" : "these \(machines.count) machines")?",
      consent: consent, isWipe: true)
    return confirmation.request { Console.say(Self.planText(for: machines)) }.isAccepted
  }

  /// Returns the text that says which disks may be wiped, and until when.
  static func planText(for machines: [ArmedMachine]) -> String {
    var text = "These disks may be wiped, once:\n"
    for machine in machines {
      for disk in machine.disks { text += planLine(for: disk, of: machine) }
      if machine.disks.isEmpty { text += "  \(machine.name)  no disk in its profile: nothing is wiped\n" }
    }
    let installed = machines.filter(\.wasInstalled).map(\.name)
    if !installed.isEmpty {
      text +=
        "These are installed already, and will lose their system: \(installed.joined(separator: ", "))\n"
    }
    let unattended = machines.filter(\.installsItself).map(\.name)
    if !unattended.isEmpty {
      text += "Debian is installed without further confirmation on: \(unattended.joined(separator: ", "))\n"
    }
    if let expiry = machines.compactMap(\.expiry).first {
      text +=
        "This would hold until \(Timestamp(secondsSince1970: expiry).text). After that, no disk is wiped without confirmation.\n"
    }
    return text
  }

  /// Returns the line of the plan that identifies one disk.
  private static func planLine(for orderedDisk: OrderedDisk, of machine: ArmedMachine) -> String {
    let disk = orderedDisk.disk
    let serial = disk.expectedSerial.map { "serial \($0)" } ?? "any serial number"
    let cells: [String] = [
      machine.name, disk.statedDevice?.description ?? "", serial, sizeText(bytes: disk.size.value.bytes),
      machine.wasInstalled ? "installed" : "", orderedDisk.remark,
    ]
    return cells.filter { !$0.isEmpty }.map { "  " + $0 }.joined() + "\n"
  }

  /// Returns the size of a disk in whole MiB or GiB.
  private static func sizeText(bytes: UInt64) -> String {
    // A user's own disko file does not say how large its disks are.
    if bytes == 0 { return "any size" }
    return bytes < gibibyte ? "\(bytes / mebibyte) MiB" : "\(bytes / gibibyte) GiB"
  }
}
