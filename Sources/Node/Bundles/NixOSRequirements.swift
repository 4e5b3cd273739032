internal import Encodings

extension BundleManifest {
  /// What the flake gives a NixOS node. The bundle does not install it, and `check` looks for it.
  public struct NixOSRequirements: Sendable {
    /// The host name, which may differ from the node's name.
    public var hostName: String
    /// The absolute paths at which tasks and configuration files expect the services' programs.
    public var programs: [String]
    /// The units that imagegen generates.
    public var generatedUnits: [String]
    /// The units that NixOS modules provide.
    public var existingUnits: [String]

    public init(hostName: String, programs: [String], generatedUnits: [String], existingUnits: [String]) {
      self.hostName = hostName
      self.programs = programs
      self.generatedUnits = generatedUnits
      self.existingUnits = existingUnits
    }
  }

  /// Whether the bundle is for a NixOS node. Before 0.6.0, such a bundle had no `nixOSRequirements`.
  public var isForNixOS: Bool { target.system == "nixos" }
}

extension BundleManifest.NixOSRequirements {
  init(_ object: ManifestObject) throws(BundleError) {
    self.init(
      hostName: try object.text("hostname"), programs: try object.texts("programs"),
      generatedUnits: try object.texts("generated_units"), existingUnits: try object.texts("existing_units"))
  }

  var json: JSONValue {
    .object([
      "hostname": .string(hostName), "programs": .strings(programs.sorted()),
      "generated_units": .strings(generatedUnits.sorted()),
      "existing_units": .strings(existingUnits.sorted()),
    ])
  }
}
