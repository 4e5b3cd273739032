internal import Digests
internal import Encodings

/// A port that the web server has left, and on which it goes on listening for one machine.
struct FormerPort: Hashable, Sendable {
  /// What ties a machine to a port.
  struct User: Hashable, Sendable {
    /// `FLEET/NODE` of the machine.
    let machine: String
    /// The source digest of a unified image, which has the port on its command line. This is `nil` for a pending
    /// installation, which may have started already.
    let image: String?
  }

  let port: Int
  let user: User
}

extension FormerPort {
  var json: JSONValue {
    .object([
      "port": .integer(port), "machine": .string(user.machine), "image": user.image.map(JSONValue.string),
    ])
  }

  init?(json: JSONValue) {
    guard let port = json["port"]?.number, let machine = json["machine"]?.text else { return nil }
    self.init(port: port, user: User(machine: machine, image: json["image"]?.text))
  }
}

extension BootPlan {
  /// The ports on which the web server listens, with the one for new requests first.
  public var httpPorts: [Int] { [httpPort] + Set(formerPorts.map(\.port)).sorted() }

  /// Keeps the ports of the plan that was served before, for the machines that still report there.
  mutating func keepPorts(of former: BootPlan) {
    let formerUsers = former.portUsers
    let remainingUsers = Set(formerUsers).intersection(portUsers)
    let candidates = former.formerPorts + formerUsers.map { FormerPort(port: former.httpPort, user: $0) }
    formerPorts = candidates.filter { $0.port != httpPort && remainingUsers.contains($0.user) }
  }

  private var portUsers: [FormerPort.User] {
    machines.flatMap { machine in
      let images: [String?] = machine.unified.map(\.source.description) + (machine.order == nil ? [] : [nil])
      return images.map { FormerPort.User(machine: machine.identity, image: $0) }
    }
  }
}
