internal import Diagnostics
internal import FleetModel
internal import YAMLSources

extension NodeSettings {
  /// The usual places of a host key. A layout with its root in memory gets the first one that is on a disk.
  private static let sshDirectories: [TargetPath] = ["/etc/ssh", "/var/lib/ssh", "/persist/ssh", "/nix/ssh"]
    .compactMap(TargetPath.init)

  /// Adds the ssh host key to the deliveries of a NixOS node that imagegen installs.
  ///
  /// - Returns: An error if the profile chooses a directory for a key that the node does not get.
  func addHostKey(to node: inout Node, secretsDirectory: TargetPath) -> Report {
    let setting = tree["access"]?.sourced("host-key-directory", HostKeyDirectory.init(rawValue:))
    let secretsSetting = setting?.value == .secrets ? setting : nil
    if let obstacle = Self.obstacleToHostKey(on: node) {
      guard let secretsSetting else { return Report() }
      return Report(
        Diagnostic(
          ProfileRules.contradiction, "host-key-directory \(obstacle.message)", at: secretsSetting.span,
          help: obstacle.help, node: node.name.value.description))
    }
    let sshDirectory = Self.sshDirectories.first { node.disk?.isInMemory($0) != true }
    let directory = secretsSetting == nil ? sshDirectory ?? Self.sshDirectories[0] : secretsDirectory
    let origin = secretsSetting?.origin ?? .standard("access.host-key")
    guard let privateKey = directory.appending("ssh_host_ed25519_key"),
      let publicKey = directory.appending("ssh_host_ed25519_key.pub")
    else {
      return Report(
        Diagnostic(
          ProfileRules.contradiction, "secrets-directory is too long to hold the host key",
          at: secretsSetting?.span, help: "choose a shorter path", node: node.name.value.description))
    }
    node.deliveries += [
      Delivery(reference: .hostKey, path: Sourced(privateKey, origin), mode: FileMode(0o600), owner: .root),
      Delivery(
        reference: .hostPublicKey, path: Sourced(publicKey, origin), mode: FileMode(0o644), owner: .root),
    ]
    return Report()
  }

  /// Returns why the node gets no host key from the secret store, or `nil` if it gets one.
  private static func obstacleToHostKey(on node: Node) -> (message: String, help: String)? {
    guard node.target.isNixOS else {
      return ("only works on nodes that run NixOS", "set it only for those; other systems use /etc/ssh")
    }
    // A machine that imagegen does not install has a key already.
    guard node.hasDiskLayout else {
      return (
        "only works on a node with a `disk`", "remove it, and set `services.openssh.hostKeys` in a module"
      )
    }
    guard node.outputs.contains(.extraFiles) else {
      return ("needs the output extra-files", "add extra-files to `outputs`, or remove the key")
    }
    return nil
  }
}
