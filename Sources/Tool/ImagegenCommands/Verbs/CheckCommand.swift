internal import AllRules
internal import Building
internal import CommandLineKit
internal import DiagnosticRendering
internal import Diagnostics
internal import Encodings
internal import FleetModel
internal import Pipeline
internal import Profiles
internal import SecretStore

/// `imagegen check`.
enum CheckCommand {
  static func run(_ session: Session) throws(CommandFailure) -> ExitStatus {
    if let word = session.arguments.value("explain") { return try explain(word, session) }
    let selection = try FleetSelection(
      profiles: session.profiles, operands: session.arguments.operands, places: session.places,
      takesFleets: true)
    var report = try selection.findings(secrets: session.secrets, out: session.out)
    report.merge(CompatibilityManual.missingVersionNotes(for: selection.parts, beside: report))
    var sources = selection.registry
    report = session.removingAcceptedFindings(from: report, sources: &sources)
    let count = selection.parts.reduce(0) { $0 + $1.nodes.count }
    let failOn = session.arguments.value("fail-on").flatMap(FailureLevel.init) ?? .error
    try session.write(
      report, sources: sources, summary: [("nodes", count), ("fleets", selection.parts.count)], failOn: failOn
    )
    if report.diagnostics.contains(where: failOn.includes) { return .findings }
    let fleets = selection.parts.map { "\($0.context.fleet.name.value) (\($0.nodes.count))" }
    session.tell("checked: " + fleets.joined(separator: ", "))
    return .done
  }

  private static func explain(_ word: String, _ session: Session) throws(CommandFailure) -> ExitStatus {
    guard !session.arguments.flag("fail-on"), [.text, .json].contains(session.format) else {
      let option = session.arguments.flag("fail-on") ? "--fail-on" : "--format \(session.format.rawValue)"
      throw .usage(
        "--explain lists values and no findings, so it cannot be combined with \(option)",
        help: "remove one of them")
    }
    let selection = try FleetSelection(profiles: session.profiles, operands: [word])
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
        "\(row.line.path): \(shortened(row.line.value))\n    \(row.place.file):\(row.place.line):\(row.place.column)\n"
    }
    try Console.print(text)
    if selection.report.hasErrors { try session.show(selection.report, sources: selection.registry) }
    return selection.report.hasErrors ? .findings : .done
  }

  private static func shortened(_ text: String) -> String {
    let line = text.split(separator: "\n", maxSplits: 1).first.map(String.init) ?? "\"\""
    return line.utf8.count > 100 ? line.prefix(97) + "…" : line
  }
}
