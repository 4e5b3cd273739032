internal import FleetModel

/// References: one-key maps that stand for a value. The first field is the key that tells.
enum ReferenceSchema {
  static let variants: [ObjectSchema] = [
    reference(
      "node",
      Grammar.choice([
        "name", "host", "fqdn", "fleet", "role", "bootstrap", "cluster-state", "data-directories",
      ]),
      """
      A fact of this node. cluster-state is new if it bootstraps the cluster and existing if it joins one. \
      data-directories has a line for each directory that the backup of this service has to save.
      """,
      example: "name"),
    reference("port", Grammar.name, "Number of one of this service's ports.", example: "raft"),
    reference("listen", Grammar.name, "Address to listen on for a port: ADDRESS:PORT.", example: "api"),
    ObjectSchema(
      "an `address` reference",
      [
        Field(
          "address", .scalar(Grammar.name), required: true,
          "This node's ADDRESS:PORT for a port, or its address in a network.", example: "raft"),
        Field(
          "as", .scalar(Grammar.lines),
          "Text in which {name}, {host}, {fqdn}, {address} and {port} are replaced.",
          example: "\"http://{fqdn}:{port}\""),
      ]),
    reference("parameter", Grammar.name, "Value of a parameter.", example: "replicas"),
    reference("posture", Grammar.name, "A fact of the posture.", example: "tls"),
    reference("program", Grammar.name, "Path of a program.", example: "server"),
    reference("file", Grammar.name, "Path of one of this service's files.", example: "config"),
    ObjectSchema(
      "a `state` reference",
      [
        Field("state", .scalar(Grammar.name), required: true, "Path of a state directory.", example: "data"),
        Field("as", .scalar(Grammar.text), "Text in which {path} is replaced.", example: "\"{path}/main\""),
      ]),
    reference("env", Grammar.variable, "A variable of the unit, written as ${NAME}.", example: "LOG_LEVEL"),
    privatePath("secret", "Path of a delivered secret, by credential name.", example: "admin"),
    ObjectSchema(
      "a `secret-value` reference",
      [
        Field(
          "secret-value", .scalar(Grammar.name), required: true,
          "The secret itself, by credential name. Only in variables and files.", example: "admin"),
        Field(
          "as", .scalar(Grammar.text), "Text in which {value} is replaced.",
          example: "\"postgres://app:{value}@db/app\""),
        Field(
          "encode", .scalar(Grammar.choice(SecretVariable.Encoding.self)),
          "Whether the secret is percent-encoded.",
          default: .described("`url` where {value} is inside a URL, else `none`"), example: "none"),
      ]),
    reference("certificate", Grammar.name, "Path of a certificate, by credential name.", example: "tls"),
    privatePath(
      "key", "Path of a certificate's private key, by credential name.", example: "tls"),
    reference("authority", Grammar.name, "Path of the CA certificate, by credential name.", example: "tls"),
    ObjectSchema(
      "a `leader` reference",
      [
        Field(
          "leader", .scalar(Grammar.name), required: true, "Quorum group whose leader is meant.",
          example: "store"),
        Field("port", .scalar(Grammar.name), required: true, "Name of the leader's port.", example: "api"),
        Field(
          "as", .scalar(Grammar.text), "Format, with {name}, {host}, {fqdn}, {address} and {port}.",
          default: .described("`{fqdn}:{port}`"), example: "\"{address}:{port}\""),
      ]),
    ObjectSchema(
      "an `each` reference",
      [
        Field(
          "each", .scalar(Grammar.name), required: true, "Service whose nodes are listed.", example: "store"),
        Field("except", .scalar(Grammar.choice(["self"])), "Excludes this node.", example: "self"),
        Field(
          "include", .scalar(Grammar.choice(["self"])),
          "Adds this node where it is not listed, as a node that joins has to name itself for etcd.",
          example: "self"),
        Field(
          "over", .value(Grammar.name), "Network whose addresses are used.",
          default: .described("the network that both nodes are in"), example: "lan"),
        Field("port", .scalar(Grammar.name), required: true, "Name of the port.", example: "raft"),
        Field(
          "as", .scalar(Grammar.text), required: true,
          "Format, with {name}, {host}, {fqdn}, {address} and {port}.", example: "\"{host}:{port}\""),
        Field(
          "join", .scalar(Grammar.lines),
          "Separator. Without one, the result is a list; in a command, one argument for each if `as` starts with `-`.",
          example: "\",\""),
      ]),
  ]

  private static func reference(
    _ key: String, _ type: some ValueGrammar, _ summary: String, example: String
  ) -> ObjectSchema {
    ObjectSchema(
      "a reference", [Field(key, .scalar(type.parsedGrammar), required: true, summary, example: example)])
  }

  private static func privatePath(_ key: String, _ summary: String, example: String) -> ObjectSchema {
    ObjectSchema(
      "a `\(key)` reference",
      [
        Field(key, .scalar(Grammar.name), required: true, summary, example: example),
        Field(
          "as-path", .scalar(Grammar.boolean),
          "States that the program expects a path here, although the name means a password.", example: "true"),
      ])
  }

  /// The variant that a key starts; `nil` when the key starts none.
  static func variant(startedBy key: String) -> ObjectSchema? {
    leadingKeys.firstIndex(of: key).map { variants[$0] }
  }

  /// The first key of each variant.
  static let leadingKeys = variants.map { $0.fields[0].name }

  /// Names a person may use between braces in `as`.
  static let placeholders = ["name", "host", "fqdn", "address", "port"]
}
