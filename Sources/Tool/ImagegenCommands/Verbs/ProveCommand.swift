internal import CommandLineKit
internal import DiagnosticRendering
internal import Diagnostics
internal import Encodings
internal import Labs
internal import NetbootPublishing

/// `imagegen prove`: boots what is published, or would be, and keeps the proof.
enum ProveCommand {
  nonisolated(nonsending) static func run(_ session: Session) async throws(CommandFailure) -> ExitStatus {
    try PublishOptions.check(server: session.arguments.value("server"))
    let arguments = session.arguments
    guard !arguments.operands.isEmpty else {
      throw .usage("prove needs a node name", help: "run `\(imagegen: .prove, "NODE", "--from", "DIR")`")
    }
    guard (arguments.value("from") == nil) != (arguments.value("to") == nil) else {
      throw .usage(
        "prove needs either --from DIR or --to DIR",
        help:
          "use --from to boot what a PXE directory serves now, or --to to boot what publish --to would put there"
      )
    }
    try RootLocation(arguments.value("from") ?? arguments.value("to") ?? "").requireLocal(for: "prove")
    let patience = try arguments.timeoutInSeconds()
    do throws(LabError) {
      try BootServers.require()
      try TrialMachine.require()
      try LabNetwork.becomeRoot()
    } catch {
      throw error.failure
    }
    let input = try await BootTrials(request(session))
    guard !input.report.hasErrors else {
      try session.show(input.report, sources: input.registry)
      return .findings
    }
    var proofs: [JSONValue] = []
    for trial in input.trials {
      let path = try await trial.prove(seconds: patience) { session.tell($0) }
      let name = trial.node
      if session.format == .text {
        try Console.print("\(name) boots with \(trial.firmware): \(path)\n")
      }
      proofs.append(
        .object([
          "node": .string(name), "firmware": .string(trial.firmware), "proof": .string(path),
          "subject": .string(trial.digest),
        ]))
    }
    if session.format == .json {
      try Console.print(
        JSONValue.object([
          "version": .integer(1), "command": .string("prove"), "proofs": .array(proofs),
        ]).pretty)
    }
    return .done
  }

  private static func request(_ session: Session) throws(CommandFailure) -> TrialRequest {
    let arguments = session.arguments
    var request = TrialRequest()
    request.source = arguments.value("from") == nil ? .published : .served
    request.published = try PublishRequest(
      session, root: arguments.value("from") ?? arguments.value("to") ?? "")
    request.firmware = arguments.value("firmware")
    if let accelerator = arguments.value("accel") { request.accelerator = accelerator }
    return request
  }
}
