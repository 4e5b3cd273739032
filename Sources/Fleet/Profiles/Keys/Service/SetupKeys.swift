internal import FleetModel

/// The keys of a service's `setup`, besides those in `RequestKeys`.
enum SetupKeys {
  static let schema: ObjectSchema = .init(
    "a setup step", keys: [post, port, json, ok, done] + RequestKeys.all)

  static let post: Key<String> = .init(
    "post", type: Grammar.urlPath, acceptsReference: true, isRequired: true,
    summary: "URL path for the request.", example: "/setup")

  static let port: DefaultedKey<Name> = .init(
    "port", type: Grammar.name, summary: "Name of the port to ask.", default: "api", origin: "step.port",
    example: "admin")

  static let json: Field = .init(
    "json", type: .content, isRequired: true, summary: "JSON body of the request.",
    example: "{cluster: {node: fleet}}")

  static let ok: ListKey<Int> = .init(
    "ok", of: Grammar.httpStatus, minimum: 1, summary: "Statuses that mean success.",
    default: .values(["200", "201"], origin: "step.ok"), example: "[204]")

  static let done: ListKey<Int> = .init(
    "done", of: Grammar.httpStatus, minimum: 1, summary: "Statuses that mean the setup was already done.",
    default: .values(["409"], origin: "step.done"), example: "[409, 422]")
}
