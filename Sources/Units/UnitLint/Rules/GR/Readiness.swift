import Diagnostics
import FleetModel
import SystemdUnits
import UnitGraphs

/// GR028, GR038, GR039, GR040
enum Readiness {
  static let simple = Rule(
    "GR028", "order-without-readiness", .note,
    finds: """
      A unit ordered after a required server with Type=simple, which counts as started once it is forked, \
      not once it listens.
      """,
    why: "The first connections are sometimes refused.",
    example: dependant + "# db.service\n[Service]\nExecStart=/bin/db --listen 127.0.0.1:5000",
    instead: dependant + "# db.service\n[Service]\nType=notify\nExecStart=/bin/db --listen 127.0.0.1:5000",
    ignoreWhen: "The client retries until the server answers.")

  static let condition = Rule(
    "GR038", "required-unit-with-condition", .note,
    finds: "A unit in Requires= that a Condition…= may skip.",
    why: "systemd treats a skipped unit as started: the requirement is met although nothing runs.",
    example: dependant
      + "# db.service\n[Unit]\nConditionPathExists=/srv/db\n[Service]\nType=notify\nExecStart=/bin/db",
    instead: dependant
      + "# db.service\n[Unit]\nAssertPathExists=/srv/db\n[Service]\nType=notify\nExecStart=/bin/db",
    ignoreWhen: "It does not matter whether the unit ran or was skipped.")

  static let cascade = Rule(
    "GR039", "restart-cascade", .note,
    finds: "A service with Restart= that a chain of four or more units depends on.",
    why: "Each time it stops or restarts, the whole chain does too.",
    example: "# a.service\n[Service]\nType=notify\nExecStart=/bin/a\nRestart=always\n" + chain("Requires"),
    instead: "# a.service\n[Service]\nType=notify\nExecStart=/bin/a\nRestart=always\n" + chain("Wants"),
    ignoreWhen: "No unit in the chain can work without it.")

  static let unbounded = Rule(
    "GR040", "boot-waits-without-end", .note,
    finds: "A unit with Before=multi-user.target, or a similar target, whose start has no timeout.",
    why: "The boot, and everything that waits for it, can hang forever. A oneshot has no timeout by default.",
    example: "[Unit]\nBefore=multi-user.target\n[Service]\nType=oneshot\nExecStart=/bin/fetch\n[Install]\n"
      + "WantedBy=multi-user.target",
    instead:
      "[Unit]\nBefore=multi-user.target\n[Service]\nType=oneshot\nExecStart=/bin/fetch\nTimeoutStartSec=5min\n"
      + "[Install]\nWantedBy=multi-user.target")

  private static let dependant =
    "# app.service\n[Unit]\nRequires=db.service\nAfter=db.service\n[Service]\nExecStart=/bin/app\n"

  private static func chain(_ key: String) -> String {
    zip(["b", "c", "d", "e"], ["a", "b", "c", "d"]).map {
      "# \($0).service\n[Unit]\n\(key)=\($1).service\nAfter=\($1).service\n[Service]\nExecStart=/bin/true\n"
    }.joined()
  }

  /// Returns whether a unit is, or comes after, the one with which `NAME.healthy` waits for the other's health check.
  private static func awaitsHealth(of other: UnitCase, in item: UnitCase) -> Bool {
    let earlier = item.dependencies.filter { $0.kind == .after }.compactMap { item.context.unit(at: $0.to) }
    return ([item] + earlier).contains { wait in
      wait.unit.name.description.contains(ServiceHealthWait.unitNameInfix)
        && wait.unit.values(.after).contains(other.unit.name.description)
    }
  }

  static let rules = [
    UnitRule(
      simple, traits: [.misses(.type)],
      .unit { item, report in
        item.eachRequirement { other, setting in
          guard other.isDaemon, ["simple", "exec"].contains(other.unit.value(.type) ?? "simple"),
            !other.unit.has(.busName), !other.dependants.contains(where: { $0.kind == .triggers }),
            other.listens, !awaitsHealth(of: other, in: item)
          else { return }
          report.add(
            item.finding(
              simple, "\(other.unit.name) may not be listening yet when this unit starts", at: setting,
              related: other.label(
                "counts as started as soon as it is forked", at: other.unit.index(of: .type)),
              help: "make it report readiness: use Type=notify or a socket unit"))
        }
      }),
    UnitRule(
      condition,
      .unit { item, report in
        item.eachRequirement { other, setting in
          // A marker of what is done already says that nothing is left to do.
          let index = other.unit.firstIndexInEffect {
            $0.kind == .condition && $0.name.hasPrefix("Condition") && !$0.value.hasPrefix("!")
          }
          guard let index else { return }
          let assertion = other.unit.settings[index].name.replacing("Condition", with: "Assert")
          report.add(
            item.finding(
              condition, "\(other.unit.name) counts as started even if its condition skips it", at: setting,
              related: other.label("the condition", at: index),
              help: "use \(assertion)= there if the unit must run"))
        }
      }),
    UnitRule(
      cascade,
      .unit { item, report in
        guard item.isDaemon, let restart = item.unit.index(of: .restart), item.unit.value(.restart) != "no",
          let chain = longChain(item)
        else { return }
        let names = chain.map { item.context.name(of: $0) }.joined(separator: " <- ")
        report.add(
          item.finding(
            cascade, "each stop or restart affects the whole chain: \(names)", at: restart,
            help: "use Wants= where the dependent unit can wait for it to come back"))
      }),
    UnitRule(
      unbounded,
      .unit { item, report in
        guard item.unit.name.type == .service, item.isKnown, item.startTimeout == nil,
          // `infinity` says that the boot is to wait.
          !item.unit.has(.timeoutStartSec), !item.unit.has(.timeoutSec),
          let index = item.unit.indices(of: .before).first(where: { index in
            item.unit.names(at: index).contains {
              ["multi-user.target", "graphical.target", "default.target", "getty.target"].contains($0)
            }
          })
        else { return }
        report.add(
          item.finding(
            unbounded, "the boot waits for this unit without a timeout", at: index,
            help: "set TimeoutStartSec="))
      }),
  ]

  /// Five units, each requiring the one before; `nil` when there is no such chain.
  private static func longChain(_ item: UnitCase) -> [Int32]? {
    guard let node = item.node else { return nil }
    var chains = [[Int32(node)]]
    var seen = Set([Int32(node)])
    for _ in 0..<4 {
      var next: [[Int32]] = []
      for chain in chains {
        for edge in item.context.index.incoming[Int(chain[chain.count - 1])]
        where (edge.kind == .requires || edge.kind == .bindsTo) && edge.origin != .standard {
          guard seen.count < 300, seen.insert(edge.from).inserted else { continue }
          next.append(chain + [edge.from])
        }
      }
      chains = next
    }
    return chains.min { left, right in
      left.map { item.context.name(of: $0) }.joined() < right.map { item.context.name(of: $0) }.joined()
    }
  }
}

extension UnitCase {
  /// The units of the set that this one requires and waits for, with the line.
  func eachRequirement(_ body: (UnitCase, Int) -> Void) {
    guard unit.has(.requires) || unit.has(.bindsTo) else { return }
    let own = dependencies
    var after: Set<Int32>?
    for edge in own where edge.kind == .requires || edge.kind == .bindsTo {
      let known = after ?? Set(own.lazy.filter { $0.kind == .after }.map(\.to))
      after = known
      guard known.contains(edge.to), case .file(let setting) = edge.origin, setting >= 0,
        let other = context.unit(at: edge.to),
        other.unit.name.type == .service, !other.unit.isMasked
      else { continue }
      body(other, Int(setting))
    }
  }

  /// Whether a word of the command says that the program listens.
  var listens: Bool {
    commands(.execStart).contains { command in
      command.arguments.contains { word in
        let text = word.text.lowercased()
        return text.contains("listen") || text.contains("bind") || text.contains("port")
          || text.contains("addr")
      }
    }
  }
}
