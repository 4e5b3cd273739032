internal import CommandLineKit
internal import DiagnosticRendering
internal import Diagnostics
internal import Encodings
internal import Labs
internal import NetbootPublishing

/// `imagegen serve`: a lab's boot server.
enum ServeCommand {
  /// How long servers may take to start, in milliseconds.
  private static let patience = 120_000

  nonisolated(nonsending) static func run(_ session: Session) async throws(CommandFailure) -> ExitStatus {
    let arguments = session.arguments
    if arguments.flag("exec") { throw try enter(session) }
    guard arguments.operands.isEmpty else {
      throw .usage(
        "serve takes a command only with --exec",
        help: "run `\(imagegen: .serve, "--exec", "--", "COMMAND…")`")
    }
    guard let path = arguments.value("from") else {
      throw .usage(
        "serve needs --from DIR, a PXE directory",
        help: "run `\(imagegen: .serve, "--from", "DIR")`")
    }
    let check = try RootCheck(path, option: "from")
    if arguments.value("segment") != nil,
      ["interface", "address"].contains(where: { arguments.value($0) != nil })
    {
      throw .usage("--segment uses its own network: remove --interface and --address")
    }
    let report = await check.report(jobs: session.jobs)
    guard !report.hasErrors else {
      try session.show(report, sources: check.registry)
      return .findings
    }
    var service = try start(path, arguments)
    var isOver = false
    do throws(CommandFailure) {
      try announce(session, service)
      let words: [String] = [service.requestLog, "--follow", "--to", path].map(shellWord)
      session.tell(
        "to record what machines report, also run `\(OfferedCommand(typed: "boot reports", words))`")
      while !isOver { isOver = try serve(session, &service) }
    } catch {
      try? service.stop()
      throw error
    }
    do throws(LabError) { try service.stop() } catch { throw error.failure }
    return .done
  }

  /// Becomes the command; returns only where that fails.
  private static func enter(_ session: Session) throws(CommandFailure) -> CommandFailure {
    let arguments: ParsedArguments = session.arguments
    guard !arguments.operands.isEmpty else {
      throw .usage(
        "--exec needs a command", help: "run `\(imagegen: .serve, "--exec", "--", "imagegen", "status")`")
    }
    if let idle = ["interface", "address", "segment", "localaddr", "logs", "jobs", "format"].first(
      where: arguments.flag)
    {
      throw .usage("--\(idle) has no effect with --exec", help: "remove --\(idle)")
    }
    return try SegmentEntrance(serving: arguments.value("from")).enter(arguments.operands)
  }

  private static func start(_ path: String, _ arguments: ParsedArguments) throws(CommandFailure)
    -> BootService
  {
    do throws(LabError) {
      let segment = try arguments.value("segment").map { word throws(LabError) in
        try LabSegment(word, local: arguments.value("localaddr") ?? "127.0.0.1")
      }
      var service = try BootService(
        from: path, logs: arguments.value("logs"), interface: arguments.value("interface"),
        address: arguments.value("address"), segment: segment)
      try service.wait(milliseconds: patience)
      return service
    } catch {
      throw error.failure
    }
  }

  private static func announce(
    _ session: Session, _ service: borrowing BootService
  ) throws(CommandFailure) {
    if session.format == .json {
      try Console.print(
        JSONValue.object([
          "serving": .object([
            "generation": .integer(service.generation), "interface": .string(service.card),
            "address": .string(service.address),
          ])
        ]).line)
    } else {
      session.tell(
        "serving generation \(service.generation) of \(service.path) on \(service.card), \(service.address)")
    }
    if let server = service.publishedServer, server != service.address {
      Console.say(
        """
        warning: machines that boot over HTTP are sent to \(server), but this server is \(service.address)
          help: run `\(imagegen: .publish, "--all", "--server", service.address, "--to", service.path)`

        """
      )
    }
  }

  /// Tells what happens next; whether that is the end.
  private static func serve(
    _ session: Session, _ service: inout BootService
  ) throws(CommandFailure) -> Bool {
    let happening: BootService.Happening
    do throws(LabError) { happening = try service.next(milliseconds: 1000) } catch { throw error.failure }
    switch happening {
    case .event(let event):
      try Console.print(session.format == .json ? event.json.line : Array(event.text.utf8))
    case .generation: try announce(session, service)
    case .ended: return true
    case .machine, .quiet: break
    }
    return false
  }
}

extension JSONValue {
  /// One line of a stream of documents.
  var line: [UInt8] { compact.filter { $0 != 10 } + [10] }
}
