package import BootImages
public import Diagnostics
internal import DiskPlanning
internal import FleetModel
internal import NetbootEmission
internal import Pipeline
internal import Profiles

/// The nodes that a command publishes, and what is to be said of them.
public struct PublishedNodes: Sendable {
  package let nodes: [PlacedNode]
  let fleets: [Fleet]
  /// Fleets that were asked for as a whole.
  let wholeFleets: Set<Name>
  public let report: Report
  public let registry: SourceRegistry
}

extension PublishedNodes {
  /// Selects nodes. What is checked of a profile is what a boot rests on: the fleet's rules, the node, its
  /// disks and its command line. Units and files are `build`'s, and nothing of them is published.
  ///
  /// The nodes asked for are read without the rest of their fleet. Where there is anything to say of them, the whole fleet is
  /// read: it may be found only because others were left out.
  public nonisolated(nonsending) init(
    _ operands: [String], profiles: String, jobs: Int
  ) async throws(CommandFailure) {
    var selected = try await Self.select(operands, profiles, jobs, isNarrow: !operands.isEmpty)
    if !operands.isEmpty, !selected.report.diagnostics.isEmpty {
      selected = try await Self.select(operands, profiles, jobs, isNarrow: false)
    }
    self = selected
  }

  private nonisolated(nonsending) static func select(
    _ operands: [String], _ profiles: String, _ jobs: Int, isNarrow: Bool
  ) async throws(CommandFailure) -> Self {
    let selection = try FleetSelection(
      profiles: profiles, operands: operands, isNarrow: isNarrow, takesFleets: true
    ).having(.bootFiles)
    var report = selection.report
    var nodes: [PlacedNode] = []
    for part in selection.parts where !selection.report.hasErrors {
      let context = part.context
      let resolved = await part.nodes.mapped(jobs: jobs) { Self.checked($0, in: context) }
      for (name, checked) in zip(part.nodes, resolved) {
        report.merge(checked.report)
        if let node = checked.value, node.outputs.contains(.netboot) {
          nodes.append(PlacedNode(node: node, folder: part.context.profiles.folder))
        } else if part.isByName, !report.hasErrors {
          throw .usage(
            "netboot is not among the outputs of \(name)",
            help: "set `outputs+: [netboot]` in its profile")
        }
      }
    }
    let whole = selection.parts.filter { !$0.isByName }.map(\.context.fleet.name.value)
    return Self(
      nodes: nodes, fleets: selection.parts.map(\.context.fleet), wholeFleets: Set(whole), report: report,
      registry: selection.registry)
  }

  private static func checked(_ name: Name, in context: FleetContext) -> Checked<Node> {
    let resolved = FleetLoading.node(name, in: context)
    guard var node = resolved.value?.node, !resolved.report.hasErrors else {
      return Checked(nil, resolved.report)
    }
    var report = resolved.report
    if let request = node.disk { report.merge(DiskPlanner.plan(request).report) }
    if node.outputs.contains(.netboot) { report.merge(NetbootEmission.artifacts(for: node).report) }
    // Nothing boots by them. Let go here, where several nodes are worked on at a time.
    node.services = []
    return Checked(node, report)
  }
}
