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
    /// Whether sops-nix or agenix decrypts secrets on the node.
    let hasEncryptedSecrets: Bool
  }

  /// The devices that disko wipes, with disko's names for them.
  let wipedDisks: [(name: String, device: String)]
  let hasSSHD: Bool
  /// Whether the configuration imports the disks of a generated node.
  let hasGuard: Bool
  let details: Details?

  init(_ json: JSONValue) {
    wipedDisks = json.list("wiped").map { ($0.string("name"), $0.string("device")) }
    hasSSHD = json["hasSSHD"] == .bool(true)
    hasGuard = json["hasGuard"] == .bool(true)
    details = json["details"].flatMap { $0.members == nil ? nil : Details($0) }
  }
}

extension OwnConfiguration.Details {
  fileprivate init(_ json: JSONValue) {
    system = json.output("system")
    diskoScript = json.output("diskoScript")
    platform = json.string("platform")
    firmware = json.strings(of: "firmware")
    problems = json.strings(of: "problems")
    keyFiles = json.strings(of: "keyFiles")
    needsTerminal = json["needsTerminal"] == .bool(true)
    mounts = json.list("mounts").reduce(into: [:]) { $0[$1.string("mountPoint")] = $1.string("fsType") }
    sshPorts = json.list("sshPorts").compactMap(\.number)
    hostKeys = json.list("hostKeys").map {
      OwnConfiguration.HostKey(type: $0.string("type"), path: $0.string("path"), place: $0.string("place"))
    }
    initrdHostKeys = json.strings(of: "initrdHostKeys")
    hasEncryptedSecrets = json["hasEncryptedSecrets"] == .bool(true)
  }

  /// Returns the mount point of the file system that holds a path.
  func mountPoint(of path: String) -> String {
    mounts.keys.filter { (path + "/").hasPrefix($0 + "/") }.max { $0.count < $1.count } ?? "/"
  }

  /// Returns whether a file that the installation writes is gone at the first boot.
  func isInMemory(_ path: String) -> Bool { ["ramfs", "tmpfs"].contains(mounts[mountPoint(of: path)]) }
}

extension JSONValue {
  fileprivate func string(_ key: String) -> String { self[key]?.text ?? "" }
  fileprivate func list(_ key: String) -> [JSONValue] { self[key]?.elements ?? [] }
  fileprivate func strings(of key: String) -> [String] { list(key).compactMap(\.text) }

  fileprivate func output(_ key: String) -> OwnConfiguration.Output {
    OwnConfiguration.Output(
      path: self[key]?.string("path") ?? "", derivation: self[key]?.string("derivation") ?? "")
  }
}
