internal import FleetModel

/// The keys of a node's `target`.
enum TargetKeys {
  static let schema: ObjectSchema = .init(
    "a target", keys: [nixos, distribution, version, systemd, architecture])

  static let nixos: Key<String> = .init(
    "nixos", type: release,
    summary: """
      system.stateVersion of a NixOS node: the release that it was installed with. `inputs.nixpkgs` \
      chooses the release that it runs.
      """,
    defaultDescription: "`\(defaultNixOSRelease)`, without `distribution`", example: "\"25.11\"")

  static let distribution: Key<String> = .init(
    "distribution", type: Grammar.fileName, summary: "ID of the distribution in os-release.",
    example: "debian")

  static let version: Key<String> = .init(
    "version", type: Grammar.fileName, summary: "VERSION_ID of the distribution in os-release.",
    example: "\"12\"")

  static let systemd: Key<Int> = .init(
    "systemd",
    type: Grammar.integer(
      Target.oldestSystemdVersion...999, "a systemd version from \(Target.oldestSystemdVersion)"),
    summary: "systemd version that the units target. A node with an older one refuses the bundle.",
    defaultDescription: "that of the NixOS release that nixpkgs follows, or "
      + KnownSystem.all.map { "\($0.systemdVersion) on \($0.title), " }.joined()
      + "else \(fallbackSystemdVersion)",
    example: "254")

  static let architecture: DefaultedKey<Architecture> = .init(
    "architecture", type: architectureName,
    summary: "Processor architecture; amd64 and arm64 mean the same as x86_64 and aarch64.",
    default: "x86_64", origin: "target.architecture", example: "aarch64")

  /// The default of `nixos` for a target without `distribution`.
  static let defaultNixOSRelease: String = "25.11"

  /// The default of `systemd` on a system that `KnownSystem` does not list.
  static let fallbackSystemdVersion: Int = 252

  private static let architectureName: ParsedGrammar<Architecture> = Grammar.choice(
    Architecture.allCases.map(\.rawValue),
    aliases: Dictionary(uniqueKeysWithValues: Architecture.allCases.map { ($0.imageName, $0.rawValue) })
  ).parsed(by: Architecture.init(rawValue:))

  /// NixOS has one release in May and one in November.
  private static let release: ScalarType = .init(
    "a NixOS release such as 25.11", pattern: "^[0-9]{2}\\.(05|11)$"
  ) { text in
    let bytes = Array(text.utf8)
    return bytes.count == 5 && bytes[0..<2].allSatisfy { (48...57).contains($0) }
      && (text.hasSuffix(".05") || text.hasSuffix(".11"))
  }
}
