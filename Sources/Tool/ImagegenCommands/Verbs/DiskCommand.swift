internal import CommandLineKit
internal import Deployment
internal import DiagnosticRendering
internal import Diagnostics
internal import Encodings
internal import Pipeline

/// `imagegen disk replace`: a new disk for the arrays of a running node.
enum DiskCommand {
  static let spec = CommandSpec(
    "disk", summary: "manage the disks of a running node",
    subcommands: [
      CommandSpec(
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
          OptionSpec("erase", help: "accept a disk that has partitions or a file system"),
          OptionSpec("yes", help: "prepare the disk without asking"),
          OptionSpec("dry-run", help: "only show the plan"),
        ],
        examples: [
          .init("imagegen disk replace node01 /dev/sdb", "show the plan, and ask"),
          .init(
            "imagegen disk replace node01 S64ANS0T654321 --yes", "prepare the disk with this serial number"),
        ])
    ],
    examples: [.init("imagegen disk replace node01 /dev/sdb", "put a new disk into the mirror of node01")])

  nonisolated(nonsending) static func run(_ session: Session) async throws(CommandFailure) -> ExitStatus {
    let arguments = session.arguments
    let (node, disk) = (arguments.operands[0], arguments.operands[1])
    // An unset shell variable would name every disk without a serial number.
    guard !disk.isEmpty else { throw .usage("DISK is empty", help: "name the new disk, such as /dev/sdb") }
    let selection = try FleetSelection(profiles: session.profiles, operands: [node])
    var report = selection.report.errors
    var members: [JSONValue.Member] = []
    var isCarriedOut = false
    if let part = selection.parts.first, let name = part.nodes.first, !report.hasErrors {
      guard part.isByName else {
        throw .usage("disk replace needs a node, and \(node) is a fleet", help: "name the node")
      }
      let words = arguments.operands + ["erase", "yes"].filter(arguments.flag).map { "--" + $0 }
      report = try await session.withNodes(of: part, words: words) { fleet throws(CommandFailure) in
        let planned = try await DiskReplacement.plan(
          for: name, of: fleet, with: disk, mayErase: arguments.flag("erase"))
        guard let plan = planned.value else { return planned.report }
        members = plan.members
        if session.format == .text { try Console.print(rows: plan.text) }
        guard isAgreed(session) else {
          session.tell("nothing was changed; use --yes to prepare the disk")
          return planned.report
        }
        let report = await plan.carryOut()
        isCarriedOut = !report.hasErrors
        if isCarriedOut { session.tell(plan.farewell) }
        return report
      }
    }
    try session.show(
      report, sources: selection.registry, members: members + [.init("carriedOut", .bool(isCarriedOut))],
      isFitted: true)
    return report.rolloutStatus
  }

  /// A program that reads JSON is not asked.
  private static func isAgreed(_ session: Session) -> Bool {
    guard !session.arguments.flag("dry-run") else { return false }
    return session.arguments.flag("yes") || session.format == .text && Console.agrees("Prepare the disk?")
  }
}
