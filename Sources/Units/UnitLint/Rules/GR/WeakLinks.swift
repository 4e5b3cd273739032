import Diagnostics
import SystemdUnits
import UnitGraphs

/// GR022, GR034, GR047
enum WeakLinks {
  static let unordered = Rule(
    "GR022", "wanted-without-order", .note,
    finds:
      "A unit that is ordered after some of the services it needs, but not after another one that it wants.",
    why: "The other services may start after the unit that uses them.",
    example: unit("Wants=a.service b.service\nAfter=a.service") + others,
    instead: unit("Wants=a.service b.service\nAfter=a.service b.service") + others,
    ignoreWhen: "The unit can work without these services at first.")

  static let partOf = Rule(
    "GR034", "part-of-starts-nothing", .warning, needs: .root,
    finds: "A unit with PartOf= that nothing starts.",
    why: "PartOf= passes on stops and restarts, but not starts, so the unit never runs.",
    example:
      "# app.target\n[Install]\nWantedBy=multi-user.target\n# a.service\n[Unit]\nPartOf=app.target\n[Service]\n"
      + "ExecStart=/bin/true",
    instead:
      "# app.target\n[Install]\nWantedBy=multi-user.target\n# a.service\n[Unit]\nPartOf=app.target\n[Service]\n"
      + "ExecStart=/bin/true\n[Install]\nWantedBy=app.target")

  static let unpulled = Rule(
    "GR047", "ordered-not-wanted", .note,
    finds:
      "A service in After= that neither the boot nor this unit starts, although the unit wants the others.",
    why: "Unless something else starts that service, the unit runs without it. This is probably a mistake.",
    example: unit("Wants=a.service\nAfter=a.service b.service") + rare,
    instead: unit("Wants=a.service b.service\nAfter=a.service b.service") + rare,
    ignoreWhen: "The unit works without the service, and the order only matters when both run.")

  private static func unit(_ lines: String) -> String {
    "# app.service\n[Unit]\n\(lines)\n[Service]\nExecStart=/bin/true\n"
  }

  private static let others = ["a", "b"].map {
    "# \($0).service\n[Service]\nExecStart=/bin/true\n[Install]\nWantedBy=multi-user.target\n"
  }.joined()

  private static let rare =
    "# a.service\n[Service]\nExecStart=/bin/true\n# b.service\n[Service]\nExecStart=/bin/true\n"
    + "# rare.target\n[Unit]\nWants=b.service\n"

  static let rules = [
    UnitRule(
      unordered, traits: [.missesDependency],
      .unit { item, report in
        let services = item.odd(.wants, ties: { $0 == .after })
        let peers = services.isEmpty ? "what it requires" : "the other services it wants"
        for (name, setting) in services.isEmpty ? item.unawaitedJobs : services {
          report.add(
            item.finding(
              unordered, "this unit is ordered after \(peers), but not after \(name)",
              at: setting,
              help: "add After=\(name)", fix: item.insertion("After=\(name)", after: setting)))
        }
      }),
    UnitRule(
      partOf,
      .unit { item, report in
        guard let index = item.unit.indices(of: .partOf).first, item.unit.hasFile, let node = item.node,
          !item.unit.name.isTemplate, !item.unit.has(.busName), !item.context.index.isStarted(node),
          !item.context.isAlso(item.unit.name), !item.isWantedByDevice
        else { return }
        let owner = item.unit.settings[index].value
        report.add(
          item.finding(
            partOf, "nothing starts \(item.unit.name): PartOf=\(owner) only stops and restarts it", at: index,
            help: "add [Install] with WantedBy=\(owner), or Wants=\(item.unit.name) to \(owner)"))
      }),
    UnitRule(
      unpulled, traits: [.missesDependency],
      .unit { item, report in
        for (name, setting) in item.odd(.after, ties: \.pullsIn) {
          let node = item.node(named: name)
          guard let node, !item.context.index.isStartedAtBoot(node) else { continue }
          report.add(
            item.finding(
              unpulled, "this unit wants the other services it is ordered after, but not \(name)",
              at: setting,
              help: "add Wants=\(name) if the unit needs it",
              fix: item.insertion("Wants=\(name)", after: setting)))
        }
      }),
  ]
}

extension UnitCase {
  /// The oneshot services that the unit wants without any order, although it waits for a unit that it requires.
  fileprivate var unawaitedJobs: [(name: String, setting: Int)] {
    guard unit.name.type == .service, unit.has(.wants), unit.has(.after) else { return [] }
    let written = dependencies.filter { $0.origin.word == "file" }
    let awaited = Set(written.filter { $0.kind == .after }.map(\.to))
    guard written.contains(where: { $0.kind.isMandatory && awaited.contains($0.to) }) else { return [] }
    let ordered =
      written.filter(\.kind.isOrdering).map(\.to) + dependants.filter(\.kind.isOrdering).map(\.from)
    return written.compactMap { edge in
      guard edge.kind == .wants, !ordered.contains(edge.to), case .file(let setting) = edge.origin,
        setting >= 0,
        context.unit(at: edge.to)?.unit.value(.type) == "oneshot"
      else { return nil }
      return (context.name(of: edge.to), Int(setting))
    }
  }

  /// The services that the unit names with `kind` but ties in no other way, while it ties others.
  fileprivate func odd(
    _ kind: DependencyKind, ties: (DependencyKind) -> Bool
  ) -> [(name: String, setting: Int)] {
    guard unit.name.type == .service, unit.has(.wants) || unit.has(.requires), unit.has(.after) else {
      return []
    }
    let own = dependencies.filter { edge in
      let node = context.graph.nodes[Int(edge.to)]
      return node.name.type == .service && node.state == .loaded
    }
    let asked = own.filter { $0.kind == kind }
    let tied = Set(own.filter { ties($0.kind) }.map(\.to))
    guard asked.contains(where: { !tied.contains($0.to) }) else { return [] }
    // The other side may say it as well.
    let known = tied.union(own.filter { $0.kind == .before }.map(\.to)).union(
      dependants.filter { $0.kind.isOrdering || $0.kind.pullsIn }.map(\.from))
    guard asked.contains(where: { tied.contains($0.to) }) else { return [] }
    return asked.compactMap { edge in
      guard !known.contains(edge.to), case .file(let setting) = edge.origin, setting >= 0 else { return nil }
      return (context.name(of: edge.to), Int(setting))
    }
  }
}
