extension Node {
  /// The secrets that open the node's disks, each once. They come from its layout or from its disko file.
  public var diskSecrets: [DiskRequest.Encryption] {
    guard let ownDisks else { return disk?.passphrases ?? [] }
    var seenNames: Set<Name> = []
    return ownDisks.keyFiles.map(\.key).filter { seenNames.insert($0.secret.value).inserted }
  }

  /// Whether a boot may wait for a passphrase that is one of the fleet's secrets.
  public var hasDiskPassphrase: Bool { diskSecrets.contains { $0.kind != .key32 } }

  /// Returns what the installer gets for one of `diskSecrets`, or `nil` if that secret is not declared.
  public func installerReference(for key: DiskRequest.Encryption) -> SecretReference? {
    guard let scope = key.scope else { return nil }
    return omitsLineFeed(of: key) ? .passphrase(key.secret.value, scope) : .secret(key.secret.value, scope)
  }

  /// Returns whether disko may give this passphrase's file to cryptsetup unchanged. cryptsetup then takes a final
  /// line feed as part of the key, and nobody can type that.
  private func omitsLineFeed(of key: DiskRequest.Encryption) -> Bool {
    guard let disk else { return key.kind == .password || key.kind == .hex32 }
    return target.isNixOS
      && disk.contents.contains { content in
        guard case .encrypted(let luks) = content else { return false }
        return luks.additional.contains { $0.secret.value == key.secret.value }
      }
  }
}
