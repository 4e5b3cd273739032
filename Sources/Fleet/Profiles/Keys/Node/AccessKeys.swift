internal import FleetModel

/// The keys of a node's `access`.
enum AccessKeys {
  static let schema: ObjectSchema = .init(
    "the access settings",
    keys: [ssh, port, jump, user, authorizedKeys, admins, users, passwordHash, hostKeyDirectory])

  static let ssh: Key<String> = .init(
    "ssh", type: Grammar.host, summary: "Host name or SSH alias to connect to.",
    defaultDescription: "the host name with its domain, or the first address if that does not resolve",
    effect: .command("deploy"), example: "node01.my.example")

  static let port: Key<PortNumber> = .init(
    "port", type: portNumber,
    summary: """
      SSH port. On NixOS, on a Debian that installs itself and with the output cloud-init, sshd listens \
      there and on 22.
      """,
    defaultDescription: "as in your ssh configuration", effect: .command("deploy"), example: "2200")

  static let jump: Key<String> = .init(
    "jump", type: jumpHosts,
    summary: "Jump host to connect through, as for `ssh -J`; commas separate several.",
    defaultDescription: "as in your ssh configuration", effect: .command("deploy"),
    example: "operator@bastion.my.example:2200")

  static let user: DefaultedKey<AccountName> = .init(
    "user", type: Grammar.account, summary: "User to log in as.", default: "root", origin: "access.user",
    effect: .command("deploy"), example: "operator")

  static let authorizedKeys: ListKey<String> = .init(
    "authorized-keys", of: publicKey, needsExplicitReplacement: true,
    summary: "SSH public keys that may log in as `user`.",
    effect: .withApt(
      otherwise: .cloudInit(
        otherwise: .installation(
          isInBootImage: true, instead: "add and remove keys in ~/.ssh/authorized_keys on the node"))),
    example: "[ssh-ed25519 \(Admin.exampleKey) operator@example]")

  static let admins: Field = .init(
    "admins", type: .map(key: adminName, value: .list(.scalar(publicKey), minimum: 1)),
    summary: "People with an account of their own, their SSH public keys, and sudo without a password.",
    effect: .withApt(otherwise: .nixos(instead: "create the accounts on the node")),
    example: "{operator: [ssh-ed25519 \(Admin.exampleKey) operator@example]}")

  static let users: Field = .init(
    "users", type: .map(key: adminName, value: .object(PersonKeys.schema)),
    summary: "People with an account of their own, and without sudo.",
    effect: .withApt(otherwise: .nixos(instead: "create the accounts on the node")),
    example: "{editor: {keys: [ssh-ed25519 \(Admin.exampleKey) editor@example]}}")

  static let passwordHash: Field = .init(
    "password-hash", type: .either(.scalar(cryptHash), .object(PasswordSecretKeys.schema)),
    summary: """
      Hash of root's password at the console, for repairs when ssh does not answer. `mkpasswd` prints one. \
      It comes with the secrets, and ssh does not accept the password.
      """,
    effect: .withApt(otherwise: .nixos(instead: "remove it, and run `passwd` on the node")),
    example:
      "\"$6$example$bkUYAcL9mhzNB6xw4MTZWgZAtIe5MCoytvHYwFlJzYe7Z.6Tk3YU6ENCd5eyDZQ50VwZ0DCGqfvxKYPJ0Hb2l/\"")

  static let hostKeyDirectory: DefaultedKey<HostKeyDirectory> = .init(
    "host-key-directory", type: Grammar.cases(),
    summary: """
      Where a NixOS node keeps its ssh host key: in /etc/ssh, or in its `secrets-directory`. `deploy` \
      copies an existing key there.
      """,
    default: "ssh", example: "secrets")

  /// The grammar of a key in `authorized-keys` and in `admins`.
  static let publicKey: ParsedGrammar<String> = ScalarType(
    "an OpenSSH public key such as ssh-ed25519 AAAA… name", pattern: "^(ssh-|ecdsa-|sk-)", isUnique: true,
    listShorthand: .anyValue, help: { PublicKeyText.help(for: $0) },
    accepts: { PublicKeyText.isWellFormed($0) }
  ).parsed(by: PublicKeyText.tidied)

  private static let portNumber: ParsedGrammar<PortNumber> = Grammar.port.scalarType.parsed {
    Grammar.decimal($0).flatMap { PortNumber($0) }
  }

  private static let adminName: ScalarType = .init(
    "a user name other than root", pattern: "^[a-z_][a-z0-9_-]*$"
  ) {
    AccountName($0).map { $0 != .root } ?? false
  }

  private static let jumpHosts: ScalarType = .init("a jump host as [USER@]HOST[:PORT]") { text in
    text.split(separator: ",", omittingEmptySubsequences: false).allSatisfy(isJumpHost)
  }

  /// Returns whether a text is `[USER@]HOST[:PORT]`. ssh puts the parts into a shell command, so each has to be
  /// a plain word that is not an option.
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

  /// The formats of crypt(5), without the methods that are broken.
  private static let cryptHash: ScalarType = .init(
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
