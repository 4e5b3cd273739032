internal import CommandLineKit

/// Options that several commands declare.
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
  static let rebuild: OptionSpec = .init(
    "rebuild", help: "run the build steps although their sources have not changed")
  static let mirror: OptionSpec = .init("mirror", .one("URL"), help: "Debian mirror, or file of apt sources")
  static let allowKey: OptionSpec = .init(
    "allow-key", .many("PATH"),
    help: "accept this private key that a package makes, although all machines share it")

  /// A copy of this option that the help does not list.
  var hidden: OptionSpec {
    var option = self
    option.isHidden = true
    return option
  }
}
