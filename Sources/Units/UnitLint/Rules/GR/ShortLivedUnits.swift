import Diagnostics
import SystemdUnits
import UnitGraphs

/// GR032, GR033
enum ShortLivedUnits {
  static let bound = Rule(
    "GR032", "bound-to-short-lived-unit", .warning,
    finds: "A oneshot service in BindsTo= that lacks RemainAfterExit=yes.",
    why: "The oneshot becomes inactive when it finishes, which stops this unit too.",
    example: "# a.service\n[Unit]\nBindsTo=b.service\nAfter=b.service\n[Service]\nExecStart=/bin/true\n"
      + "# b.service\n[Service]\nType=oneshot\nExecStart=/bin/true",
    instead: "# a.service\n[Unit]\nBindsTo=b.service\nAfter=b.service\n[Service]\nExecStart=/bin/true\n"
      + "# b.service\n[Service]\nType=oneshot\nRemainAfterExit=yes\nExecStart=/bin/true")

  static let shared = Rule(
    "GR033", "oneshot-required-by-several", .warning,
    finds: "A oneshot service without RemainAfterExit=yes that several units require.",
    why: "It becomes inactive when it finishes, so it runs again whenever another of these units starts.",
    example: dependants + "# setup.service\n[Service]\nType=oneshot\nExecStart=/bin/true",
    instead: dependants
      + "# setup.service\n[Service]\nType=oneshot\nRemainAfterExit=yes\nExecStart=/bin/true",
    ignoreWhen: "It must run before each of them.")

  private static let dependants = ["a", "b"].map {
    "# \($0).service\n[Unit]\nRequires=setup.service\nAfter=setup.service\n[Service]\nExecStart=/bin/true\n"
  }.joined()

  static let rules = [
    UnitRule(
      bound, traits: [.misses(.remainAfterExit)],
      .unit { item, report in
        // Such a target stands for one run of the service, as suspend.target did.
        let isRun: Bool =
          item.unit.name.type == .target && !item.unit.has(.wantedBy) && !item.unit.has(.wants)
        guard item.unit.has(.bindsTo), !isRun else { return }
        for edge in item.dependencies where edge.kind == .bindsTo {
          guard case .file(let setting) = edge.origin, let other = item.context.unit(at: edge.to),
            other.isPassing
          else { continue }
          report.add(
            item.finding(
              bound, "\(other.unit.name) becomes inactive when it finishes, which stops this unit",
              at: setting >= 0 ? Int(setting) : nil,
              related: other.label("oneshot without RemainAfterExit=yes", at: other.unit.index(of: .type)),
              help: "set RemainAfterExit=yes in \(other.unit.name), or use Requires="))
        }
      }),
    UnitRule(
      shared, traits: [.misses(.remainAfterExit)],
      .unit { item, report in
        guard item.isPassing, !item.unit.runsOnce, let type = item.unit.index(of: .type) else { return }
        let edges = item.dependants.filter { $0.kind.isMandatory }
        guard Set(edges.map(\.from)).count > 1 else { return }
        let names = Set(edges.map { item.context.name(of: $0.from) }).sorted()
        report.add(
          item.finding(
            shared,
            "runs again whenever one of these starts: \(names.abridged())",
            at: type,
            related: edges.prefix(4).compactMap { edge in
              item.context.graph.span(of: edge).map { Label(item.context.graph.describe(edge), at: $0) }
            }, help: "set RemainAfterExit=yes",
            fix: item.insertion("RemainAfterExit=yes", after: type)))
      }),
  ]
}

extension LoadedUnit {
  /// Whether a condition skips the unit when its work is done: what it creates must not exist yet.
  fileprivate var runsOnce: Bool {
    settings.contains {
      $0.kind == .condition && $0.name.hasPrefix("ConditionPath") && $0.value.hasPrefix("!")
    }
  }
}

extension UnitCase {
  /// Whether the unit is a oneshot that is inactive once it is done.
  var isPassing: Bool {
    unit.name.type == .service && unit.value(.type) == "oneshot" && !unit.flag(.remainAfterExit, false)
  }
}
