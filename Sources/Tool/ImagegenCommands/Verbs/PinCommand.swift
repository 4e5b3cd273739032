internal import Building
internal import CommandLineKit
internal import DiagnosticRendering
internal import Diagnostics
internal import Encodings
internal import FleetModel
internal import Pipeline
internal import Profiles

/// `imagegen pin`.
enum PinCommand {
  static func run(_ session: Session) throws(CommandFailure) -> ExitStatus {
    let selection = try FleetSelection(
      profiles: session.profiles, fleet: session.arguments.operands.first ?? ""
    ).having(.inputs)
    guard let part = selection.parts.first, !selection.report.hasErrors else {
      try session.show(selection.report, sources: selection.registry)
      return .findings
    }
    let pinning = try InputPinning(part.context, names: session.arguments.values("input"))
    let changes = try pinning.run()
    if session.format == .json {
      try session.show(
        Report(), sources: selection.registry, members: [JSONValue.Member("pins", .array(changes.map(json)))])
    } else {
      for change in changes { try Console.print(text(of: change)) }
      let path = part.context.profiles.folder + "/fleet.yaml"
      session.tell(changes.isEmpty ? "all inputs in \(path) are up to date" : "updated \(path)")
    }
    return .done
  }

  private static func text(of change: InputPinning.Change) -> String {
    let former = change.former.map { "\(words(of: $0)) -> " } ?? ""
    let next = change.input.pin.map { words(of: $0.value) } ?? ""
    return "\(change.input.name.value): \(former)\(next)\n"
  }

  private static func words(of pin: FlakeInput.Pin) -> String {
    "\(pin.revision.prefix(12)) (\(CalendarDate(daysSince1970: pin.lastModified / 86_400).text))"
  }

  private static func json(of change: InputPinning.Change) -> JSONValue {
    let pin = change.input.pin?.value
    return .object([
      "input": .string(change.input.name.value.description),
      "former": change.former.map { .string($0.revision) },
      "rev": pin.map { .string($0.revision) }, "nar-hash": pin.map { .string($0.narHash) },
      "last-modified": pin.map { .integer($0.lastModified) },
    ])
  }
}
