public import Diagnostics
public import FleetModel
internal import FleetRules
public import Profiles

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
    return checked
  }

  /// A node in full, checked on its own.
  public static func node(_ name: Name, in context: FleetContext) -> Checked<ResolvedNode> {
    var checked = NodeResolution.resolve(name, in: context)
    if let node = checked.value, !checked.report.hasErrors {
      let isAwaited: Bool = context.awaitsHardware && node.lacksHardware
      for finding in NodeCheck.report(on: node.node).diagnostics
      where !isAwaited || finding.code != FleetRules.unmatchedLink.code {
        checked.report.add(finding)
      }
    }
    if let outputs = context.builtOutputs, !context.abridgesFiles, var resolved = checked.value,
      !checked.report.hasErrors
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
