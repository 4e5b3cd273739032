internal import Diagnostics
internal import FleetModel
internal import YAMLSources

/// An inherited service, package or ssh key that a later plain list left out.
struct DroppedItem: Hashable, Sendable {
  let name: String
  /// The place where an earlier layer listed the item.
  let origin: Span
  /// The list that replaced the inherited one.
  let list: YAMLEntry

  var isSSHKey: Bool { list.key == AccessKeys.authorizedKeys.name }
  /// The name for a message. An ssh key is known by its end, which has the comment.
  var shortName: String { isSSHKey ? "the key …" + name.suffix(30) : name }
}

/// Reports the services, packages and ssh keys that nodes lose because a list replaces an inherited one.
struct DroppedItemCheck {
  static let rule: Rule = .init(
    "PR147", "inherited-item-dropped", stopsOnlyReleases: true,
    finds:
      "A list of `services`, `packages` or `authorized-keys` that replaces an inherited list, so that a node loses an item.",
    why: """
      A plain list replaces those of the defaults and of earlier roles, so the next rollout stops the services that \
      it leaves out. An ssh key gets only a note, as a node often admits fewer people on purpose.
      """,
    example: "services: [exporter]  # in the second role of a node",
    instead: "services+: [exporter]  # or services=: to replace the list on purpose")

  /// Nodes that lose the same items to the same list share one finding.
  private var nodesByLoss: [[DroppedItem]: [String]] = [:]

  /// Records what a node loses. A package that the node gets through another list is not lost.
  mutating func add(
    _ node: ComposedNode, declared: [Name: ServiceTemplate], overridden: [Name: ServiceTemplate]
  ) {
    let dropped = node.droppedItems + overridden.values.flatMap(\.droppedItems)
    guard !dropped.isEmpty else { return }
    let services = node.services.compactMap { overridden[$0.value] ?? declared[$0.value] }
    let packages = node.tree[NodeKeys.packages] + services.flatMap { $0.tree[ServiceKeys.packages] }
    let installed = Set(packages.map(\.value))
    let lost = dropped.filter { $0.list.key != NodeKeys.packages.name || !installed.contains($0.name) }
    for items in Dictionary(grouping: lost, by: \.list).values {
      nodesByLoss[items, default: []].append(node.name.value.description)
    }
  }

  var report: Report {
    var report = Report()
    // The fleet's page lists the findings in this order, and must have the same bytes in each build.
    let losses = nodesByLoss.sorted { left, right in
      let leftPlace = left.key[0].list.keySpan
      let rightPlace = right.key[0].list.keySpan
      return leftPlace == rightPlace ? left.value[0] < right.value[0] : leftPlace < rightPlace
    }
    for (items, nodes) in losses {
      let list = items[0].list
      let names = items.map(\.shortName).joined(separator: ", ")
      let keep = list.value.elements.isEmpty ? "remove the key to keep" : "write `\(list.key)+:` to add to"
      report.add(
        Diagnostic(
          Self.rule,
          "\(list.key) replaces the inherited list, and so drops \(names) from \(nodes.abridged())",
          at: list.keySpan, related: items.map { Label("\($0.shortName) is listed here", at: $0.origin) },
          help: "\(keep) that list, or write `\(list.key)=:` to replace it on purpose",
          severity: items[0].isSSHKey ? .note : nil))
    }
    return report
  }
}
