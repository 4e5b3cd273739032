internal import FleetModel

/// The keys of a service's `environment-file`.
enum EnvironmentFileKeys {
  static let schema: ObjectSchema = .init("an environment file", keys: [path, mode, owner, entries])

  static let path: Key<TargetPath> = .init(
    "path", type: Grammar.path, isRequired: true, summary: "Path of the file.", example: "/etc/store/env")

  static let mode: DefaultedKey<FileMode> = .init(
    "mode", type: Grammar.mode, summary: "Permissions of the file.", default: "0640",
    origin: "environment-file.mode", example: "\"0600\"")

  static let owner: DefaultedKey<AccountName> = .init(
    "owner", type: Grammar.account, summary: "Owner of the file.", default: "root",
    origin: "environment-file.owner", example: "store")

  static let entries: Field = .init(
    "entries", type: .map(key: Grammar.variable, value: .argument), isRequired: true,
    summary: "Variables, in order.", example: "{NODE_NAME: {node: name}}")
}
