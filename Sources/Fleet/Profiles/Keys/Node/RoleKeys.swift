internal import FleetModel

/// The keys at the top of `roles/NAME.yaml`, which are its name and the settings of a node.
enum RoleKeys {
  static let schema: ObjectSchema = .init("a role", keys: [role] + NodeKeys.settings)

  static let role: Key<Name> = .init(
    "role", type: Grammar.name, isRequired: true, summary: "Name of the role; must match the file name.",
    example: "control-plane")
}
