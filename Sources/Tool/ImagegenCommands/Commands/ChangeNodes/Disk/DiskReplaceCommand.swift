internal import CommandLineKit
internal import DiagnosticRendering
internal import Diagnostics
internal import DiskRepair
internal import Encodings
internal import FleetAccess
internal import Pipeline

/// `imagegen disk replace` adds a new disk to the RAID arrays of a running node.
struct DiskReplaceCommand: Command {
  private enum Options {
    static let erase: OptionSpec = .init("erase", help: "accept a disk that has partitions or a file system")
  }

  static let spec: CommandSpec = .init(
    "replace", summary: "replace a failed disk in the node's RAID arrays",
    discussion: """
      Partitions the disk as the profile says, makes it bootable, and adds it to the mdraid arrays of a Debian that \
      imagegen has installed. Shows its plan, and asks at a terminal. Refuses a disk that is in use, belongs to \
      another node or is too small. After an interruption, run it again.
      """,
    operands: [
      OperandSpec("NODE", .one, help: "node name, or FLEET/NODE"),
      OperandSpec("DISK", .one, help: "the new disk: its path on the node, or its serial number"),
    ],
    options: [
      Options.erase,
      .yes.withHelp("prepare the disk without asking"),
      .dryRun.withHelp("only show the plan"),
    ],
    examples: [
      .init("imagegen disk replace node01 /dev/sdb", "show the plan, and ask"),
      .init(
        "imagegen disk replace node01 S64ANS0T654321 --yes", "prepare the disk with this serial number"),
    ])

  static let scope: CommandScope = .outside
  static let commonOptions: CommonOptions = .all

  private let nodeName: String
  /// The new disk's path on the node, or its serial number.
  private let disk: String
  private let mayErase: Bool
  private let consent: ConsentOptions
  private let repeatedArguments: [String]

  init(_ arguments: ParsedArguments, in session: Session) throws {
    nodeName = arguments.operands[0]
    disk = arguments.operands[1]
    // An unset shell variable would name every disk without a serial number.
    guard !disk.isEmpty else {
      throw CommandFailure.usage("DISK is empty", help: "name the new disk, such as /dev/sdb")
    }
    mayErase = arguments.contains(Options.erase)
    consent = ConsentOptions(arguments, mayAsk: session.format == .text)
    repeatedArguments =
      arguments.operands + arguments.repeatedArguments(for: Options.erase) + consent.repeatedArguments
  }

  nonisolated(nonsending) func run(in session: Session) async throws -> ExitStatus {
    let selection = try FleetSelection(profiles: session.profiles, operands: [nodeName])
    var report = selection.report.errors
    var members: [JSONValue.Member] = []
    var isReplaced = false
    var isDeclined = false
    if let part = selection.parts.first, let node = part.nodes.first, !report.hasErrors {
      guard part.isByName else {
        throw CommandFailure.usage(
          "disk replace needs a node, and \(nodeName) is a fleet", help: "name the node")
      }
      report = try await session.withNodes(of: part, words: repeatedArguments) { fleet in
        let planned = try await DiskReplacement.plan(
          for: node, of: fleet, newDisk: disk, mayErase: mayErase)
        guard let plan = planned.value else { return planned.report }
        members = plan.jsonMembers
        let decision = try confirm(plan, in: session)
        isDeclined = decision.isDeclined
        guard decision.isAccepted else { return planned.report }
        let findings = await plan.execute()
        isReplaced = !findings.hasErrors
        if isReplaced { session.tell(plan.completionMessage) }
        return findings
      }
    }
    members.append(.init("carriedOut", .bool(isReplaced)))
    try session.show(report, sources: selection.registry, members: members, isFitted: true)
    return report.rolloutStatus(isDeclined: isDeclined)
  }

  /// Shows the plan, and returns the operator's decision.
  private func confirm(_ plan: DiskReplacement, in session: Session) throws -> Confirmation.Decision {
    let decision = try Confirmation(question: "Prepare the disk?", consent: consent).request {
      if session.format == .text { try Console.print(rows: plan.text) }
    }
    if !decision.isAccepted { session.tell("nothing was changed; use --yes to prepare the disk") }
    return decision
  }
}
