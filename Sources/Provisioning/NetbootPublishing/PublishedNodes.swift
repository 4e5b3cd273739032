package import BootImages
public import Diagnostics
internal import DiskPlanning
package import FleetModel
internal import NetbootEmission
internal import Pipeline
package import Profiles

/// The nodes that a command publishes, and what is to be said of them.
public struct PublishedNodes: Sendable {
  package let nodes: [PlacedNode]
  /// Those that are left out until their machines are discovered.
  let awaited: [PlacedNode]
  /// The selected nodes that may be in the boot server's way, including those without the output `netboot`.
  let siteHosts: [SiteHost]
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
  ///
  /// - Parameter discovers: Whether a node may lack its MAC address and its disk, and a fleet its nodes.
  public nonisolated(nonsending) init(
    _ operands: [String], profiles: String, jobs: Int, discovers: Bool = false
  ) async throws(CommandFailure) {
    var selected = try await Self.select(operands, profiles, jobs, discovers, isNarrow: !operands.isEmpty)
    if !operands.isEmpty, !selected.report.diagnostics.isEmpty {
      selected = try await Self.select(operands, profiles, jobs, discovers, isNarrow: false)
    }
    self = selected
  }

  /// Nodes that have been built, as if each had been named.
  package init(_ built: [Node], of context: FleetContext) {
    self.init(
      nodes: built.map { PlacedNode(node: $0, folder: context.profiles.folder) }, awaited: [],
      siteHosts: built.compactMap(SiteHost.init),
      fleets: [context.fleet],
      wholeFleets: [], report: Report(), registry: SourceRegistry())
  }

  private nonisolated(nonsending) static func select(
    _ operands: [String], _ profiles: String, _ jobs: Int, _ discovers: Bool, isNarrow: Bool
  ) async throws(CommandFailure) -> Self {
    let selection = try FleetSelection(
      profiles: profiles, operands: operands, isNarrow: isNarrow, takesFleets: true
    ).having(.bootFiles)
    var report: Report = Report()
    for finding in selection.report.diagnostics
    where !discovers || !selection.parts.contains(where: { $0.context.profiles.isLackOfNodes(finding) }) {
      report.add(finding)
    }
    var (nodes, awaited): ([PlacedNode], [PlacedNode]) = ([], [])
    var siteHosts: [SiteHost] = []
    for part in report.hasErrors ? [] : selection.parts {
      let context = discovers ? part.context.awaitingHardware : part.context
      let resolved = await part.nodes.mapped(jobs: jobs) { name in
        let loaded = FleetLoading.node(name, in: context)
        return (loaded.value.flatMap { SiteHost($0.node) }, Self.checked(loaded, in: context))
      }
      for (name, (siteHost, checked)) in zip(part.nodes, resolved) {
        report.merge(checked.report)
        if let siteHost { siteHosts.append(siteHost) }
        if let found = checked.value, found.node.outputs.contains(.netboot) {
          let placed: PlacedNode = PlacedNode(node: found.node, folder: part.context.profiles.folder)
          if found.lacksHardware { awaited.append(placed) } else { nodes.append(placed) }
        } else if part.isByName, !report.hasErrors {
          throw context.fleet.hasOwnFlake
            ? .usage("\(name) has no MAC address to boot from", help: "add `mac` to its profile")
            : .usage(
              "netboot is not among the outputs of \(name)",
              help: "set `outputs+: [netboot]` in its profile")
        }
      }
    }
    let whole = selection.parts.filter { !$0.isByName }.map(\.context.fleet.name.value)
    return Self(
      nodes: nodes, awaited: awaited, siteHosts: siteHosts, fleets: selection.parts.map(\.context.fleet),
      wholeFleets: Set(whole),
      report: report, registry: selection.registry)
  }

  private static func checked(_ resolved: Checked<ResolvedNode>, in context: FleetContext) -> Checked<
    ResolvedNode
  > {
    guard var found = resolved.value, !resolved.report.hasErrors else {
      return Checked(nil, resolved.report)
    }
    if context.awaitsHardware, found.lacksHardware { return resolved }
    let node: Node = found.node
    var report = resolved.report
    if let request = node.disk { report.merge(DiskPlanner.plan(request).report) }
    if node.outputs.contains(.netboot) { report.merge(NetbootEmission.artifacts(for: node).report) }
    if node.ownConfiguration != nil, node.outputs.contains(.netboot), node.access.allKeys.isEmpty {
      report.add(
        Diagnostic(
          NetbootRules.installRefused, "\(node.name.value) has no ssh key that may log in to its boot image",
          at: node.name.span,
          help:
            "add your public key to `authorized-keys` under `access`; the keys in your flake do not count there",
          node: node.name.value.description))
    }
    // Nothing boots by them. Let go here, where several nodes are worked on at a time.
    found.node.services = []
    return Checked(found, report)
  }
}
