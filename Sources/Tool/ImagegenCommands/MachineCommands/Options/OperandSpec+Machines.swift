internal import CommandLineKit

extension OperandSpec {
  static let runningNodes: OperandSpec = .init(
    "NODE", .any,
    help:
      "node name, or a fleet name for all its nodes; use FLEET/NODE if two fleets have a node of that name")
}
