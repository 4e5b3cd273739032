internal import BringUp
public import Diagnostics
public import FleetModel
internal import FleetRules
public import Profiles
internal import ProgramSources

/// Load, decode, resolve and check a fleet: everything but its nodes in full.
public enum FleetLoading {
  /// The fleet, unless its files are too broken to say what it is.
  public static func load(_ profiles: ProfileSet) -> Checked<FleetContext> {
    var checked = FleetResolution.resolve(profiles)
    guard let context = checked.value else { return checked }
    let found = FleetCheck.report(on: context.fleet, incomplete: context.incomplete)
    checked.report.merge(found)
    // Services that wait for each other do so on every node, and in every unit.
    if found.diagnostics.contains(where: { $0.code == FleetRules.serviceCycle.code }) {
      checked.value?.incomplete.formUnion(context.fleet.roster.map(\.name.value))
    }
    if !checked.report.hasErrors { checked.report.merge(findEndlessWaits(in: context)) }
    return checked
  }

  /// Reports the waits for a service's health that cannot end. A voter's own errors are reported with that node.
  private static func findEndlessWaits(in context: FleetContext) -> Report {
    guard let check = EndlessWaitCheck(context.fleet) else { return Report() }
    var nodes: [StartingNode] = []
    for name in check.voters {
      guard let resolved = NodeResolution.resolve(name, in: context).value else { return Report() }
      nodes.append(StartingNode(resolved.node, in: context.fleet))
    }
    return check.report(on: nodes)
  }

  /// A node in full, checked on its own.
  public static func node(_ name: Name, in context: FleetContext) -> Checked<ResolvedNode> {
    var checked = NodeResolution.resolve(name, in: context)
    if let node = checked.value, !checked.report.hasFaults {
      let isAwaited: Bool = context.awaitsHardware && node.lacksHardware
      for finding in context.profiles.reading.weigh(NodeCheck.report(on: node.node)).diagnostics
      where !isAwaited || finding.code != FleetRules.unmatchedLink.code {
        checked.report.add(finding)
      }
    }
    if let outputs = context.builtOutputs, !context.abridgesFiles, var resolved = checked.value,
      !checked.report.hasFaults
    {
      checked.report.merge(outputs.fill(&resolved.node))
      checked.value = resolved
    }
    if let variation = context.variation, var resolved = checked.value {
      variation(&resolved.node)
      checked.value = resolved
    }
    return checked
  }
}
