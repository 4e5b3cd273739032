import Diagnostics
import SystemdUnits
import UnitGraphs

/// GR030, GR031, GR043, GR044
enum ConflictRules {
  static let required = Rule(
    "GR030", "required-and-conflicting", .error,
    finds: "Two conflicting units that are both required by the same unit.",
    why: "The start fails: \"Transaction contains conflicting jobs\".",
    example: "# a.service\n[Unit]\nRequires=b.service\nConflicts=b.service\n[Service]\nExecStart=/bin/true\n"
      + "# b.service\n[Service]\nExecStart=/bin/true",
    instead: "# a.service\n[Unit]\nConflicts=b.service\nAfter=b.service\n[Service]\nExecStart=/bin/true\n"
      + "# b.service\n[Service]\nExecStart=/bin/true")

  static let enabled = Rule(
    "GR031", "enabled-units-conflict", .warning,
    finds: "Two conflicting units that both start at boot.",
    why: "systemd drops one of them without an error message.",
    example: "# a.service\n[Unit]\nConflicts=b.service\nAfter=b.service\n[Service]\nExecStart=/bin/true\n"
      + install + "# b.service\n[Service]\nExecStart=/bin/true\n" + install,
    instead: "# a.service\n[Unit]\nConflicts=b.service\nAfter=b.service\n[Service]\nExecStart=/bin/true\n"
      + install + "# b.service\n[Service]\nExecStart=/bin/true")

  static let wanted = Rule(
    "GR043", "wanted-and-conflicting", .warning,
    finds: "A unit that pulls in another unit and also conflicts with it.",
    why:
      "With Wants= the other unit does not start. With Upholds= they keep starting and stopping each other.",
    example: "# a.service\n[Unit]\nWants=b.service\nConflicts=b.service\n[Service]\nExecStart=/bin/true\n"
      + "# b.service\n[Service]\nExecStart=/bin/true",
    instead: "# a.service\n[Unit]\nWants=b.service\nAfter=b.service\n[Service]\nExecStart=/bin/true\n"
      + "# b.service\n[Service]\nExecStart=/bin/true")

  static let unordered = Rule(
    "GR044", "conflict-without-order", .note,
    finds: "Conflicts= between two services without Before= or After=.",
    why: "One stops while the other starts, so for a moment both use the same port, lock or device.",
    example: "# a.service\n[Unit]\nConflicts=b.service\n[Service]\nExecStart=/bin/true\n"
      + "# b.service\n[Service]\nExecStart=/bin/true",
    instead: "# a.service\n[Unit]\nConflicts=b.service\nAfter=b.service\n[Service]\nExecStart=/bin/true\n"
      + "# b.service\n[Service]\nExecStart=/bin/true",
    ignoreWhen: "The two share no exclusive resource.")

  private static let install = "[Install]\nWantedBy=multi-user.target\n"

  static let rules = [
    UnitRule(
      required,
      .unit { item, report in
        item.eachConflict { other, setting in
          guard let own = item.node, let anchor = anchor(own, other, item.context) else { return }
          let names = "\(item.unit.name) and \(item.context.name(of: Int32(other)))"
          report.add(
            item.finding(
              required,
              "\(names) conflict, but \(item.context.name(of: Int32(anchor))) requires both",
              at: setting, related: reasons(item, other),
              help: "remove the conflict or one of the requirements"))
        }
      }),
    UnitRule(
      enabled,
      .unit { item, report in
        item.eachConflict { other, setting in
          let index = item.context.index
          guard let own = item.node, index.isStartedAtBoot(own), index.isStartedAtBoot(other),
            !index.pullsIn(own, other), !index.pullsIn(other, own), anchor(own, other, item.context) == nil,
            !item.isAlternative(to: other), !item.context.isInstanceToEnable(other)
          else { return }
          let name = item.context.name(of: Int32(other))
          report.add(
            item.finding(
              enabled, "conflicts with \(name), but both start at boot", at: setting,
              related: reasons(item, other), help: "disable one of the two"))
        }
      }),
    UnitRule(
      wanted,
      .unit { item, report in
        item.eachConflict { other, setting in
          let edge = item.dependencies.first {
            Int($0.to) == other && ($0.kind == .wants || $0.kind == .upholds)
          }
          guard let edge else { return }
          let name = item.context.name(of: edge.to)
          report.add(
            item.finding(
              wanted,
              edge.kind == .upholds
                ? "this unit upholds \(name) but conflicts with it, so they keep stopping each other"
                : "this unit wants \(name) but conflicts with it, so \(name) does not start",
              at: setting, help: "remove one of the two lines"))
        }
      }),
    UnitRule(
      unordered,
      .unit { item, report in
        guard item.unit.name.type == .service else { return }
        item.eachConflict { other, setting in
          let node = item.context.graph.nodes[other]
          guard let own = item.node, node.name.type == .service, node.state == .loaded,
            !item.context.index.isOrdered(own, before: other),
            !item.context.index.isOrdered(other, before: own),
            // Of two that exclude each other one line orders both.
            !(item.dependants.contains { $0.kind == .conflicts && Int($0.from) == other }
              && node.name < item.unit.name)
          else { return }
          report.add(
            item.finding(
              unordered, "\(node.name) may still be running while this unit starts", at: setting,
              help: "add After=\(node.name)",
              fix: setting.flatMap { item.insertion("After=\(node.name)", after: $0) }))
        }
      }),
  ]

  /// The first unit by name whose start requires both of two units.
  private static func anchor(_ first: Int, _ second: Int, _ context: LintContext) -> Int? {
    let common = requirers(of: first, context).intersection(requirers(of: second, context))
    return common.min { context.graph.nodes[$0].name < context.graph.nodes[$1].name }
  }

  /// A unit and all that require it; enough of them in a huge graph.
  private static func requirers(of unit: Int, _ context: LintContext) -> Set<Int> {
    var seen = Set([unit])
    var open = [unit]
    while let node = open.popLast(), seen.count < 500 {
      for edge in context.index.dependants(on: node) where edge.kind.isMandatory {
        if seen.insert(Int(edge.from)).inserted { open.append(Int(edge.from)) }
      }
    }
    return seen
  }

  /// Why the other unit is started, as far as a line says so.
  private static func reasons(_ item: UnitCase, _ other: Int) -> [Label] {
    let graph = item.context.graph
    let edges = item.context.index.dependants(on: other).filter(\.kind.pullsIn)
    return edges.prefix(3).compactMap { edge in
      graph.span(of: edge).map { Label(graph.describe(edge), at: $0) }
    }
  }
}

extension UnitCase {
  /// Whether the unit and another each exclude the other, or one is the socket of the other, and only their [Install]
  /// sections have both started: then an administrator enables one of them.
  fileprivate func isAlternative(to other: Int) -> Bool {
    guard context.isOpen else { return false }
    let name = context.graph.nodes[other].name
    if name.withoutType == unit.name.withoutType, [name.type, unit.name.type].contains(.socket) {
      return true
    }
    return dependants.contains { $0.kind == .conflicts && Int($0.from) == other }
  }

  /// The units that this one's own lines exclude, with the line.
  fileprivate func eachConflict(_ body: (Int, Int?) -> Void) {
    guard unit.has(.conflicts) else { return }
    for edge in dependencies where edge.kind == .conflicts {
      guard case .file(let setting) = edge.origin, Int(edge.owner) == node,
        context.graph.nodes[Int(edge.to)].canStart
      else { continue }
      body(Int(edge.to), setting >= 0 ? Int(setting) : nil)
    }
  }
}
