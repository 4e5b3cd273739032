import Diagnostics
import SystemdUnits
import UnitGraphs

/// SE001, SE002, SE003
enum SecretArguments {
  static let rules = [argumentRule, urlRule, environmentRule]

  static let argument = Rule(
    "SE001", "secret-in-arguments", .warning,
    finds: "A password, token or key in a program's arguments, either literally or from a variable.",
    why: "Every user on the host can see arguments with ps, and they may end up in the journal.",
    example:
      "[Service]\nExecStart=/bin/serverd --cluster-pass ${CLUSTER_PASS}\nEnvironmentFile=/etc/app/secret.env",
    instead: "[Service]\nExecStart=/bin/serverd --cluster-pass-file ${CREDENTIALS_DIRECTORY}/cluster-pass\n"
      + "LoadCredential=cluster-pass:/etc/app/cluster-pass")

  static let url = Rule(
    "SE002", "credentials-in-url", .warning,
    finds: "A URL that contains a user name and password.",
    why: "Every user on the host can see arguments with ps.",
    example: "[Service]\nExecStart=/bin/serverd --db postgres://app:s3cret@db/app",
    instead: "[Service]\nExecStart=/bin/serverd --db postgres://app@db/app")

  static let environment = Rule(
    "SE003", "secret-in-environment", .warning,
    finds: "A password, token or key in Environment=.",
    why: "Every user on the host can query a unit's environment from systemd.",
    example: "[Service]\nEnvironment=DB_PASSWORD=s3cret\nExecStart=/bin/true",
    instead: "[Service]\nLoadCredential=db-password:/etc/app/db-password\nExecStart=/bin/true")

  static let argumentRule = UnitRule(
    argument,
    nearMisses: [
      "[Service]\nExecStart=/bin/serverd --token-file /run/token --password-file=/x --secret=${SECRET_FILE} --key %d/key",
      "[Service]\nExecStart=/bin/serverd --initial-cluster-token a --keyspace a --token-ttl 5m --password-policy strict",
      "[Service]\nExecStart=/bin/systemctl --no-ask-password stop a.service",
      "[Service]\nExecStart=/bin/serverd --private-key key.pem --token=env:TOKEN",
      "[Service]\nExecStart=/usr/bin/podman run --secret db,type=env -e DB_PASSWORD -e TOKEN_FILE=/run/a app:1",
      "[Service]\nExecStart=/usr/bin/env TOKEN=${A} /bin/serverd --network-passphrase ${NETWORK}",
    ],
    fires: ["[Service]\nExecStart=/usr/bin/docker run -e DB_PASSWORD=${DB_PASSWORD} app:1"],
    .command { item, report in
      for (position, word) in item.arguments.enumerated() {
        let (name, joined) = word.flagAndValue
        let isFlag = name.utf8.first == UInt8(ascii: "-")
        // For a container, --secret names a secret that the engine keeps.
        guard isFlag || joined != nil && VariableReference.isName(name.utf8), namesSecret(name),
          name != "--secret" || !["docker", "podman"].contains(item.program),
          // env replaces itself, and its arguments, with the program.
          isFlag || item.program != "env"
        else { continue }
        let following = position + 1 < item.arguments.count ? item.arguments[position + 1].text : ""
        let value = joined.map { String($0) } ?? following
        guard isSecret(value) else { continue }
        // The client that starts a detached container ends at once.
        let isBrief = ["docker", "podman"].contains(item.program) && item.hasArgument("-d", "--detach")
        report.add(
          item.at(
            word, argument, "every user can read the value of \(name) in the process list",
            help: isFlag
              ? "pass a file instead, with LoadCredential= and ${CREDENTIALS_DIRECTORY}"
              : "set it in an EnvironmentFile= that only root can read, and pass only the name, or use --env-file",
            severity: item.setting.context.note(
              if: !isFlag && isBrief || isStandIn(value, item.setting.context))))
        // One file takes all variables.
        if !isFlag { return }
      }
    })

  static let urlRule = UnitRule(
    url,
    nearMisses: [
      "[Service]\nExecStart=/bin/serverd --db postgres://app@db:5432/app --other nats://${NODE}:4222@x",
      "[Service]\nExecStart=/bin/serverd --api http://@host@:@port@/v1",
    ],
    fires: ["[Service]\nExecStart=/bin/serverd --db postgres://app:p@ss@db/app"],
    .values(of: [.exec, .environ]) { item, report in
      guard item.setting.value.utf8.contains(UInt8(ascii: "@")), item.setting.value.contains("://") else {
        return
      }
      let value = item.maskedValue
      guard let separator = value.firstRange(of: "://") else { return }
      let rest = value[separator.upperBound...]
      let authority = rest.prefix { !"/?# \"',".contains($0) }
      // Without a host after it, the sign ends what a build fills in, as in `localhost:@port@`.
      guard let at = authority.lastIndex(of: "@"), authority.last != "@" else { return }
      let login = authority[..<at]
      guard let colon = login.firstIndex(of: ":"), colon != login.startIndex,
        !login.contains("$"), login.index(after: colon) != login.endIndex
      else { return }
      let start = value.utf8.distance(from: value.startIndex, to: rest.startIndex)
      report.add(
        item.atValue(
          url, "the URL contains a password", start..<start + authority.utf8.count,
          help: "pass the password in a file or credential",
          severity: item.context.note(if: isStandIn(String(login[colon...].dropFirst()), item.context))))
    })

  static let environmentRule = UnitRule(
    environment,
    nearMisses: [
      "[Service]\nEnvironment=DB_PASSWORD_FILE=/run/pw TOKEN_TTL=5 S3_ACCESS_KEY=app PUBLIC_API_KEY=a SECRET=\nExecStart=/bin/true",
      "[Service]\nEnvironment=USE_TOKEN=a PASSWORD=none PROXY_PASS=http://127.0.0.1\nExecStart=/bin/true",
    ],
    .settings(of: [.environment]) { item, report in
      for word in UnitWords.split(item.setting.value, .command).words {
        let parts = word.text.split(separator: "=", maxSplits: 1)
        guard parts.count == 2, namesSecret(parts[0]), isSecret(String(parts[1])) else { continue }
        report.add(
          item.atValue(
            environment, "every user can read the secret \(parts[0]) with `systemctl show`", word.range,
            help: "use LoadCredential=, or an EnvironmentFile= that only root can read",
            severity: item.context.note(if: isStandIn(String(parts[1]), item.context))))
      }
    })

  /// Whether a flag or variable names a secret by its last word; `--token-file` and `--password-policy` do
  /// not.
  static func namesSecret(_ name: Substring) -> Bool {
    // Most names end otherwise, and need not be taken apart.
    let end = String(decoding: name.utf8.suffix(3), as: UTF8.self).lowercased()
    guard secretEndings.contains(end) else { return false }
    let words = name.lowercased().split { $0 == "-" || $0 == "_" || $0 == "." }
    guard let last = words.last else { return false }
    // These only tell the clusters of etcd and the networks of Stellar apart.
    if words.suffix(2) == ["network", "passphrase"] || words.suffix(3) == ["initial", "cluster", "token"] {
      return false
    }
    if words.dropLast().contains(where: switchWords.contains) { return false }
    if words.suffix(3).contains(where: { $0 == "public" || $0 == "publishable" }) { return false }
    if secretWords.contains(last) { return true }
    guard last == "key", let kind = words.dropLast().last else { return false }
    // S3's access key is the name of an account; its secret access key is the password.
    return ["api", "secret", "private", "encryption", "auth", "signing"].contains(kind)
      || kind == "access"
        && (words.contains("secret") || Set(words).isDisjoint(with: ["aws", "minio", "s3"]))
  }

  private static let secretWords: Set<Substring> = [
    "password", "passwd", "pass", "passphrase", "secret", "token", "apikey", "psk",
  ]
  private static let secretEndings: Set<String> = Set(secretWords.map { String($0.suffix(3)) })

  /// Words that make a switch of a name, as in `--no-ask-password`.
  private static let switchWords: Set<Substring> = [
    "allow", "ask", "disable", "enable", "no", "require", "skip", "use", "without",
  ]

  /// Whether a value is a word such as `admin` or `changeme` in a project's sources, where everybody can read it anyway.
  private static func isStandIn(_ value: String, _ context: LintContext) -> Bool {
    context.stock.isPart && value.utf8.count <= 15
      && value.allSatisfy { $0.isLowercase || $0.isNumber || $0 == "-" }
  }

  private static let placeEndings = [".conf", ".json", ".key", ".pem", ".txt", ".yaml", ".yml"]

  /// Whether a value may be a secret itself and not the place of one.
  static func isSecret(_ value: String) -> Bool {
    guard let first = value.utf8.first, !placeEndings.contains(where: value.hasSuffix) else { return false }
    switch first {
    case UInt8(ascii: "/"), UInt8(ascii: "-"), UInt8(ascii: "@"), UInt8(ascii: "%"), UInt8(ascii: "."),
      UInt8(ascii: "~"), UInt8(ascii: "<"):
      return false
    case UInt8(ascii: "$"):
      return !value.hasSuffix("_FILE}") && !value.hasSuffix("_PATH}") && !value.contains("DIRECTORY")
    // A masked tag of a template: its words tell what it stands for.
    case UInt8(ascii: "_"):
      return !["dir", "file", "hash", "path"].contains(where: value.lowercased().contains)
    default:
      return !["0", "1", "true", "false", "yes", "no", "on", "off", "none", "stdin", "prompt"].contains(
        value.lowercased())
        && !["env:", "file:", "http://", "https://"].contains(where: value.hasPrefix)
    }
  }
}
