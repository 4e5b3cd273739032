internal import CommandLineKit
internal import Diagnostics
internal import Host
internal import Labs

/// `imagegen lab forward` relays connections from a port of this machine to a port of a host.
struct LabForwardCommand: Command {
  static let spec: CommandSpec = .init(
    "forward", summary: "let this machine's programs, such as a browser, reach a port of a host",
    discussion:
      "Listens on 127.0.0.1 until you press Ctrl-C. To the host's firewall, connections come from a client.",
    operands: [
      OperandSpec("PORT", .one, help: "TCP port on this machine"),
      OperandSpec("NODE:PORT", .one, help: "host and TCP port in the lab"),
    ],
    examples: [.init("imagegen lab forward 8000 web1:8000", "show web1's service at http://localhost:8000")])

  static let scope: CommandScope = .lab
  static let commonOptions: CommonOptions = LabCommand.commonOptions

  /// Tells the `lab forward` in the lab which socket it has inherited from the one outside.
  private static let listenerVariable: String = "IMAGEGEN_LAB_LISTENER"

  private let localPort: UInt16
  private let hostName: String
  private let hostPort: UInt16

  init(_ arguments: ParsedArguments, in session: Session) throws {
    let target = arguments.operands[1].split(separator: ":").map(String.init)
    guard let localPort = UInt16(arguments.operands[0]), target.count == 2, let hostPort = UInt16(target[1]),
      localPort > 0, hostPort > 0
    else {
      throw CommandFailure.usage(
        "lab forward needs PORT and NODE:PORT", help: "run, for example: imagegen lab forward 8000 web1:80")
    }
    self.localPort = localPort
    self.hostPort = hostPort
    hostName = target[0]
  }

  func run(in session: Session) throws -> ExitStatus {
    let lab = session.ownLab
    let host = try lab.hosts(named: [hostName])[0]
    guard Session.lab != nil, let socket = HostEnvironment.value(Self.listenerVariable).flatMap({ Int32($0) })
    else {
      let socket: Int32
      do throws(HostError) { socket = try HostTCP.listen(on: localPort) } catch {
        throw CommandFailure(
          status: .environment, message: error.message, help: "choose a free port above 1023")
      }
      throw try LabGateway.enter(lab, variables: ["\(Self.listenerVariable)=\(socket)"])
    }
    session.tell("127.0.0.1:\(localPort) leads to \(host):\(hostPort); press Ctrl-C to end this")
    throw CommandFailure.environment(
      HostTCP.relay(from: socket, to: HostTCP.Place(address: lab.address(of: host), port: hostPort)))
  }
}
