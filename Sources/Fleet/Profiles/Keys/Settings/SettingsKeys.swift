/// The keys at the top of `.imagegen.yaml`, which holds the settings of a project that belong to no fleet.
enum SettingsKeys {
  static let schema: ObjectSchema = .init("a project's settings", keys: [lint])

  static let lint: Field = .init(
    "lint", type: .object(LintKeys.schema), isRequired: true,
    summary: "Settings for `imagegen lint`. What they accept is silent in other commands too.",
    example: "{ignore: [SE001], fail-on: warning}")
}
