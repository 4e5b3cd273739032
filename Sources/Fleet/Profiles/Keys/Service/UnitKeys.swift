/// The keys of a service's `unit`, which are the sections of a unit file.
enum UnitKeys {
  static let schema: ObjectSchema = .init("a unit", keys: [unit, service, install])

  static let unit: Field = .init(
    "Unit", type: directives, summary: "Directives of [Unit].", example: "{ConditionPathExists: /etc/store}")

  static let service: Field = .init(
    "Service", type: directives, summary: "Directives of [Service].", example: "{OOMScoreAdjust: -500}")

  static let install: Field = .init(
    "Install", type: directives, summary: "Directives of [Install].", example: "{Alias: kv.service}")

  private static let directives: SchemaType = .map(
    key: Grammar.directive, value: .either(.scalar(Grammar.text), .list(.scalar(Grammar.text), minimum: 0)))
}
