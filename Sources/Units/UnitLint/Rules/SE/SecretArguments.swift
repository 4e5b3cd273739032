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
    argument, traits: [.restsOnKeptWords],
    .command { item, report in
      for (position, word) in item.arguments.enumerated() {
        let (name, joined) = word.flagAndValue
        let isFlag = name.utf8.first == UInt8(ascii: "-")
        // For a container, --secret names a secret that the engine keeps.
        guard isFlag || joined != nil && VariableReference.isName(name.utf8), Secrets.isNamed(by: name),
          name != "--secret" || !["docker", "podman"].contains(item.program),
          // env replaces itself, and its arguments, with the program.
          isFlag || item.program != "env"
        else { continue }
        let following = position + 1 < item.arguments.count ? item.arguments[position + 1].text : ""
        let value = joined.map { String($0) } ?? following
        // A shell hands the value of its own variable to the program, and not to the process list.
        let isOfShell = position == item.script?.index && value.hasPrefix("$") && !value.hasPrefix("${")
        guard Secrets.mayBe(value), !isOfShell, !Secrets.takesKeyFile(name) else { continue }
        // The client that starts a detached container ends at once.
        let isBrief = ["docker", "podman"].contains(item.program) && item.hasArgument("-d", "--detach")
        // k3s overwrites its arguments. systemd still shows the command as the unit has it, with the names of variables.
        let isWiped = isFlag && item.program == "k3s"
        let isVariable = value.hasPrefix("$")
        if isWiped && isVariable || !isFlag && isBrief { continue }
        report.add(
          item.at(
            word, argument,
            "every user can read the value of \(name) "
              + (isWiped ? "with `systemctl show`" : "in the process list"),
            help: isFlag
              ? "pass a file instead, with LoadCredential= and ${CREDENTIALS_DIRECTORY}"
              : "set it in an EnvironmentFile= that only root can read, and pass only the name, or use --env-file"
          ))
        // One file takes all variables.
        if !isFlag { return }
      }
    })

  static let urlRule = UnitRule(
    url, traits: [.restsOnKeptWords],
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
          help: "pass the password in a file or credential"))
    })

  static let environmentRule = UnitRule(
    environment, traits: [.restsOnSecretName],
    .settings(of: [.environment]) { item, report in
      for word in UnitWords.split(item.setting.value, .command).words {
        let parts = word.text.split(separator: "=", maxSplits: 1)
        guard parts.count == 2, Secrets.isNamed(by: parts[0]), Secrets.mayBe(String(parts[1])) else {
          continue
        }
        // systemd expands no variable here: it is no secret, unless a build puts one in its place.
        let isVariable = parts[1].hasPrefix("${") || parts[1] == "$" + parts[0]
        guard !isVariable || item.context.placeholders.isBuilt(item.fragment) else { continue }
        report.add(
          item.atValue(
            environment, "every user can read the secret \(parts[0]) with `systemctl show`", word.range,
            help: "use LoadCredential=, or an EnvironmentFile= that only root can read"))
      }
    })
}
