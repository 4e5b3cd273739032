internal import BringUp
public import Diagnostics
public import Encodings
public import FleetModel

/// The order in which a fleet starts, as `bringup` answers.
public struct StartOrder {
  /// What the order needs of a node.
  public struct Member: Sendable {
    fileprivate let node: StartingNode

    public init(_ node: Node, in fleet: Fleet) { self.node = StartingNode(node, in: fleet) }
  }

  private let fleet: Name
  private let plan: BringUpPlan
  private let hasGroups: Bool

  /// - Parameter only: The nodes that start; `nil` for all.
  public init(_ fleet: Fleet, nodes: [Member], only: Set<Name>?) {
    (self.fleet, plan) = (fleet.name.value, BringUpPlan(fleet, nodes: nodes.map(\.node), only: only))
    hasGroups = !fleet.groups.isEmpty
  }

  public var report: Report { plan.report }

  /// Most names on a line.
  private static let limit = 9

  /// For an operator.
  public var text: String {
    let count = plan.steps.reduce(0) { $0 + $1.nodes.count }
    var text = "\(fleet): \(count) node\(count == 1 ? "" : "s"), "
    text += plan.steps.count == 1 ? "started together\n" : "started in \(plan.steps.count) steps\n"
    for (index, step) in plan.steps.enumerated() {
      text += "\(index + 1). \(Self.names(step.nodes.map(\.description)))"
      text += step.kind == .join && hasGroups ? ", joins the cluster" : ""
      guard let milliseconds = step.milliseconds else {
        text += ": does not become ready on its own\n"
        continue
      }
      text += ": all services ready after \(TimeSpan(milliseconds: milliseconds))\n"
      for group in step.groups {
        let voters = Self.names(group.voters.map(\.value.description))
        text += "     \(group.name.value) serves from this step on: \(group.majority) of \(voters)\n"
      }
    }
    return text
  }

  private static func names(_ names: [String]) -> String {
    names.abridged(to: limit)
  }

  /// The steps, for a program.
  public var json: JSONValue {
    .array(
      plan.steps.map { step in
        .object([
          "kind": .string(step.kind.rawValue), "nodes": .strings(step.nodes.map(\.description)),
          "milliseconds": step.milliseconds.map { .integer($0) },
          "groups": .strings(step.groups.map(\.name.value.description)),
        ])
      })
  }
}
