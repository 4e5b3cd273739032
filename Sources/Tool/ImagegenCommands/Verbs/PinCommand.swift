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
  private static let baseAdvice: String = "name a digest there, and change it to update the base"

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
    let images: ImagePinning = ImagePinning(context)
    let (movesAll, inputs): (Bool, [String]) = (
      names.isEmpty && !isCompletion, names.filter { !images.knows($0) }
    )
    let declared: [String] = context.fleet.flakeInputs.map(\.name.value.description)
    if let name = inputs.first(where: { images.builtServices.contains($0) && !declared.contains($0) }) {
      throw CommandFailure(
        status: .findings,
        message: "the image of \(name) is built from a Dockerfile, whose FROM is not pinned here",
        help: baseAdvice)
    }
    var ofNix: InputPinning.Outcome?
    if !images.hasContainers || !inputs.isEmpty || names.isEmpty && images.usesNix {
      let exposed = PrivateInputs.report(on: context.fleet, secrets: session.secrets.path, out: session.out)
      guard !exposed.hasErrors else { return try refuse(exposed) }
      let pinned = try InputPinning(context, moving: movesAll ? nil : inputs, besides: images.services).run()
      guard pinned.value != nil else { return try refuse(pinned.report) }
      ofNix = pinned.value
    }
    var outcome = try images.run(moving: movesAll ? nil : names, tell: BuildSettings(session).tell)
    outcome.changes += ofNix?.changes ?? []
    outcome.written += ofNix?.written ?? []
    if session.format == .json {
      try session.show(
        Report(), sources: selection.registry,
        members: [
          .init("pins", .array(outcome.changes.map(\.json))), .init("written", .strings(outcome.written)),
        ])
    } else {
      for change in outcome.changes { try Console.print(change.text + "\n") }
      for path in outcome.written { session.tell("updated \(path)") }
      if !images.builtServices.isEmpty, movesAll {
        session.tell("the FROM of a Dockerfile is not pinned here; " + baseAdvice)
      }
      if outcome.written.isEmpty {
        session.tell(
          "all \(ofNix == nil ? "pinned images of \(context.fleet.name.value)" : "inputs in \(context.profiles.folder)/fleet.yaml") are \(isCompletion ? "locked" : "up to date")"
        )
      }
    }
    return .done
  }
}
