internal import CommandLineKit
internal import DiagnosticRendering
internal import Diagnostics
internal import Encodings
internal import Labs
internal import NetbootPublishing

/// `imagegen serve` runs a boot server for a lab, or a command in the network of one that is running.
struct ServeCommand: Command {
  private enum Options {
    static let from: OptionSpec = .init("from", .one("DIR"), help: "PXE directory created by publish")
    static let interface: OptionSpec = .init(
      "interface", .one("NAME"),
      help: "network interface to serve; default: the one with an address in a published network")
    static let address: OptionSpec = .init(
      "address", .one("ADDRESS"), help: "address that this interface must have")
    static let segment: OptionSpec = .init(
      "segment", .one("GROUP:PORT"),
      help:
        "serve QEMU machines on this multicast group, on a private network; vm/launch uses 230.0.0.1:1234")
    static let localaddr: OptionSpec = .init(
      "localaddr", .one("ADDRESS"), defaultValue: "127.0.0.1",
      help: "host address used to join the group; with 127.0.0.1 no traffic leaves this host")
    static let logs: OptionSpec = .init(
      "logs", .one("DIR"), help: "directory for logs and leases; default: state/serve in the PXE directory")
    static let exec: OptionSpec = .init(
      "exec", .flag,
      help: "run COMMAND inside the segment that you are serving; --from chooses one of several")
  }

  static let spec: CommandSpec = .init(
    "serve", summary: "run a lab boot server from a PXE directory",
    discussion: """
      Runs dnsmasq (DHCP, TFTP) and nginx (HTTP) with the configuration published in DIR until you press \
      Ctrl-C. Prints each request as it happens: node, step (dhcp, ipxe, script, kernel, initrd, report), \
      bytes and path; with --format json, one JSON object per line. Refuses to serve a PXE directory with errors, and \
      switches to each new generation as it is published. With --segment it needs neither root nor a network \
      interface: QEMU machines on that multicast group boot from it, as vm/launch starts them. The segment is a \
      private network: a second `imagegen serve --exec` runs a command in it, and exits with that command's status.
      """,
    usage: "--from DIR [--interface NAME | --segment GROUP:PORT] | --exec -- COMMAND...",
    operands: [
      OperandSpec("COMMAND", .any, passesOn: .all, help: "with --exec: a program and its arguments")
    ],
    options: [
      Options.from, Options.interface, Options.address, Options.segment, Options.localaddr, Options.logs,
      Options.exec,
    ],
    examples: [
      .init("imagegen serve --from /srv/pxe --interface eth1", "boot the machines connected to eth1"),
      .init("imagegen serve --from pxe --segment 230.0.0.1:1234", "boot QEMU machines on this host"),
      .init("imagegen serve --exec -- imagegen status", "ask the nodes on those machines"),
      .init("imagegen serve --from /srv/pxe --format json", "print one line of JSON per request"),
    ])

  static let scope: CommandScope = .outside
  static let commonOptions: CommonOptions = [.jobs, .talk]

  private static let startTimeoutInMilliseconds: Int = 120_000

  private enum Mode {
    case serve(pxeDirectory: String)
    case execute(command: [String], pxeDirectory: String?)
  }

  private let mode: Mode
  private let interface: String?
  private let address: String?
  private let segment: String?
  private let localAddress: String
  private let logDirectory: String?

  init(_ arguments: ParsedArguments, in session: Session) throws {
    interface = arguments.value(of: Options.interface)
    address = arguments.value(of: Options.address)
    segment = arguments.value(of: Options.segment)
    localAddress = arguments.value(of: Options.localaddr) ?? ""
    logDirectory = arguments.value(of: Options.logs)
    mode = try Self.parseMode(arguments)
  }

  nonisolated(nonsending) func run(in session: Session) async throws -> ExitStatus {
    switch mode {
    case .serve(let pxeDirectory):
      return try await serve(from: pxeDirectory, in: session)
    case .execute(let command, let pxeDirectory):
      // This process becomes the command, so the call returns only if that fails.
      throw try SegmentEntrance(serving: pxeDirectory).enter(command)
    }
  }

  /// Returns whether to serve or to run a command, and rejects the operands and options that do not apply.
  private static func parseMode(_ arguments: ParsedArguments) throws -> Mode {
    if arguments.contains(Options.exec) {
      guard !arguments.operands.isEmpty else {
        throw CommandFailure.usage(
          "--exec needs a command", help: "run `\(imagegen: .serve, "--exec", "--", "imagegen", "status")`")
      }
      let serverOptions = [
        Options.interface, Options.address, Options.segment, Options.localaddr, Options.logs, .jobs, .format,
      ]
      if let option = arguments.firstGiven(of: serverOptions) {
        throw CommandFailure.usage(
          "\(option.spelling) has no effect with --exec", help: "remove \(option.spelling)")
      }
      return .execute(command: arguments.operands, pxeDirectory: arguments.value(of: Options.from))
    }
    guard arguments.operands.isEmpty else {
      throw CommandFailure.usage(
        "serve takes a command only with --exec",
        help: "run `\(imagegen: .serve, "--exec", "--", "COMMAND…")`")
    }
    guard let path = arguments.value(of: Options.from) else {
      throw CommandFailure.usage(
        "serve needs --from DIR, a PXE directory",
        help: "run `\(imagegen: .serve, "--from", "DIR")`")
    }
    return .serve(pxeDirectory: path)
  }

  /// Checks a PXE directory, and serves it until the operator ends the command.
  private nonisolated(nonsending) func serve(from path: String, in session: Session) async throws
    -> ExitStatus
  {
    let check = try RootCheck(path, option: "from")
    if segment != nil, interface != nil || address != nil {
      throw CommandFailure.usage("--segment uses its own network: remove --interface and --address")
    }
    let report = await check.report(jobs: session.jobs)
    guard !report.hasErrors else {
      try session.show(report, sources: check.registry)
      return .findings
    }
    var service = try startServers(for: path)
    var isOver = false
    do {
      try announce(service, in: session)
      let words: [String] = [service.requestLog, "--follow", "--to", path].map(shellWord)
      session.tell(
        "to record what machines report, also run `\(OfferedCommand(typed: "boot reports", words))`")
      while !isOver { isOver = try printNextEvent(of: &service, in: session) }
    } catch {
      try? service.stop()
      throw error
    }
    do throws(LabError) { try service.stop() } catch { throw error.failure }
    return .done
  }

  /// Starts the DHCP and web servers for a PXE directory, and waits until they are ready.
  private func startServers(for path: String) throws -> BootService {
    do throws(LabError) {
      let segment = try segment.map { word throws(LabError) in try LabSegment(word, local: localAddress) }
      var service = try BootService(
        from: path, logs: logDirectory, interface: interface, address: address, segment: segment)
      try service.wait(milliseconds: Self.startTimeoutInMilliseconds)
      return service
    } catch {
      throw error.failure
    }
  }

  /// Prints which generation is served where, and warns if the published files name another server.
  private func announce(_ service: borrowing BootService, in session: Session) throws {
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

  /// Waits up to a second for the next event and prints it. Returns whether the service has ended.
  private func printNextEvent(of service: inout BootService, in session: Session) throws -> Bool {
    let happening: BootService.Happening
    do throws(LabError) { happening = try service.next(milliseconds: 1000) } catch { throw error.failure }
    switch happening {
    case .event(let event):
      try Console.print(session.format == .json ? event.json.line : Array(event.text.utf8))
    case .generation: try announce(service, in: session)
    case .ended: return true
    case .machine, .quiet: break
    }
    return false
  }
}

extension JSONValue {
  /// One line of a stream of documents.
  fileprivate var line: [UInt8] { compact.filter { $0 != 10 } + [10] }
}
