internal import Diagnostics
internal import FleetModel

/// The keys of `fleet` in `fleet.yaml`.
enum FleetIdentityKeys {
  static let schema: ObjectSchema = .init(
    "a fleet's identity", keys: [schemaVersion, name, domain, imagegen, formed])

  static let schemaVersion: Key<Int> = .init(
    "schema", type: Grammar.integer(1...1, "the schema version, 1"), isRequired: true,
    summary: "Version of the profile language.", example: "1")

  static let name: Key<Name> = .init(
    "name", type: Grammar.name, isRequired: true,
    summary: "Name of the fleet, its output directory and the cluster.", example: "mycloud")

  static let domain: Key<DomainName> = .init(
    "domain", type: Grammar.nodeDomain, summary: "DNS domain of the nodes.", example: "my.example")

  static let imagegen: Key<String> = .init(
    "imagegen", type: Grammar.version,
    summary: "Oldest version of imagegen that may read the fleet. An older one refuses it.",
    example: ToolVersion.number)

  static let formed: DefaultedKey<Bool> = .init(
    "formed", type: Grammar.boolean,
    summary: "Whether the cluster already exists. If true, no node may bootstrap it.", default: "false",
    origin: "fleet.formed", example: "true")
}
