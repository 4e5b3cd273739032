internal import FleetModel

/// The keys of references, which are mappings such as `{port: api}` that stand for a value. `Evaluation` replaces them.
enum ReferenceKeys {
  /// The forms of references. Each begins with its leading key.
  static let variants: [ObjectSchema] = [
    ObjectSchema("a reference", keys: [node]),
    ObjectSchema("a reference", keys: [port]),
    ObjectSchema("a reference", keys: [listen]),
    ObjectSchema("an `address` reference", keys: [address, addressFormat]),
    ObjectSchema("a reference", keys: [parameter]),
    ObjectSchema("a reference", keys: [posture]),
    ObjectSchema("a reference", keys: [program]),
    ObjectSchema("a reference", keys: [file]),
    ObjectSchema("a `state` reference", keys: [state, stateFormat]),
    ObjectSchema("a reference", keys: [env]),
    ObjectSchema("a `secret` reference", keys: [secret, asPath]),
    ObjectSchema("a `secret-value` reference", keys: [secretValue, secretValueFormat, encode]),
    ObjectSchema("a reference", keys: [certificate]),
    ObjectSchema("a `key` reference", keys: [key, asPath]),
    ObjectSchema("a reference", keys: [authority]),
    ObjectSchema("a `leader` reference", keys: [leader, leaderPort, leaderFormat]),
    ObjectSchema(
      "an `each` reference", keys: [each, role, site, except, include, over, eachPort, eachFormat, join]),
  ]

  /// The name of each variant's leading key.
  static let leadingKeys: [String] = variants.map { $0.fields[0].name }

  /// The words that may stand between braces in `as`.
  static let placeholders: [String] = ["name", "host", "fqdn", "address", "port"]

  /// Returns the variant that has this leading key, or `nil` if there is none.
  static func variant(startedBy key: String) -> ObjectSchema? {
    leadingKeys.firstIndex(of: key).map { variants[$0] }
  }

  // MARK: The node and the service

  static let node: Key<String> = .init(
    ReferenceKind.node.rawValue,
    type: Grammar.choice([
      "name", "host", "fqdn", "fleet", "role", "bootstrap", "cluster-state", "data-directories",
    ]), isRequired: true,
    summary: """
      A fact of this node. cluster-state is new if it bootstraps the cluster and existing if it joins one. \
      data-directories has a line for each directory that the backup of this service has to save.
      """, example: "name")

  static let port: Key<Name> = declare(
    .port, summary: "Number of one of this service's ports.", example: "raft")

  static let listen: Key<Name> = declare(
    .listen, summary: "Address to listen on for a port: ADDRESS:PORT.", example: "api")

  static let address: Key<Name> = declare(
    .address, summary: "This node's ADDRESS:PORT for a port, or its address in a network.", example: "raft")

  static let addressFormat: Key<String> = .init(
    "as", type: Grammar.lines,
    summary: "Text in which {name}, {host}, {fqdn}, {address} and {port} are replaced.",
    example: "\"http://{fqdn}:{port}\"")

  static let parameter: Key<Name> = declare(.parameter, summary: "Value of a parameter.", example: "replicas")

  static let posture: Key<Name> = declare(.posture, summary: "A fact of the posture.", example: "tls")

  static let program: Key<Name> = declare(.program, summary: "Path of a program.", example: "server")

  static let file: Key<Name> = declare(
    .file, summary: "Path of one of this service's files.", example: "config")

  static let state: Key<Name> = declare(.state, summary: "Path of a state directory.", example: "data")

  static let stateFormat: Key<String> = .init(
    "as", type: Grammar.text, summary: "Text in which {path} is replaced.", example: "\"{path}/main\"")

  static let env: Key<VariableName> = .init(
    ReferenceKind.env.rawValue, type: Grammar.variable, isRequired: true,
    summary: "A variable of the unit, written as ${NAME}.", example: "LOG_LEVEL")

  // MARK: Credentials

  static let secret: Key<Name> = declare(
    .secret, summary: "Path of a delivered secret, by credential name.", example: "admin")

  static let asPath: Key<Bool> = .init(
    "as-path", type: Grammar.boolean,
    summary: "States that the program expects a path here, although the name means a password.",
    example: "true")

  static let secretValue: Key<Name> = declare(
    .secretValue, summary: "The secret itself, by credential name. Only in variables and files.",
    example: "admin")

  static let secretValueFormat: Key<String> = .init(
    "as", type: Grammar.text, summary: "Text in which {value} is replaced.",
    example: "\"postgres://app:{value}@db/app\"")

  static let encode: Key<SecretVariable.Encoding> = .init(
    "encode", type: Grammar.cases(), summary: "Whether the secret is percent-encoded.",
    defaultDescription: "`url` where {value} is inside a URL, else `none`", example: "none")

  static let certificate: Key<Name> = declare(
    .certificate, summary: "Path of a certificate, by credential name.", example: "tls")

  static let key: Key<Name> = declare(
    .key, summary: "Path of a certificate's private key, by credential name.", example: "tls")

  static let authority: Key<Name> = declare(
    .authority, summary: "Path of the CA certificate, by credential name.", example: "tls")

  // MARK: Other nodes

  static let leader: Key<Name> = declare(
    .leader, summary: "Quorum group whose leader is meant.", example: "store")

  static let leaderPort: Key<Name> = .init(
    "port", type: Grammar.name, isRequired: true, summary: "Name of the leader's port.", example: "api")

  static let leaderFormat: Key<String> = .init(
    "as", type: Grammar.text, summary: "Format, with {name}, {host}, {fqdn}, {address} and {port}.",
    defaultDescription: "`\(defaultLeaderFormat)`", example: "\"{address}:{port}\"")

  static let defaultLeaderFormat: String = "{fqdn}:{port}"

  static let each: Key<Name> = declare(
    .each,
    summary:
      "Service whose nodes are listed. `port`, `as`, `join`, `over`, `role`, `site`, `except` and `include` shape the list.",
    example: "store")

  static let role: Key<Name> = .init(
    "role", type: Grammar.name, acceptsReference: true, summary: "Lists only the nodes with this role.",
    example: "worker")

  static let site: Key<Name> = .init(
    "site", type: Grammar.name, acceptsReference: true,
    summary: "Lists only the nodes in a network with this `site`.", example: "berlin")

  static let except: Key<String> = .init(
    "except", type: Grammar.choice(["self"]), summary: "Excludes this node.", example: "self")

  static let include: Key<String> = .init(
    "include", type: Grammar.choice(["self"]),
    summary: "Adds this node where it is not listed, as a node that joins has to name itself for etcd.",
    example: "self")

  static let over: Key<Name> = .init(
    "over", type: Grammar.name, acceptsReference: true, summary: "Network whose addresses are used.",
    defaultDescription: "the network that both nodes are in", example: "lan")

  static let eachPort: Key<Name> = .init(
    "port", type: Grammar.name, isRequired: true, summary: "Name of the port.", example: "raft")

  static let eachFormat: Key<String> = .init(
    "as", type: Grammar.text, isRequired: true,
    summary: "Format, with {name}, {host}, {fqdn}, {address} and {port}.", example: "\"{host}:{port}\"")

  static let join: Key<String> = .init(
    "join", type: Grammar.lines,
    summary:
      "Separator. Without one, the result is a list; in a command, one argument for each if `as` starts with `-`.",
    example: "\",\"")

  /// Returns the declaration of a leading key whose value is a name.
  private static func declare(_ kind: ReferenceKind, summary: String, example: String) -> Key<Name> {
    Key(kind.rawValue, type: Grammar.name, isRequired: true, summary: summary, example: example)
  }
}
