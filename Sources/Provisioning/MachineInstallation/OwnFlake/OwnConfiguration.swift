internal import Encodings

/// What `own-installation.nix` says about a configuration of the user's flake.
struct OwnConfiguration: Sendable {
  /// A result that Nix has evaluated, and can build.
  struct Output: Sendable {
    let path: String
    let derivation: String
  }

  /// An entry of `services.openssh.hostKeys`.
  struct HostKey: Sendable {
    let type: String
    /// The path from which sshd reads the key.
    let path: String
    /// The path at which the installation must write it, which differs if a bind mount provides the first.
    let place: String
  }

  /// What is known only of a configuration with sshd and with the profile's disks.
  struct Details: Sendable {
    let system: Output
    /// disko's script with the disk guard in front of it.
    let diskoScript: Output
    /// The platform, such as `x86_64-linux`.
    let platform: String
    /// The kinds of firmware from which its boot loader starts. The list is empty for an unknown loader.
    let firmware: [String]
    /// The reasons why the installed system would not start.
    let problems: [String]
    /// The files on the installer from which disko reads keys.
    let keyFiles: [String]
    let needsTerminal: Bool
    /// The type of the file system at each mount point.
    let mounts: [String: String]
    let sshPorts: [Int]
    let hostKeys: [HostKey]
    /// The files without which the boot loader cannot be installed.
    let initrdHostKeys: [String]
    /// The places of the keys with which sops-nix or agenix decrypts secrets on the node.
    let decryptionKeys: [String]
  }

  /// The devices that disko wipes, with disko's names for them.
  let wipedDisks: [(name: String, device: String)]
  let hasSSHD: Bool
  /// Whether the configuration imports the disks of a generated node.
  let hasGuard: Bool
  let details: Details?

  init(_ json: JSONValue) throws(MissingJSONMember) {
    wipedDisks = try json.requiredList("wiped") { disk throws(MissingJSONMember) in
      (try disk.required("name", \.text), try disk.required("device", \.text))
    }
    hasSSHD = try json.required("hasSSHD", \.boolean)
    hasGuard = try json.required("hasGuard", \.boolean)
    let details = try json.required("details", \.self)
    self.details = details == .null ? nil : try Details(details)
  }
}

extension OwnConfiguration.Output {
  fileprivate init(_ json: JSONValue) throws(MissingJSONMember) {
    path = try json.required("path", \.text)
    derivation = try json.required("derivation", \.text)
  }
}

extension OwnConfiguration.HostKey {
  fileprivate init(_ json: JSONValue) throws(MissingJSONMember) {
    type = try json.required("type", \.text)
    path = try json.required("path", \.text)
    place = try json.required("place", \.text)
  }
}

extension OwnConfiguration.Details {
  fileprivate init(_ json: JSONValue) throws(MissingJSONMember) {
    system = try OwnConfiguration.Output(json.required("system", \.self))
    diskoScript = try OwnConfiguration.Output(json.required("diskoScript", \.self))
    platform = try json.required("platform", \.text)
    firmware = try json.required("firmware", \.texts)
    problems = try json.required("problems", \.texts)
    keyFiles = try json.required("keyFiles", \.texts)
    needsTerminal = try json.required("needsTerminal", \.boolean)
    let types = try json.requiredList("mounts") { mount throws(MissingJSONMember) in
      (try mount.required("mountPoint", \.text), try mount.required("fsType", \.text))
    }
    mounts = Dictionary(types) { _, last in last }
    sshPorts = try json.required("sshPorts") { $0.elements(\.number) }
    hostKeys = try json.requiredList("hostKeys", OwnConfiguration.HostKey.init)
    initrdHostKeys = try json.required("initrdHostKeys", \.texts)
    decryptionKeys = try json.required("decryptionKeys", \.texts)
  }

  /// Returns the mount point of the file system that holds a path.
  func mountPoint(of path: String) -> String {
    mounts.keys.filter { (path + "/").hasPrefix($0 + "/") }.max { $0.count < $1.count } ?? "/"
  }

  /// Returns whether a file that the installation writes is gone at the first boot.
  func isInMemory(_ path: String) -> Bool { ["ramfs", "tmpfs"].contains(mounts[mountPoint(of: path)]) }
}
