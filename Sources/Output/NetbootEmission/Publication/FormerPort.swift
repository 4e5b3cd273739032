internal import Digests
internal import Encodings

/// A port that the web server has left, and on which it goes on listening for one machine.
struct FormerPort: Hashable, Sendable {
  let port: Int
  /// `FLEET/NODE` of the machine.
  let machine: String
  /// The source digest of a unified image that has the port on its command line. This is `nil` for a machine that was
  /// armed before the move, and may have started already.
  let image: String?

  /// Returns what would tie a machine to the web server's present port.
  static func all(of machine: BootMachine, port: Int) -> [FormerPort] {
    let images: [String?] = machine.unified.map(\.source.description) + (machine.order == nil ? [] : [nil])
    return images.map { FormerPort(port: port, machine: machine.identity, image: $0) }
  }
}

extension FormerPort {
  var json: JSONValue {
    .object(["port": .integer(port), "machine": .string(machine), "image": image.map(JSONValue.string)])
  }

  init?(json: JSONValue) {
    guard let port = json["port"]?.number, let machine = json["machine"]?.text else { return nil }
    self.init(port: port, machine: machine, image: json["image"]?.text)
  }
}

extension BootPlan {
  /// The ports on which the web server listens, with the one for new requests first.
  public var httpPorts: [Int] { [httpPort] + Set(formerPorts.map(\.port)).sorted() }

  /// Keeps the ports of the plan that was served before, for the machines that still report there.
  mutating func keepPorts(of former: BootPlan) {
    let moved =
      former.httpPort == httpPort
      ? [] : former.machines.flatMap { FormerPort.all(of: $0, port: former.httpPort) }
    let candidates = (former.formerPorts + moved).filter { $0.port != httpPort }
    let inUse = [former, self].map { plan in
      Set(
        Set(candidates.map(\.port)).flatMap { port in
          plan.machines.flatMap { FormerPort.all(of: $0, port: port) }
        })
    }
    formerPorts = candidates.filter { candidate in inUse.allSatisfy { $0.contains(candidate) } }
  }
}
