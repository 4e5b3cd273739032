internal import CommandLineKit

extension OperandSpec {
  static let nodes: OperandSpec = .init(
    "NODE", .any,
    help:
      "node name, or a fleet name for all its nodes; use FLEET/NODE if two fleets have a node of that name")
  static let nodesOfOnlyFleet: OperandSpec = .init(
    "NODE", .any, help: "node name, or a fleet name for all its nodes; default: the only fleet")
}
