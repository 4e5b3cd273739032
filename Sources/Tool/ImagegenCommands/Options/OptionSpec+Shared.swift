internal import CommandLineKit
internal import Diagnostics

/// Options that several commands declare, and that belong to no single group of options.
extension OptionSpec {
  static let allNodes: OptionSpec = .init("all", short: "a", help: "all nodes of all fleets")
  static let fleet: OptionSpec = .init("fleet", .one("FLEET"), help: "all nodes of this fleet")
  static let onlyNode: OptionSpec = .init(
    "node", .many("NODE"), help: "only this node; default: all of the fleet")
  static let without: OptionSpec = .init(
    "without", .many("NODE"), help: "leave out this node, for example because it is down")
  static let interrupt: OptionSpec = .init(
    "interrupt", .many("GROUP"), help: "allow this quorum group to lose its majority during the update")
  static let pin: OptionSpec = .init(
    "pin", .many("NODE=FINGERPRINT"),
    help: "trust this SSH host key, after you have compared the fingerprint")
  static let replaceKey: OptionSpec = .init(
    "replace-key", .many("NAME"),
    help:
      "allow this key32 to change, although data may be encrypted with it; or a secret that was generated twice"
  )
  static func failOn(default level: FailureLevel) -> OptionSpec {
    OptionSpec(
      "fail-on", .choice(FailureLevel.allCases.map(\.rawValue)), defaultValue: level.rawValue,
      help: "exit with 1 if a finding has this severity or higher; cycle means errors and ordering cycles")
  }
}
