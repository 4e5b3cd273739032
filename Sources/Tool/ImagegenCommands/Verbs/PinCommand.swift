internal import Building
internal import CommandLineKit
internal import DiagnosticRendering
internal import Diagnostics
internal import Encodings
internal import FleetModel
internal import Pipeline
internal import Profiles
internal import SecretStore

/// `imagegen pin`.
enum PinCommand {
  static func run(_ session: Session) throws(CommandFailure) -> ExitStatus {
    let names = session.arguments.values("input")
    let isCompletion = session.arguments.flag("missing")
    guard names.isEmpty || !isCompletion else {
      throw .usage(
        "--missing has no effect with --input, which also locks what is missing", help: "remove --missing")
    }
    let selection = try NodeOperands.fleet(session.arguments, in: session.profiles).having(.inputs)
    let refuse = { (report: Report) throws(CommandFailure) -> ExitStatus in
      try session.show(report, sources: selection.registry)
      return .findings
    }
    guard let context = selection.parts.first?.context, !selection.report.hasErrors else {
      return try refuse(selection.report)
    }
    let exposed = PrivateInputs.report(on: context.fleet, secrets: session.secrets.path, out: session.out)
    guard !exposed.hasErrors else { return try refuse(exposed) }
    let pinned = try InputPinning(context, moving: names.isEmpty && !isCompletion ? nil : names).run()
    guard let outcome = pinned.value else { return try refuse(pinned.report) }
    if session.format == .json {
      try session.show(
        Report(), sources: selection.registry,
        members: [
          .init("pins", .array(outcome.changes.map(\.json))), .init("written", .strings(outcome.written)),
        ])
    } else {
      for change in outcome.changes { try Console.print(change.text + "\n") }
      for path in outcome.written { session.tell("updated \(path)") }
      if outcome.written.isEmpty {
        session.tell(
          "all inputs in \(context.profiles.folder)/fleet.yaml are \(isCompletion ? "locked" : "up to date")")
      }
    }
    return .done
  }
}
