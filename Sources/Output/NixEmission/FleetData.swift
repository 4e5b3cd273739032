internal import FleetModel
internal import Encodings

/// `flake/fleet.json`: what the flake and its modules read of the fleet. Public data only.
struct FleetData {
  private let fleet: Fleet
  private let nodes: NixNodes
  private let packages: FlakePackages

  init(_ fleet: Fleet, nodes: NixNodes, packages: FlakePackages) {
    self.fleet = fleet
    self.nodes = nodes
    self.packages = packages
  }

  /// The document's bytes; nodes are written one by one, since there may be thousands.
  var bytes: [UInt8] {
    var writer = JSONObjectWriter(capacity: 4096 + 384 * fleet.roster.count)
    writer.add("authorizedKeys", .strings(nodes.keys.sorted()))
    if let domain = fleet.domain { writer.add("domain", .string(domain.value.description)) }
    writer.add("name", .string(fleet.name.value.description))
    writer.beginObject("nodes")
    for entry in fleet.roster {
      if let node = node(entry) { writer.addLine(node.key, node.value) }
    }
    writer.endObject()
    writer.add(
      "packages", .object(packages.names.map { JSONValue.Member($0.system, .strings($0.packages)) }))
    writer.add("recipes", recipes)
    writer.add("systems", .strings(nodes.systems))
    writer.add("version", .string(fleet.release.version.value))
    return writer.finish()
  }

  private var recipes: JSONValue {
    let systems: [JSONValue.Member] = packages.recipes.map { system, recipes in
      JSONValue.Member(system, .object(recipes.map { JSONValue.Member($0.key, $0.value.json) }))
    }
    return JSONValue.object(systems).sorted
  }

  /// A node that has its place in the flake.
  private func node(_ entry: NodeEntry) -> JSONValue.Member? {
    guard let architecture = nodes.architectures[entry.name.value] else { return nil }
    let addresses = entry.addresses.sorted { $0.network < $1.network }.map { address in
      JSONValue.Member(address.network.description, .string(address.address.value.description))
    }
    let members: [JSONValue.Member] = [
      .init("addresses", .object(addresses)),
      .init("fullName", .string(fleet.fullName(of: entry))),
      .init("hostName", .string(entry.host.value)),
      .init("mode", .string(fleet.mode(of: entry).value.rawValue)),
      .init("roles", .strings(entry.roles.map(\.description))),
      .init("services", .strings(entry.services.map(\.description))),
      .init("system", .string(architecture.nixSystem)),
    ]
    let serviceFacts = nodes.facts[entry.name.value]?.members ?? []
    return JSONValue.Member(entry.name.value.description, .object(members + serviceFacts))
  }
}
