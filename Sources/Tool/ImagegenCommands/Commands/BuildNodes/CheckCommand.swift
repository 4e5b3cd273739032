internal import AllRules
internal import Building
internal import CommandLineKit
internal import DiagnosticRendering
internal import Diagnostics
internal import Encodings
internal import FleetModel
internal import Pipeline
internal import Profiles

/// `imagegen check` validates profiles, or shows where the values of a node come from.
struct CheckCommand: Command {
  private enum Options {
    static let failOn: OptionSpec = .failOn(default: .error)
    static let explain: OptionSpec = .init(
      "explain", .one("NODE"), help: "show which profile line each value of a node comes from")
  }

  static let spec: CommandSpec = .init(
    "check", summary: "validate profiles without writing anything",
    discussion:
      "Checks all nodes of all fleets unless NODE is given. Some errors hide others, so run it again after you have fixed them.",
    operands: [.nodes],
    options: [Options.explain, Options.failOn],
    examples: [
      .init("imagegen check", "check everything in profiles/"),
      .init("imagegen check --explain node01", "list every value of node01 with its source line"),
      .init("imagegen check --format json", "print findings as JSON"),
    ])

  static let scope: CommandScope = .profiles
  static let commonOptions: CommonOptions = [.project, .talk]
  static let formats: [String] = ["sarif", "github", "junit"]

  private let nodeNames: [String]
  private let nodeToExplain: String?
  private let failOn: FailureLevel

  init(_ arguments: ParsedArguments, in session: Session) throws {
    nodeNames = arguments.operands
    nodeToExplain = arguments.value(of: Options.explain)
    failOn = arguments.value(of: Options.failOn).flatMap(FailureLevel.init) ?? .error
    guard nodeToExplain != nil else { return }
    guard !arguments.contains(Options.failOn), [.text, .json].contains(session.format) else {
      let option = arguments.contains(Options.failOn) ? "--fail-on" : "--format \(session.format.rawValue)"
      throw CommandFailure.usage(
        "--explain lists values and no findings, so it cannot be combined with \(option)",
        help: "remove one of them")
    }
  }

  func run(in session: Session) throws -> ExitStatus {
    if let nodeToExplain { return try explainValues(of: nodeToExplain, in: session) }
    let selection = try FleetSelection(
      profiles: session.profiles, operands: nodeNames, places: session.places,
      takesFleets: true)
    var report = try selection.findings(secrets: session.secrets, out: session.out)
    var sources = selection.registry
    report = session.removingAcceptedFindings(from: report, sources: &sources)
    let count = selection.parts.reduce(0) { $0 + $1.nodes.count }
    try session.write(
      report, sources: sources, summary: [("nodes", count), ("fleets", selection.parts.count)], failOn: failOn
    )
    if report.diagnostics.contains(where: failOn.includes) { return .findings }
    let fleets = selection.parts.map { "\($0.context.fleet.name.value) (\($0.nodes.count))" }
    session.tell("checked: " + fleets.joined(separator: ", "))
    return .done
  }

  /// Prints each value of a node with the file and line that set it.
  private func explainValues(of nodeName: String, in session: Session) throws -> ExitStatus {
    let selection = try FleetSelection(profiles: session.profiles, operands: [nodeName])
    guard let part = selection.parts.first, let name = part.nodes.first else {
      try session.show(selection.report, sources: selection.registry)
      return .findings
    }
    let lines = Explanation.lines(for: name, in: part.context)
    let places = PlaceNames(Session.sources(selection.registry))
    let rows = lines.map { line in (line: line, place: places.text(of: line.span)) }
    if session.format == .json {
      let values = rows.map { row in
        JSONValue.object([
          "path": .string(row.line.path), "value": .string(row.line.value), "file": .string(row.place.file),
          "line": .integer(row.place.line), "column": .integer(row.place.column),
        ])
      }
      try Console.print(
        JSONValue.object([
          "version": .integer(1), "command": .string("check"), "node": .string(name.description),
          "values": .array(values),
        ]).pretty)
      return .done
    }
    var text = ""
    for row in rows {
      text +=
        "\(row.line.path): \(shorten(row.line.value))\n    \(row.place.file):\(row.place.line):\(row.place.column)\n"
    }
    try Console.print(text)
    if selection.report.hasErrors { try session.show(selection.report, sources: selection.registry) }
    return selection.report.hasErrors ? .findings : .done
  }

  /// Returns the first line of a value, cut to 100 bytes.
  private func shorten(_ text: String) -> String {
    let line = text.split(separator: "\n", maxSplits: 1).first.map(String.init) ?? "\"\""
    return line.utf8.count > 100 ? line.prefix(97) + "…" : line
  }
}
