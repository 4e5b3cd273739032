internal import Encodings
package import FleetModel
package import Host

/// An IPv4 address on one of the boot server's network cards.
package struct ServerCard: Hashable, Sendable {
  package let name: String
  package let address: IPAddress

  /// Asks `ip` for the addresses on this host's cards that are up.
  package static func all() throws(HostError) -> [ServerCard] {
    let program = HostProgram.findSystemProgram(named: "ip") ?? "ip"
    let result = try HostProgram.run([program, "-json", "-4", "address", "show", "up"], seconds: 60)
    guard result.status == 0, let cards = (try? JSONReader.parse(result.output))?.elements else {
      let reason = String(decoding: result.errors.prefix { $0 != 10 }, as: UTF8.self)
      throw HostError(operation: "list the network cards with", path: program, reason: reason)
    }
    return cards.flatMap { card in
      (card["addr_info"]?.elements ?? []).compactMap { entry in
        guard let name = card["ifname"]?.text, let address = entry["local"]?.text.flatMap(IPAddress.init)
        else {
          return nil
        }
        return ServerCard(name: name, address: address)
      }
    }
  }
}
