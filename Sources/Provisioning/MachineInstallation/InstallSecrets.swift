internal import Diagnostics
internal import FleetModel
internal import Host
internal import SecretStore

/// The secrets that the installation of a node needs. Those of an encrypted store are not in the results of its build.
struct InstallSecrets {
  private let node: Node
  private let out: String
  private let store: SecretFolder

  init(_ node: Node, _ request: InstallRequest) {
    (self.node, out, store) = (node, request.out, request.secrets.folder(of: node.fleet))
  }

  /// Of the node's disks.
  func passphrases() throws(Objection) -> [(secret: Name, bytes: [UInt8])] {
    try node.diskSecrets.map { passphrase throws(Objection) in
      let reference = node.installerReference(for: passphrase) ?? .secret(passphrase.secret.value, .fleet)
      return (passphrase.secret.value, try read(reference) ?? [])
    }
  }

  /// Opens every secret once: one that is unusable must show before a disk is wiped.
  func check() throws(Objection) { _ = try files() }

  /// The command of `install.json`, with the secrets in a private directory, in memory where there is one. The command itself
  /// removes it, also if imagegen is killed meanwhile.
  func lent(_ command: [String], after start: [String]) throws(Objection) -> [String] {
    guard store.isSealed else { return start + command }
    let (files, results) = (try files(), "\(node.fleet)/\(node.name.value)/")
    let directory = try PrivateDirectory { directory throws(HostError) in
      for name in SecretDirectories.names {
        try Self.copy(out + "/" + results + name, to: directory + "/" + name)
      }
      for (path, bytes) in files { try HostFile.write(bytes, to: directory + "/" + path, mode: 0o600) }
    }
    return directory.removingPrefix + start
      + command.map { $0.hasPrefix(results) ? directory.path + "/" + $0.dropFirst(results.count) : $0 }
  }

  /// The private files, by their paths in the node's results.
  private func files() throws(Objection) -> [String: [UInt8]] {
    var files: [String: [UInt8]] = [:]
    for (secret, bytes) in try passphrases() { files["disk-keys/\(secret)"] = bytes }
    for delivery in node.deliveries where delivery.reference.isPrivate && node.outputs.contains(.extraFiles) {
      files["extra-files\(delivery.path.value)"] = try read(delivery.reference)
    }
    return files
  }

  private func read(_ reference: SecretReference) throws(Objection) -> [UInt8]? {
    do throws(SecretError) {
      return try SecretSource(reference, of: node.name.value)?.read(from: store)
    } catch {
      throw Objection(
        "cannot get its secrets: \(error.message)", error.help ?? "run `\(imagegen: .secrets, "--check")`")
    }
  }

  /// With all modes, whatever the umask: nixos-anywhere gives them to the node's directories.
  private static func copy(_ path: String, to target: String) throws(HostError) {
    guard let status = try HostFile.status(path) else { return }
    guard status.kind == .directory else {
      return try HostFile.write(
        try HostFile.read(path, limit: SecretFolder.limit), to: target, mode: status.mode)
    }
    try HostFile.makeDirectories(target, mode: status.mode)
    try HostFile.setMode(status.mode, of: target)
    for entry in try HostFile.list(path) { try copy(path + "/" + entry.name, to: target + "/" + entry.name) }
  }
}
