internal import Diagnostics
internal import FleetModel
internal import YAMLSources

/// The values of `access.host-key-directory`.
enum HostKeyDirectory: String, CaseIterable {
  case ssh, secrets
}

/// `access`.
extension NodeSchema {
  static let access = ObjectSchema(
    "the access settings",
    [
      Field(
        "ssh", .scalar(Grammar.host), "Host name or SSH alias to connect to.",
        default: .described("the host name with its domain, or the first address if that does not resolve"),
        effect: .command("deploy"),
        example: "node01.my.example"),
      Field(
        "port", .scalar(Grammar.port),
        "SSH port. On NixOS, on a Debian that installs itself and with the output cloud-init, sshd listens there and on 22.",
        default: .described("as in your ssh configuration"), effect: .command("deploy"), example: "2200"),
      Field(
        "jump", .scalar(jumpHosts), "Jump host to connect through, as for `ssh -J`; commas separate several.",
        default: .described("as in your ssh configuration"), effect: .command("deploy"),
        example: "operator@bastion.my.example:2200"),
      Field(
        "user", .scalar(Grammar.account), "User to log in as.", default: .value("root"),
        effect: .command("deploy"), example: "operator"),
      Field(
        "authorized-keys", .list(.scalar(publicKey), minimum: 0), needsExplicitReplacement: true,
        "SSH public keys that may log in as `user`.",
        effect: .withApt(
          otherwise: .cloudInit(
            otherwise: .installation(
              isInBootImage: true, instead: "add and remove keys in ~/.ssh/authorized_keys on the node"))),
        example: "[ssh-ed25519 \(Admin.exampleKey) operator@example]"),
      Field(
        "admins", .map(key: adminName, value: .list(.scalar(publicKey), minimum: 1)),
        "People with an account of their own, their SSH public keys, and sudo without a password.",
        effect: .withApt(otherwise: .nixos(instead: "create the accounts on the node")),
        example: "{operator: [ssh-ed25519 \(Admin.exampleKey) operator@example]}"),
      Field(
        "password-hash", .either(.scalar(passwordHash), .object(passwordSecret)),
        """
        Hash of root's password at the console, for repairs when ssh does not answer. `mkpasswd` prints one. It comes \
        with the secrets, and ssh does not accept the password.
        """,
        effect: .withApt(otherwise: .nixos(instead: "remove it, and run `passwd` on the node")),
        example:
          "\"$6$example$bkUYAcL9mhzNB6xw4MTZWgZAtIe5MCoytvHYwFlJzYe7Z.6Tk3YU6ENCd5eyDZQ50VwZ0DCGqfvxKYPJ0Hb2l/\""
      ),
      Field(
        "host-key-directory", .scalar(Grammar.choice(HostKeyDirectory.self)),
        """
        Where a NixOS node keeps its ssh host key: in /etc/ssh, or in its `secrets-directory`. `deploy` copies an \
        existing key there.
        """, default: .value("ssh"), example: "secrets"),
    ])

  private static let passwordSecret = ObjectSchema(
    "a secret for the console",
    [
      Field(
        "secret", .scalar(Grammar.name), required: true,
        """
        Secret from fleet.yaml: a `given` one has the hash. Without NixOS, a `password` is the password itself.
        """, example: "console")
    ])

  private static let adminName: ScalarType = ScalarType(
    "a user name other than root", pattern: "^[a-z_][a-z0-9_-]*$"
  ) {
    AccountName($0).map { $0 != .root } ?? false
  }

  private static let jumpHosts = ScalarType("a jump host as [USER@]HOST[:PORT]") { text in
    text.split(separator: ",", omittingEmptySubsequences: false).allSatisfy(isJumpHost)
  }

  /// ssh puts the parts into a shell command, so each has to be a plain word that is not an option.
  private static func isJumpHost(_ text: Substring) -> Bool {
    func isWord(_ word: Substring) -> Bool {
      !word.isEmpty && word.first != "-"
        && word.allSatisfy { $0.isASCII && ($0.isLetter || $0.isNumber || "._-".contains($0)) }
    }
    var parts = text.split(separator: "@", omittingEmptySubsequences: false)
    guard var host = parts.popLast(), parts.allSatisfy(isWord) else { return false }
    if host.last != "]", let colon = host.lastIndex(of: ":") {
      guard Grammar.port.accepts(String(host[colon...].dropFirst())) else { return false }
      host = host[..<colon]
    }
    guard host.first == "[", host.last == "]" else { return isWord(host) }
    return IPAddress(String(host.dropFirst().dropLast())) != nil
  }

  private static let publicKey = ScalarType(
    "an OpenSSH public key such as ssh-ed25519 AAAA… name", pattern: "^(ssh-|ecdsa-|sk-)", isUnique: true,
    listShorthand: .anyValue, help: { PublicKeyText.help(for: $0) }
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
    var access = Access(
      sshHost: node?.text("ssh") ?? Sourced(fullName, .standard("access.ssh")),
      user: node?.sourced("user", AccountName.init) ?? Sourced(.root, .standard("access.user")),
      authorizedKeys: node?.list("authorized-keys", PublicKeyText.tidied) ?? [])
    access.namesHost = node?.text("ssh") != nil
    access.port = node?.sourced("port") { Grammar.decimal($0).flatMap { PortNumber($0) } }
    access.admins = (node?["admins"]?.entries ?? []).sorted { $0.key < $1.key }.compactMap { entry in
      AccountName(entry.key).map { name in
        Admin(
          name: Sourced(name, entry.origin),
          keys: entry.value.elements.compactMap { $0.sourced(PublicKeyText.tidied) })
      }
    }
    access.jump = node?.text("jump")
    return access
  }
}
