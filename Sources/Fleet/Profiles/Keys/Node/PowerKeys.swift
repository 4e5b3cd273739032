internal import FleetModel

/// The keys of a node's `power`.
enum PowerKeys {
  static let schema: ObjectSchema = .init(
    "a BMC", keys: [address, `protocol`, user, secret, cipher, system, via])

  static let address: Key<HostAndPort> = .init(
    "address", type: bmcAddress,
    summary: """
      Name or address of the BMC, with `:PORT` unless that is 443 or 623. A node without it has no BMC.
      """,
    example: "10.0.9.11")

  static let `protocol`: Key<PowerControl.Interface> = .init(
    "protocol", type: Grammar.cases(), summary: "Whether the BMC speaks redfish or ipmi.", example: "redfish")

  static let user: Key<String> = .init(
    "user", type: bmcUser, summary: "Account on the BMC.", example: "admin")

  static let secret: Key<Name> = .init(
    "secret", type: Grammar.name,
    summary: "Secret from fleet.yaml with the password of that account, which no node gets.", example: "bmc")

  static let cipher: Key<Int> = .init(
    "cipher", type: Grammar.integer(1...17, "a cipher suite from 1 to 17"), summary: "Cipher suite of IPMI.",
    defaultDescription: "17, or 3 if the BMC does not have that", example: "3")

  static let system: Key<String> = .init(
    "system", type: Grammar.text, summary: "Last part of the path of the machine's Redfish system.",
    defaultDescription: "the system that has the node's identity", example: "System.Embedded.1")

  static let via: Key<PowerControl.Relay> = .init(
    "via", type: relay,
    summary: "Host on which ssh runs curl or ipmitool, if only that host reaches the BMC.",
    example: "operator@bastion.my.example")

  private static let bmcAddress: ParsedGrammar<HostAndPort> = ScalarType(
    "a host name or an address as HOST[:PORT]"
  ) {
    HostAndPort($0) != nil
  }.parsed(by: HostAndPort.init)

  private static let relay: ParsedGrammar<PowerControl.Relay> = ScalarType("a host as [USER@]HOST[:PORT]") {
    PowerControl.Relay($0) != nil
  }.parsed(by: PowerControl.Relay.init)

  /// In HTTP, a colon ends the name.
  private static let bmcUser: ScalarType = .init("a user name without a colon", pattern: "^[^:]+$") {
    Grammar.text.accepts($0) && !$0.isEmpty && !$0.utf8.contains(UInt8(ascii: ":"))
  }
}
