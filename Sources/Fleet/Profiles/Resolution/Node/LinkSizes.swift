internal import Diagnostics
internal import FleetModel

/// The MTUs of links that have none of their own or of a network. Left alone, the kernel gives a VLAN the MTU of its
/// parent, and drops the frames of a bridge that are too large for a member.
enum LinkSizes {
  private static let ethernet = Sourced(1500, .standard("link.mtu"))

  static func completed(_ written: [Link]) -> [Link] {
    var links = written
    // Each round passes sizes one link further down; a cycle of links is reported later.
    for _ in links.indices {
      var isSettled = true
      for index in links.indices where written[index].mtu == nil && written[index].networks.isEmpty {
        let above = links.filter { $0.lowerLinks.contains(links[index].name.value) }.compactMap(\.mtu)
        guard let largest = above.max(by: { $0.value < $1.value }),
          largest.value > (links[index].mtu ?? ethernet).value
        else { continue }
        links[index].mtu = largest
        isSettled = false
      }
      if isSettled { break }
    }
    // A link in an ordinary network must not take over the jumbo frames that its parent carries for another.
    for index in links.indices where links[index].mtu == nil {
      guard case .vlan(_, let parent) = links[index].kind,
        let lower = links.firstIndex(where: { $0.name.value == parent.value }),
        written[lower].mtu == nil, links[lower].mtu != nil
      else { continue }
      links[index].mtu = ethernet
    }
    return links
  }
}
