import Bundles
import FleetModel

@testable import NodeUnits

extension NodeUnits {
  /// The units that are enabled on the node, in order of name: each that is no template, and the
  /// instances of those that are.
  static func enabledUnits(of node: Node) -> [String] {
    var names = node.services.flatMap(\.startedUnits)
    let plan = NodePlan(node, paths: .native)
    names += node.services.filter { plan.join(of: $0) != nil }.map(\.joinUnit)
    names += node.services.filter { plan.setup(of: $0) != nil }.map(\.setupUnit)
    if plan.hasFirstBoot, node.firstBoot.clusterHealth.value {
      names.append(BundleManifest.Unit.clusterHealth)
    }
    return names.sorted()
  }
}
