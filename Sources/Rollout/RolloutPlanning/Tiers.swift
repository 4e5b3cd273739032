public import FleetModel

/// Which nodes change before which: those of a database before those of the app that requires it.
public enum Tiers {
  /// A node of a lower tier changes first. Empty if no service requires one on other nodes.
  ///
  /// - Parameters:
  ///   - services: The services of each node.
  ///   - needs: The services that each node requires of others.
  /// - Returns: `nil` if nodes require each other, so that no order serves all.
  public static func of(services: [Name: [Name]], needs: [Name: [Name]], groups: [QuorumGroup]) -> [Name:
    Int]?
  {
    let needed: Set<Name> = Set(needs.values.joined())
    var tiers: [Name: Int] = [:]
    // Each round follows one more requirement, and a chain without a circle has each service once.
    for _ in 0...needed.count {
      var highest: [Name: Int] = [:]
      for (node, own) in services {
        for service in own where needed.contains(service) {
          highest[service] = max(highest[service] ?? 0, tiers[node] ?? 0)
        }
      }
      var next: [Name: Int] = needs.compactMapValues { $0.compactMap { highest[$0] }.max().map { $0 + 1 } }
      level(&next, groups)
      if next == tiers { return tiers }
      tiers = next
    }
    return nil
  }

  /// Gives all voters of a group the highest of their tiers.
  private static func level(_ tiers: inout [Name: Int], _ groups: [QuorumGroup]) {
    for _ in groups {
      for group in groups {
        guard let highest = group.voters.compactMap({ tiers[$0.value] }).max() else { continue }
        for voter in group.voters { tiers[voter.value] = highest }
      }
    }
  }
}
