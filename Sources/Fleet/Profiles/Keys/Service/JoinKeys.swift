internal import FleetModel

/// The keys of a service's `join`, besides those in `RequestKeys`.
enum JoinKeys {
  static let schema: ObjectSchema = .init(
    "a join step", keys: [when, post, to, leaderSrv, json, address, ok, member] + RequestKeys.all)

  static let when: DefaultedKey<JoinStep.Moment> = .init(
    "when", type: Grammar.cases(),
    summary: "When to join: before the service starts, once it is live, or once it is ready.",
    default: "after-live", origin: "join.when", example: "after-ready")

  static let post: Key<String> = .init(
    "post", type: Grammar.urlPath, acceptsReference: true, isRequired: true,
    summary: "URL path for the request.", example: "/members")

  /// The value is the name of the leader's port, without `leader.`.
  static let to: DefaultedKey<Name> = .init(
    "to", type: leaderPort, summary: "Leader and port to ask, such as leader.api.", default: "leader.api",
    example: "leader.admin")

  static let leaderSrv: Key<String> = .init(
    "leader-srv", type: serviceRecords,
    summary: "DNS SRV records that name the leader. Without any, the node asks the group's leader.",
    example: "_store._tcp.my.example")

  static let json: Field = .init(
    "json", type: .content, isRequired: true, summary: "JSON body of the request.",
    example: "{name: {node: name}, address: {address: raft}}")

  static let address: DefaultedKey<Name> = .init(
    "address", type: Grammar.name, summary: "Port that peers use to reach this node.", default: "raft",
    example: "peers")

  static let ok: ListKey<Int> = .init(
    "ok", of: Grammar.httpStatus, minimum: 1, summary: "Statuses that mean success.",
    default: .values(["200", "201"], origin: "step.ok"), example: "[204]")

  static let member: ListKey<Int> = .init(
    "member", of: Grammar.httpStatus, minimum: 1, summary: "Statuses that mean the node is already a member.",
    default: .values(["409"], origin: "step.member"), example: "[409, 422]")

  private static let leaderPort: ParsedGrammar<Name> = ScalarType(
    "a port of the leader, such as leader.api", pattern: "^leader\\.[a-z][a-z0-9-]*$"
  ) { $0.hasPrefix(leaderPrefix) && parsePortName($0) != nil }.parsed(by: parsePortName)

  private static let leaderPrefix: String = "leader."

  /// Returns the name of the port in a text such as `leader.api`.
  private static func parsePortName(_ text: String) -> Name? {
    Name(String(text.dropFirst(leaderPrefix.count)))
  }

  /// As in RFC 2782, the name has the service and its protocol, each after an underscore, and then the domain.
  private static let serviceRecords: ScalarType = .init(
    "an SRV record name such as _flaredb._tcp.plasma.local",
    pattern: "^_[a-z0-9]([a-z0-9-]*[a-z0-9])?\\._(tcp|udp)\\.[a-z0-9]([a-z0-9.-]*[a-z0-9])?$"
  ) { text in
    let parts = text.split(separator: ".", maxSplits: 2, omittingEmptySubsequences: false)
    return parts.count == 3 && text.utf8.count <= 253 && parts[0].hasPrefix("_")
      && Grammar.hostLabel.accepts(String(parts[0].dropFirst())) && ["_tcp", "_udp"].contains(parts[1])
      && Grammar.domain.accepts(String(parts[2]))
  }
}
