internal import Diagnostics
internal import FleetModel

/// Finds the places where the name of a card cannot stand in for its MAC address.
struct NamedInterfaceCheck {
  let node: Node

  /// The findings about all links that have `interface`.
  var report: Report {
    var report = Report()
    for link in node.links {
      guard let name = link.interfaceName, let (problem, help) = fault(of: link, named: name.value) else {
        continue
      }
      report.add(
        Diagnostic(
          FleetRules.unmatchedLink, "\(name.value) \(problem)", at: name.span, help: help,
          node: node.name.value.description))
    }
    return report
  }

  private func fault(of link: Link, named name: String) -> (problem: String, help: String)? {
    let others = node.links.filter { $0.name.value != link.name.value }
    if let other = others.first(where: { other in
      other.virtualKind == nil ? other.interfaceName?.value == name : other.name.value.description == name
    }) {
      return ("is also the interface of the link \(other.name.value)", "describe each interface in one link")
    }
    // A node without any MAC address gets the error of the output `netboot` itself.
    if node.outputs.contains(.netboot), !node.macAddresses.isEmpty {
      return (
        "has no MAC address, by which the boot image finds a card",
        "write `mac` in place of `interface`, or set `outputs-: [netboot]`"
      )
    }
    for other in others {
      guard case .bridge(let members) = other.kind, members.first?.value == link.name.value else { continue }
      return (
        "has no MAC address for the bridge \(other.name.value) to take, which would make one up",
        "write `mac` in place of `interface`"
      )
    }
    return nil
  }
}
