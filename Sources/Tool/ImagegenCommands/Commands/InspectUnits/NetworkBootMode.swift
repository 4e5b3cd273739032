internal import CommandLineKit
internal import DiagnosticRendering
internal import Diagnostics
internal import Encodings
internal import NetbootPublishing

/// `imagegen simulate --netboot` plays the network boot of a machine from a PXE directory.
struct NetworkBootMode {
  private enum Options {
    static let netboot: OptionSpec = .init("netboot", help: "simulate a network boot: DHCP, TFTP, HTTP, iPXE")
    static let from: OptionSpec = .init("from", .one("DIR"), help: "PXE directory created by publish")
    static let firmware: OptionSpec = .init(
      "firmware", .choice(["bios", "uefi", "uefi-http", "ipxe"]), defaultValue: "uefi",
      help: "firmware to simulate; ipxe is a network card with built-in iPXE, as QEMU has with BIOS")
    static let uuid: OptionSpec = .init(
      "uuid", .one("UUID"),
      help: "SMBIOS UUID that the firmware reports; selects the boot script if no MAC address matches")
    static let serial: OptionSpec = .init(
      "serial", .one("TEXT"),
      help: "SMBIOS serial number; selects the boot script if neither MAC address nor UUID matches")
    static let nodes: OptionSpec = .init(
      "nodes", .one("N"), defaultValue: "1", help: "number of machines that boot at once")
    static let bandwidth: OptionSpec = .init(
      "bandwidth", .one("MBIT"), defaultValue: "1000", help: "server bandwidth in Mbit/s")
  }

  static let specs: [OptionSpec] = [
    Options.netboot, Options.from, Options.firmware, Options.uuid, Options.serial, Options.nodes,
    Options.bandwidth,
  ]

  private static let countRange: ClosedRange<Int> = 1...1_000_000

  private let pxeDirectory: String
  private let nodeName: String?
  private let firmware: String?
  private let uuid: String
  private let serial: String
  /// The numbers of `--nodes` and `--bandwidth`. An error in them is reported after those of the PXE directory.
  private let load: Result<(machines: Int, megabitsPerSecond: Int), any Error>

  /// Reads the options of `--netboot`, or returns nil if it was not given.
  init?(_ arguments: ParsedArguments) throws {
    guard arguments.contains(Options.netboot) else { return nil }
    if arguments.contains(.withPackage) {
      throw CommandFailure.usage(
        "--with cannot be combined with --netboot, which starts no units", help: "remove --with")
    }
    guard let root = arguments.value(of: Options.from) else {
      throw CommandFailure.usage(
        "--netboot needs --from DIR, a PXE directory",
        help: "run `imagegen simulate --netboot --from DIR node01`")
    }
    pxeDirectory = root
    nodeName = arguments.operands.first
    firmware = arguments.value(of: Options.firmware)
    uuid = arguments.value(of: Options.uuid) ?? ""
    serial = arguments.value(of: Options.serial) ?? ""
    load = Result {
      (
        try Self.parseCount(of: Options.nodes, in: arguments),
        try Self.parseCount(of: Options.bandwidth, in: arguments)
      )
    }
  }

  /// Prints what the machine fetches and how long that takes, and returns the exit status.
  func run(in session: Session) throws -> ExitStatus {
    let check = try RootCheck(pxeDirectory, option: "from")
    guard let name = nodeName else {
      throw CommandFailure.usage(
        "simulate needs a node", help: "nodes: " + check.names.joined(separator: ", "))
    }
    var request = SimulatedBoot.Request(node: name)
    request.firmware = firmware
    request.uuid = uuid
    request.serial = serial
    (request.machines, request.megabitsPerSecond) = try load.get()
    let boot = try check.simulate(request)
    try Console.print(session.format == .json ? boot.json.pretty : Array(boot.text.utf8))
    return boot.isStuck ? .findings : .done
  }

  /// Returns the value or the default of an option as a number, or throws if it is outside `countRange`.
  private static func parseCount(of option: OptionSpec, in arguments: ParsedArguments) throws -> Int {
    let text = arguments.value(of: option) ?? ""
    guard let number = Int(text), countRange.contains(number) else {
      throw CommandFailure.usage(
        "\(option.spelling) needs a number from 1 to \(countRange.upperBound), not \(text)")
    }
    return number
  }
}
