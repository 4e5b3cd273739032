internal import Diagnostics
internal import FleetModel
internal import YAMLSources

/// Resolves where a NixOS node that imagegen installs gets its ssh host key.
struct HostKeyResolution {
  /// The node's merged settings.
  let settings: YAMLNode
  let secretsDirectory: TargetPath

  /// The usual places of a host key. A layout with its root in memory gets the first one that is on a disk.
  private static let sshDirectories: [TargetPath] = ["/etc/ssh", "/var/lib/ssh", "/persist/ssh", "/nix/ssh"]
    .compactMap(TargetPath.init)

  /// Returns the deliveries of the private and the public key, or none if the node gets no host key.
  ///
  /// Reports an error if the profile chooses a directory for a key that the node does not get.
  func resolveDeliveries(for node: Node, report: inout Report) -> [Delivery] {
    let setting = settings.section(NodeKeys.access)[AccessKeys.hostKeyDirectory]
    let secretsSetting = setting.value == .secrets ? setting : nil
    if let reason = Self.reasonForNoHostKey(on: node) {
      guard let secretsSetting else { return [] }
      report.add(
        Diagnostic(
          ProfileRules.contradiction, "host-key-directory \(reason.message)", at: secretsSetting.span,
          help: reason.help, node: node.name.value.description))
      return []
    }
    let sshDirectory = Self.sshDirectories.first { node.disk?.isInMemory($0) != true }
    let directory = secretsSetting == nil ? sshDirectory ?? Self.sshDirectories[0] : secretsDirectory
    let origin = secretsSetting?.origin ?? .standard("access.host-key")
    guard let privateKey = directory.appending("ssh_host_ed25519_key"),
      let publicKey = directory.appending("ssh_host_ed25519_key.pub")
    else {
      report.add(
        Diagnostic(
          ProfileRules.contradiction, "secrets-directory is too long to hold the host key",
          at: secretsSetting?.span, help: "choose a shorter path", node: node.name.value.description))
      return []
    }
    return [
      Delivery(reference: .hostKey, path: Sourced(privateKey, origin), mode: FileMode(0o600), owner: .root),
      Delivery(
        reference: .hostPublicKey, path: Sourced(publicKey, origin), mode: FileMode(0o644), owner: .root),
    ]
  }

  /// Returns why the node gets no host key from the secret store, or `nil` if it gets one.
  private static func reasonForNoHostKey(on node: Node) -> (message: String, help: String)? {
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
