internal import Diagnostics
public import Encodings
internal import FleetModel
internal import NetbootCheck
internal import NetbootEmission

/// What a simulated network boot comes to: what the machine fetches, and how long so many of them need for it.
public struct SimulatedBoot {
  /// Which machine boots, and beside how many others.
  public struct Request {
    public let node: String
    /// `bios`, `uefi`, `uefi-http` or `ipxe`; UEFI where there is none.
    public var firmware: String?
    public var uuid = ""
    public var serial = ""
    public var machines = 1
    public var megabitsPerSecond = 1

    public init(node: String) { self.node = node }
  }

  let request: Request
  let firmware: Firmware
  let walk: BootWalk
  let milliseconds: Int

  init(_ request: Request, coverage: DHCPCoverage) throws(CommandFailure) {
    let server = coverage.server
    guard let mac = server.mac(of: request.node.split(separator: "/").joined(separator: "-")) else {
      throw CommandFailure(
        status: .findings, message: "node \(request.node) is not published in this PXE directory",
        help: Suggestion.nearest(to: request.node, in: server.names).map { "did you mean \($0)?" })
    }
    self.request = request
    firmware = request.firmware.flatMap(Firmware.init) ?? .uefi
    let machine = coverage.plan.machines.first { $0.cards.contains { $0.mac.description == mac } }
    let namesCard = request.node.lowercased() == mac
    let connections = (machine?.wiring?.connections ?? []).filter { !namesCard || $0.mac.description == mac }
    let attempt = coverage.decisiveAttempt(among: connections)
    if let problem = attempt?.problem {
      walk = BootWalk(unansweredBecause: problem.reason)
    } else {
      walk = BootWalk(
        server, firmware: firmware, processor: machine?.wiring?.architecture ?? .x86_64,
        mac: attempt?.connection.mac.description ?? mac, uuid: request.uuid, serial: request.serial)
    }
    milliseconds = walk.milliseconds(
      machines: request.machines, bitsPerSecond: request.megabitsPerSecond * 1_000_000)
  }

  /// Whether the machine ends neither in a kernel nor on its disk.
  public var isStuck: Bool { if case .stuck = walk.end { true } else { false } }

  private var end: (word: String, text: String, line: String?) {
    switch walk.end {
    case .boot(let kernel, let line, _): ("boot", "boots \(kernel)", line)
    case .disk: ("disk", "boots from its disk", nil)
    case .menu: ("menu", "stops in the firmware menu", nil)
    case .restart: ("restart", "restarts", nil)
    case .stuck(let reason): ("stuck", "gets stuck: \(reason)", nil)
    }
  }

  public var text: String {
    var lines = ["\(request.node), \(firmware.rawValue)"]
    for fetch in walk.fetches {
      lines.append("  \(fetch.scheme) \(fetch.path)  \(fetch.bytes.map { "\($0)" } ?? "not found")")
    }
    lines.append(end.text)
    if let line = end.line { lines.append("  \(line)") }
    let digits = String(1000 + milliseconds % 1000).dropFirst()
    lines.append(
      """
      \(walk.bytes) bytes in \(walk.fetches.count) requests; \
      \(request.machines == 1 ? "one machine" : "\(request.machines) machines"): \(milliseconds / 1000).\(digits) s of transfer \
      time
      """
    )
    return lines.joined(separator: "\n") + "\n"
  }

  public var json: JSONValue {
    .object([
      "version": .integer(1), "node": .string(request.node), "firmware": .string(firmware.rawValue),
      "fetches": .array(
        walk.fetches.map { fetch in
          .object([
            "scheme": .string(fetch.scheme), "path": .string(fetch.path),
            "bytes": fetch.bytes.map { .integer($0) },
          ])
        }),
      "end": .string(end.word), "commandLine": end.line.map { .string($0) }, "bytes": .integer(walk.bytes),
      "nodes": .integer(request.machines), "seconds": .thousandths(milliseconds),
    ])
  }
}
