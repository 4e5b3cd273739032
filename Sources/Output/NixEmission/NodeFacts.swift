internal import Diagnostics
internal import Encodings
internal import FleetModel

/// What a user's module can learn about a node's services from its argument `node`.
struct NodeFacts: Hashable, Sendable {
  /// The members `dataDirectories` and `ports` of the node in `fleet.json`.
  let members: [JSONValue.Member]

  init(of node: Node) {
    let directories = Set(node.services.flatMap(\.dataDirectories)).sorted()
    let services = node.services.filter { !$0.ports.isEmpty }.map { service in
      JSONValue.Member(service.name.value.description, .object(service.ports.map(Self.member)))
    }
    members = [.init("dataDirectories", .strings(directories)), .init("ports", .object(services))]
  }

  /// A port has the same form as in the profile: `http: {tcp: 80}`.
  private static func member(for port: Port) -> JSONValue.Member {
    let number = JSONValue.Member(
      port.transport.rawValue,
      port.isRange ? .string(port.range.description) : .integer(Int(port.number.value.value)))
    return JSONValue.Member(port.name.value.description, .object([number]))
  }
}
