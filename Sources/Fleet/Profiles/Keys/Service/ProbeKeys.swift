internal import FleetModel

/// The keys of a probe in a service's `health`.
enum ProbeKeys {
  static let variants: [ObjectSchema] = [
    ObjectSchema("a TCP probe", keys: [tcp, address, quorum]),
    ObjectSchema(
      "an HTTP probe", keys: [http, path, headers, json, body, status, followRedirects, host, quorum]),
    ObjectSchema(
      "an HTTP probe", keys: [https, path, headers, json, body, status, followRedirects, host, quorum]),
    ObjectSchema("a DNS probe", keys: [dns, name, answer, address, quorum]),
    ObjectSchema("a command probe", keys: [command, quorum]),
  ]

  static let tcp: Key<Name> = declarePort("tcp", example: "api")

  static let http: Key<Name> = declarePort("http", example: "api")

  static let https: Key<Name> = declarePort("https", example: "api")

  static let dns: Key<Name> = declarePort("dns", example: "dns")

  static let command: Field = .init(
    "command", type: .list(.argument, minimum: 1), isRequired: true,
    summary: "Command that exits with 0 if the service is healthy.", example: "[/usr/bin/store, status]")

  static let quorum: Key<Name> = .init(
    "quorum", type: Grammar.name, summary: "Group whose majority it waits for.", example: "store")

  static let path: DefaultedKey<String> = .init(
    "path", type: Grammar.urlPath, acceptsReference: true, summary: "URL path.", default: "/",
    example: "/health")

  static let headers: Field = .init(
    "headers", type: .map(key: Grammar.headerName, value: .value(Grammar.headerValue)),
    summary: "Headers of the request. They are readable on the node, so they must not contain secrets.",
    example: "{Host: shop.my.example}")

  static let json: Field = .init(
    "json", type: .map(key: Grammar.fileName, value: .value(Grammar.text)),
    summary: "Fields that the response must contain.", example: "{status: healthy}")

  static let body: Key<String> = .init(
    "body", type: Grammar.text, acceptsReference: true, summary: "Full response to expect.", example: "ok")

  static let status: ListKey<Int> = .init(
    "status", of: Grammar.httpStatus, minimum: 1, summary: "Statuses that mean the service is healthy.",
    default: .values(["200"], origin: "probe.status"), example: "[200, 204]")

  static let followRedirects: DefaultedKey<Bool> = .init(
    "follow-redirects", type: Grammar.boolean,
    summary: "Whether the probe follows up to five redirects within the site, and judges the last answer.",
    default: "false", example: "true")

  static let name: Key<DomainName> = .init(
    "name", type: Grammar.domain, acceptsReference: true, isRequired: true, summary: "Name to query.",
    example: "health.my.example")

  static let answer: Key<IPAddress> = .init(
    "answer", type: Grammar.address, acceptsReference: true, summary: "Address to expect.",
    example: "192.168.100.11")

  /// The key `host` of a TCP or DNS probe, which takes only an address.
  static let address: Key<IPAddress> = declareHost(type: Grammar.address)

  /// The key `host` of an HTTP probe, which also takes a name.
  static let host: Key<String> = declareHost(type: Grammar.host)

  /// Returns the declaration of a key that selects a kind of probe and names the port to ask.
  private static func declarePort(_ name: String, example: String) -> Key<Name> {
    Key(name, type: Grammar.name, isRequired: true, summary: "Name of the port.", example: example)
  }

  /// Returns the declaration of `host` for the probes in which it has this grammar.
  private static func declareHost<Value>(type: some ValueGrammar<Value>) -> Key<Value> {
    Key(
      "host", type: type, acceptsReference: true,
      summary: """
        Address that the node asks, if the service does not listen at the default. An HTTP probe also \
        takes a name.
        """,
      defaultDescription: "the node itself", example: "127.0.0.2")
  }
}
