internal import Diagnostics
internal import FleetModel

/// What the host of a node is made of.
struct HostPlan {
  let node: Node
  let system: LabSystem
  private let fleet: Fleet

  var name: Name { node.name.value }
  var user: String { node.access.user.value.description }

  init(_ node: Node, of fleet: Fleet, preinstalled: [String] = []) throws(CommandFailure) {
    (self.node, self.fleet) = (node, fleet)
    system = try LabSystem(of: node, preinstalled: preinstalled)
  }

  /// All that a running host cannot change, for people and for comparison.
  var summary: String {
    let addresses: String = node.allAddresses.map { "\($0.address.value)" }.joined(separator: ", ")
    return system.summary + (addresses.isEmpty ? "" : " at " + addresses)
      + (user == "root" ? "" : " for \(user)")
  }

  /// The files that the scripts read, by name.
  ///
  /// - Parameter number: Tells it from the lab's other hosts; from 1 to 250.
  func files(number: Int) -> [String: String] {
    // A lab has no DHCP server.
    let addresses: [String] =
      node.addresses.isEmpty
      ? ["169.254.1.\(number)/24"] : node.addresses.map { "\($0.address.value)/\($0.prefix)" }
    let unmanaged = node.unmanagedAddresses.map {
      "\($0.address.value)/\($0.network.block?.value.prefix ?? $0.prefix)\n"
    }
    let hostName: String = node.hostName.value.description
    let names: [String] = [name.description, hostName, node.fullName, node.access.sshHost.value]
    return [
      "number": "\(number)", "addresses": addresses.map { $0 + "\n" }.joined(), "hostname": hostName + "\n",
      "unmanaged": unmanaged.joined(), "system": system.summary,
      "preinstalled": system.packages.joined(separator: " "),
      "names": Set(names.filter { IPAddress($0) == nil }).sorted().joined(separator: " "),
      "hosts": "127.0.0.1\tlocalhost\n::1\tlocalhost\n127.0.1.1\t\(hostName)\n" + namesOfDNS,
    ]
  }

  /// What the name servers of its networks would answer. Elsewhere, the release has to bring the peers' names.
  private var namesOfDNS: String {
    let networks: [Network] = (node.links.flatMap(\.networks) + node.unmanagedAddresses.map(\.network))
      .filter { $0.names.value == .dns }
    return networks.flatMap { network in
      fleet.roster.compactMap { entry in
        entry.address(in: network.name.value).map {
          "\($0.value)\t\(fleet.fullName(of: entry)) \(entry.host.value)\n"
        }
      }
    }.joined()
  }
}
