internal import Diagnostics
internal import Encodings
internal import FleetModel

/// What a user's module can learn about a node's services from its argument `node`.
struct NodeFacts: Hashable, Sendable {
  /// What one service adds.
  struct Service: Hashable, Sendable {
    let dataDirectories: [String]
    let ports: [JSONValue.Member]
  }

  let services: [Name: Service]

  /// The members `dataDirectories` and `ports` of the node in `fleet.json`.
  var members: [JSONValue.Member] {
    let directories = Set(services.values.flatMap(\.dataDirectories)).sorted()
    let ports = services.filter { !$0.value.ports.isEmpty }.sorted { $0.key < $1.key }.map {
      JSONValue.Member($0.key.description, .object($0.value.ports))
    }
    return [.init("dataDirectories", .strings(directories)), .init("ports", .object(ports))]
  }
}

extension NodeFacts {
  init(of node: Node) {
    services = node.services.reduce(into: [:]) { all, service in
      all[service.name.value] = Service(
        dataDirectories: service.dataDirectories, ports: service.ports.map(Self.member))
    }
  }

  /// A port has the same form as in the profile: `http: {tcp: 80}`.
  private static func member(for port: Port) -> JSONValue.Member {
    let number = JSONValue.Member(
      port.transport.rawValue,
      port.isRange ? .string(port.range.description) : .integer(Int(port.number.value.value)))
    return JSONValue.Member(port.name.value.description, .object([number]))
  }
}
