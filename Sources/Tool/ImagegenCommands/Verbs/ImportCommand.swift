internal import CommandLineKit
internal import DiagnosticRendering
internal import Diagnostics
internal import Encodings
internal import Host
internal import NetbootPublishing
internal import NodeImport

/// `imagegen import`.
enum ImportCommand {
  private static let fleetHelp: String = "directory of the fleet, which need not have nodes yet"
  private static let dryRun: OptionSpec = OptionSpec(
    "dry-run", help: "check everything, show what would be added, and write nothing")

  private static let csv: CommandSpec = CommandSpec(
    "csv", summary: "write node files from tables, such as a delivery note or NetBox's exports",
    discussion: """
      Reads the columns Name, Hostname or Device, MAC, IP Address, Serial, BMC and BMC password, and those with a key \
      such as disk.serial as their header. Several tables are joined by node. Passwords go into the secret store. A \
      table may have 16 MiB and 50,000 rows.
      """,
    usage: "FILE... FLEET-DIR",
    operands: [
      OperandSpec("FILE", .one, help: "CSV table, or - for standard input"),
      OperandSpec("FLEET-DIR", .oneOrMore, help: fleetHelp),
    ],
    options: [
      OptionSpec(
        "column", .many("HEADER=KEY"),
        help: "read the column with this header as this key; ignore it without a KEY"),
      OptionSpec("role", .one("ROLE"), help: "role of the tables' nodes"), dryRun,
    ],
    examples: [
      .init("imagegen import csv devices.csv interfaces.csv profiles/rack", "join two tables of NetBox")
    ])

  private static let discovered: CommandSpec = CommandSpec(
    "discovered", summary: "add the MAC addresses and disks that machines have reported to a boot server",
    discussion: """
      Finds each machine's node by its MAC address, serial number or UUID. Any machine on the boot network can report \
      anything, so read the changes before you install. Nothing is armed.
      """,
    usage: "FLEET-DIR --from ROOT", operands: [OperandSpec("FLEET-DIR", .one, help: fleetHelp)],
    options: [
      OptionSpec("from", .one("ROOT"), help: ToolTable.bootRoot.help),
      OptionSpec(
        "name", .one("PATTERN"), help: "make new nodes of unknown machines, with names such as r1-%02d"),
      OptionSpec("role", .one("ROLE"), help: "with --name: role of the new nodes"),
      OptionSpec("addresses", .one("FIRST-LAST"), help: "addresses for the nodes that have none"),
      OptionSpec(
        "disk", .one("SIZE"), help: "take the only disk within a tenth of this size as the system disk"),
      dryRun,
    ],
    examples: [
      .init(
        "imagegen import discovered profiles/rack --from /srv/pxe", "complete the nodes of a delivery note")
    ])

  static let spec: CommandSpec = CommandSpec(
    "import", summary: "write node files from tables or from discovered machines",
    discussion:
      "Checks the fleet first, and writes all files or none. A file that exists only gains missing keys.",
    subcommands: [csv, discovered],
    examples: [.init("imagegen import csv delivery.csv profiles/rack", "write a node's file for each row")])

  nonisolated(nonsending) static func run(_ session: Session) async throws(CommandFailure) -> ExitStatus {
    let arguments: ParsedArguments = session.arguments
    let tables: [String] = Array(arguments.operands.dropLast())
    guard tables.isEmpty else {
      let names: ColumnNames = try ColumnNames(arguments.values("column"))
      guard var work = try open(session) else { return .findings }
      try work.read(tables: tables, names: names)
      return try finish(&work, root: nil, session)
    }
    guard let root = arguments.value("from") else {
      throw .usage("import discovered needs --from", help: "add --from ROOT, the PXE directory")
    }
    guard arguments.flag("name") || !arguments.flag("role") else {
      throw .usage("--role is for new nodes, which only --name makes", help: "add --name, or remove --role")
    }
    let choices: DiscoveryChoices = try DiscoveryChoices(
      name: arguments.value("name"), addresses: arguments.value("addresses"), disk: arguments.value("disk"))
    let location: RootLocation = try RootLocation(root)
    if let warning = location.warning { Console.warn(warning) }
    guard var work = try open(session) else { return .findings }
    let view: RootView = try await location.open(secrets: session.secrets, jobs: session.jobs).look(.reports)
    try work.read(machinesOf: view, choices)
    return try finish(&work, root: root, session)
  }

  private static func folder(_ session: Session) -> String {
    WorkingFolder.trimmed(session.arguments.operands.last ?? "")
  }

  private static func open(_ session: Session) throws(CommandFailure) -> FleetImport? {
    guard !folder(session).isEmpty, (try? HostFile.status(folder(session)))?.kind != .file else {
      throw .usage(
        "\(shellWord(folder(session))) is not the directory of a fleet",
        help: "name that directory last, such as profiles/rack")
    }
    var findings: ImportFindings = ImportFindings()
    let work: FleetImport? = try FleetImport(
      into: folder(session), role: session.arguments.value("role"), places: session.places, &findings)
    if work == nil { try session.show(findings.report, sources: findings.registry) }
    return work
  }

  private static func finish(_ work: inout FleetImport, root: String?, _ session: Session)
    throws(CommandFailure) -> ExitStatus
  {
    let isTrial: Bool = session.arguments.flag("dry-run")
    try work.finish(secrets: session.secrets, isTrial: isTrial)
    let findings: ImportFindings = work.findings
    let changes: [NodeChange] = findings.report.hasErrors ? [] : work.changes
    let created: Int = changes.count { $0.isNew }
    let counts: [(String, Int)] = [
      ("created", created), ("changed", changes.count - created), ("unchanged", work.unchanged),
    ]
    session.note(
      work.ignored.map {
        "ignored columns of \($0.file): \($0.columns.abridged(to: 60)); --column HEADER=KEY reads one"
      } + work.notes)
    try session.show(
      findings.report, sources: findings.registry, known: findings.texts,
      summary: counts + [("passwords", work.newPasswords)],
      members: members(of: work, changes, isTrial: isTrial))
    guard !findings.report.hasErrors else {
      session.tell("nothing was written")
      return .findings
    }
    let verbs: [String] = isTrial ? ["would create", "would add to"] : ["created", "added to"]
    let lines: [String] = changes.map {
      "\(verbs[$0.isNew ? 0 : 1]) \($0.path)\($0.keys.isEmpty ? "" : ": ")\($0.summary)\n"
    }
    if session.format == .text { try Console.print(lines.joined()) }
    let passwords: String =
      work.newPasswords == 0 ? "" : "; new passwords in the secret store: \(work.newPasswords)"
    let total: String = "nodes: " + counts.map { "\($1) \($0)" }.joined(separator: ", ") + passwords
    session.tell(isTrial ? "nothing was written; without --dry-run, " + total : total)
    if !isTrial { nextSteps(after: work, root: root, session).forEach(session.tell) }
    return .done
  }

  private static func members(of work: FleetImport, _ changes: [NodeChange], isTrial: Bool) -> [JSONValue
    .Member]
  {
    let files: [JSONValue] = changes.map {
      .object([
        "node": .string($0.node), "file": .string($0.path), "new": .bool($0.isNew), "keys": .strings($0.keys),
      ])
    }
    let ignored: [JSONValue] = work.ignored.map {
      .object(["file": .string($0.file), "columns": .strings($0.columns)])
    }
    return [
      .init("dryRun", .bool(isTrial)), .init("files", .array(files)), .init("ignored", .array(ignored)),
      .init("incomplete", .strings(work.awaited)),
    ]
  }

  private static func nextSteps(after work: FleetImport, root: String?, _ session: Session) -> [String] {
    let (directory, real): (String, String) = (shellWord(folder(session)), HostFile.real(folder(session)))
    let isFound: Bool = [real, WorkingFolder.parent(of: real)].contains(HostFile.real(session.profiles))
    let fleet: [String] = isFound ? [work.fleet] : [work.fleet, "--profiles", directory]
    guard !work.awaited.isEmpty else {
      return work.changes.isEmpty
        ? [] : ["next, read the files, and run `\(OfferedCommand(.secrets, fleet))`"]
    }
    let lack: String = "the MAC address or the disk is still missing for \(work.awaited.abridged())"
    guard root == nil else {
      return [lack, "next, boot their machines from the network, and run this command again"]
    }
    return [
      lack, "next, run `\(OfferedCommand(.publish, fleet + ["--discover", "FIRST-LAST", "--to", "ROOT"]))`",
      "then boot the machines from the network, and run `\(imagegen: .importDiscovered, directory, "--from", "ROOT")`",
    ]
  }
}
