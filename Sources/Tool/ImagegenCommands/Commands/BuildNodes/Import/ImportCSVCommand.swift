internal import CommandLineKit
internal import Diagnostics
internal import NodeImport

/// `imagegen import csv` writes node files from tables.
struct ImportCSVCommand: Command {
  private enum Options {
    static let column: OptionSpec = .init(
      "column", .many("HEADER=KEY"),
      help: "read the column with this header as this key; ignore it without a KEY")
    static let role: OptionSpec = .init("role", .one("ROLE"), help: "role of the tables' nodes")
  }

  static let spec: CommandSpec = .init(
    "csv", summary: "write node files from tables, such as a delivery note or NetBox's exports",
    discussion: """
      Reads the columns Name, Hostname or Device, MAC, IP Address, Serial, BMC and BMC password, and those with a key \
      such as disk.serial as their header. Several tables are joined by node. Passwords go into the secret store. A \
      table may have 16 MiB and 50,000 rows.
      """,
    usage: "FILE... FLEET-DIR",
    operands: [
      OperandSpec("FILE", .one, help: "CSV table, or - for standard input"),
      OperandSpec("FLEET-DIR", .oneOrMore, help: ImportRunner.directoryHelp),
    ],
    options: [
      Options.column,
      Options.role, ImportRunner.dryRun,
    ],
    examples: [
      .init("imagegen import csv devices.csv interfaces.csv profiles/rack", "join two tables of NetBox")
    ])

  static let scope: CommandScope = .outside
  static let commonOptions: CommonOptions = ImportCommand.commonOptions

  private let tablePaths: [String]
  private let columnNames: ColumnNames
  private let runner: ImportRunner

  init(_ arguments: ParsedArguments, in session: Session) throws {
    tablePaths = Array(arguments.operands.dropLast())
    columnNames = try ColumnNames(arguments.values(of: Options.column))
    runner = ImportRunner(arguments, role: arguments.value(of: Options.role))
  }

  func run(in session: Session) throws -> ExitStatus {
    guard var work = try runner.openFleet(in: session) else { return .findings }
    try work.read(tables: tablePaths, names: columnNames)
    return try runner.finish(&work, pxeDirectory: nil, in: session)
  }
}
