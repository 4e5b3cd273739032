internal import Diagnostics
internal import FleetModel
internal import YAMLSources

/// `access`.
extension NodeSchema {
  static let access = ObjectSchema(
    "the access settings",
    [
      Field(
        "ssh", .scalar(Grammar.host), "Host name or SSH alias to connect to.",
        default: .described("the host name with its domain"), effect: .command("deploy"),
        example: "node01.my.example"),
      Field(
        "user", .scalar(Grammar.account), "User to log in as.", default: .value("root"),
        effect: .command("deploy"), example: "operator"),
      Field(
        "authorized-keys", .list(.scalar(publicKey), minimum: 0), "SSH public keys that may log in.",
        effect: .installation(
          isInBootImage: true, instead: "add and remove keys in ~/.ssh/authorized_keys on the node"),
        example:
          "[ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIB6tWyKlR4FX9iA6TyKWAi1EFEq8hX1zLPHAAkFCDZZ4 operator@example]"
      ),
      Field(
        "password-hash", .scalar(passwordHash),
        """
        Hash of root's password at the console of a NixOS node, for repairs when ssh does not answer. `mkpasswd` prints \
        one.
        """,
        effect: .nixos(instead: "remove it"),
        example:
          "\"$6$example$bkUYAcL9mhzNB6xw4MTZWgZAtIe5MCoytvHYwFlJzYe7Z.6Tk3YU6ENCd5eyDZQ50VwZ0DCGqfvxKYPJ0Hb2l/\""
      ),
    ])

  private static let publicKey = ScalarType(
    "an OpenSSH public key such as ssh-ed25519 AAAA… name", pattern: "^(ssh-|ecdsa-|sk-)", isUnique: true
  ) { PublicKeyText.isWellFormed($0) }

  /// crypt(5), without the methods that are broken.
  private static let passwordHash = ScalarType(
    "a password hash such as $y$j9T$…, as `mkpasswd` prints it",
    pattern: "^\\$(y|gy|7|2b|2y|6|5)\\$[./A-Za-z0-9$=,-]+$"
  ) { text in
    let parts = text.split(separator: "$", omittingEmptySubsequences: false)
    return parts.count >= 4 && parts[0].isEmpty && ["y", "gy", "7", "2b", "2y", "6", "5"].contains(parts[1])
      && (parts.last?.utf8.count ?? 0) >= 31 && text.utf8.count <= 384
      && text.utf8.allSatisfy { byte in
        switch byte {
        case 36, 44...57, 61, 65...90, 97...122: true
        default: false
        }
      }
  }
}

extension NodeSettings {
  var access: Access {
    let node = tree["access"]
    return Access(
      sshHost: node?.text("ssh") ?? Sourced(fullName, .standard("access.ssh")),
      user: node?.sourced("user", AccountName.init) ?? Sourced(.root, .standard("access.user")),
      authorizedKeys: node?.list("authorized-keys") { $0 } ?? [])
  }
}
