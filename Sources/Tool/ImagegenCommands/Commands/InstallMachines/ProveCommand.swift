internal import CommandLineKit
internal import DiagnosticRendering
internal import Diagnostics
internal import Encodings
internal import Labs
internal import NetbootPublishing

/// `imagegen prove` boots what is published, or would be, and records the result.
struct ProveCommand: Command {
  private enum Options {
    static let from: OptionSpec = .init("from", .one("DIR"), help: "boot what this PXE directory serves now")
    static let to: OptionSpec = .init("to", .one("DIR"), help: "boot what publish --to DIR would serve")
    static let firmware: OptionSpec = .init(
      "firmware", .choice(["bios", "uefi", "uefi-http"]),
      help: "firmware to boot with; default: the profile's firmware, over PXE")
    static let accel: OptionSpec = .init(
      "accel", .choice(["tcg", "kvm"]), defaultValue: "tcg",
      help: "emulate the processor, or use the host's through KVM")
    static let timeout: OptionSpec = .init(
      "timeout", .one("TIME"), defaultValue: "900", help: "timeout for each boot, in seconds or with a unit")
  }

  static let spec: CommandSpec = .init(
    "prove", summary: "boot nodes under QEMU from a PXE directory and record the result",
    discussion: """
      Boots each node in QEMU with the address, disks, memory and firmware of its profile (vm/launch). Real \
      dnsmasq and nginx serve it on a private network, which needs no root. --from DIR boots what DIR serves \
      now; --to DIR boots what publish --to DIR would put there. The test passes if the node fetches the \
      files that simulate predicts, gets the published kernel command line, identifies itself as this node, \
      and has the disks and memory of its profile. The record in DIR lists the digests of everything booted \
      and the firmware and QEMU versions. Every generation that serves the same files gets a copy; publish \
      --require-proof checks it.
      """,
    usage: "NODE... --from DIR | --to DIR",
    operands: [
      OperandSpec("NODE", .any, help: "node name; use FLEET/NODE if two fleets have a node of that name")
    ],
    options: [
      Options.from, Options.to, Options.firmware, Options.accel, Options.timeout,
    ] + BootImageOptions.specs,
    examples: [
      .init("imagegen prove node01 --from /srv/pxe", "test whether node01 boots from what is published"),
      .init(
        "imagegen prove node01 --to /srv/pxe --firmware uefi-http",
        "test it over UEFI HTTP boot before publishing"),
    ])

  static let scope: CommandScope = .outside
  static let commonOptions: CommonOptions = [.store, .jobs, .talk]

  private let nodeNames: [String]
  private let image: BootImageOptions
  private let pxeDirectory: String
  /// Whether the nodes boot what the directory serves now, and not what `publish` would put there.
  private let bootsServedFiles: Bool
  private let firmware: String?
  private let accelerator: String?
  private let timeoutInSeconds: Int

  init(_ arguments: ParsedArguments, in session: Session) throws {
    nodeNames = arguments.operands
    image = BootImageOptions(arguments)
    try image.validateServer()
    guard !arguments.operands.isEmpty else {
      throw CommandFailure.usage(
        "prove needs a node name", help: "run `\(imagegen: .prove, "NODE", "--from", "DIR")`")
    }
    guard (arguments.value(of: Options.from) == nil) != (arguments.value(of: Options.to) == nil) else {
      throw CommandFailure.usage(
        "prove needs either --from DIR or --to DIR",
        help:
          "use --from to boot what a PXE directory serves now, or --to to boot what publish --to would put there"
      )
    }
    bootsServedFiles = arguments.contains(Options.from)
    pxeDirectory = arguments.value(of: Options.from) ?? arguments.value(of: Options.to) ?? ""
    try RootLocation(pxeDirectory).requireLocal(for: "prove")
    timeoutInSeconds = try arguments.parseTimeoutInSeconds(of: Options.timeout)
    firmware = arguments.value(of: Options.firmware)
    accelerator = arguments.value(of: Options.accel)
  }

  nonisolated(nonsending) func run(in session: Session) async throws -> ExitStatus {
    do throws(LabError) {
      try BootServers.require()
      try TrialMachine.require()
      try LabNetwork.becomeRoot()
    } catch {
      throw error.failure
    }
    let input = try await BootTrials(makeRequest(in: session))
    guard !input.report.hasErrors else {
      try session.show(input.report, sources: input.registry)
      return .findings
    }
    var proofs: [JSONValue] = []
    for trial in input.trials {
      let path = try await trial.prove(seconds: timeoutInSeconds) { session.tell($0) }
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

  /// Returns the options as a request for boot tests, or throws if they name two boot loaders.
  private func makeRequest(in session: Session) throws -> TrialRequest {
    var request = TrialRequest()
    request.source = bootsServedFiles ? .served : .published
    request.published = try image.makePublishRequest(for: nodeNames, to: pxeDirectory, in: session)
    request.firmware = firmware
    if let accelerator { request.accelerator = accelerator }
    return request
  }
}
