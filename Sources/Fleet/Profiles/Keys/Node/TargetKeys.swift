internal import Diagnostics
internal import FleetModel
internal import YAMLSources

/// `target`.
extension NodeSchema {
  static let target = ObjectSchema(
    "a target",
    [
      Field(
        "nixos", .scalar(release),
        "system.stateVersion of a NixOS node: the release that it was installed with. `inputs.nixpkgs` chooses the release that it runs.",
        default: .described("`25.11`, without `distribution`"), example: "\"25.11\""),
      Field(
        "distribution", .scalar(Grammar.fileName), "ID of the distribution in os-release.", example: "debian"),
      Field(
        "version", .scalar(Grammar.fileName), "VERSION_ID of the distribution in os-release.",
        example: "\"12\""),
      Field(
        "systemd",
        .scalar(
          Grammar.integer(
            Target.oldestSystemdVersion...999, "a systemd version from \(Target.oldestSystemdVersion)")),
        "systemd version that the units target. A node with an older one refuses the bundle.",
        default: .described(
          "that of the NixOS release that nixpkgs follows, or "
            + KnownSystem.all.map { "\($0.systemdVersion) on \($0.title), " }.joined()
            + "else \(otherSystemd)"),
        example: "254"),
      Field(
        "architecture", .scalar(architecture),
        "Processor architecture; amd64 and arm64 mean the same as x86_64 and aarch64.",
        default: .value("x86_64"), example: "aarch64"),
    ])

  private static let architecture: ScalarType = Grammar.choice(
    Architecture.allCases.map(\.rawValue),
    aliases: Dictionary(uniqueKeysWithValues: Architecture.allCases.map { ($0.imageName, $0.rawValue) }))

  /// What units are checked against on a system that the table does not have.
  static let otherSystemd = 252

  /// There is one in May and one in November.
  private static let release = ScalarType("a NixOS release such as 25.11", pattern: "^[0-9]{2}\\.(05|11)$") {
    text in
    let bytes = Array(text.utf8)
    return bytes.count == 5 && bytes[0..<2].allSatisfy { (48...57).contains($0) }
      && (text.hasSuffix(".05") || text.hasSuffix(".11"))
  }
}

extension NodeSettings {
  var target: Target {
    let node = tree["target"]
    let system: Sourced<Target.System> =
      if let id = node?.text("distribution") {
        id.map { .distribution(id: $0, version: node?["version"]?.scalarText ?? "") }
      } else {
        node?.text("nixos")?.map { .nixos(stateVersion: $0) }
          ?? Sourced(.nixos(stateVersion: "25.11"), .standard("target.nixos"))
      }
    let known = KnownSystem.of(system.value)
    let release = known == .nixos ? fleet.nixosRelease : nil
    return Target(
      system: system,
      systemdVersion: node?.integer("systemd")
        ?? Sourced(
          release?.systemdVersion ?? known?.systemdVersion ?? NodeSchema.otherSystemd,
          .standard("target.systemd")
        ),
      architecture: node?.sourced("architecture", Architecture.init(rawValue:))
        ?? Sourced(.x86_64, .standard("target.architecture")))
  }
}
