import Diagnostics
import SystemdUnits
import UnitGraphs

/// EN006, EN013, EN018, EN019, EN023: variables of command lines.
enum VariablesInCommands {
  static let rules = [splittingRule, loginRule, credentialsRule, severalRule, optionsRule]

  static let splitting = Rule(
    "EN006", "variable-split-or-not", .warning,
    finds: "`${NAME}` for a value with several options, or `$NAME` for a single value with spaces.",
    why:
      "`${NAME}` is always one argument, `$NAME` is split at spaces: the program gets the wrong arguments.",
    example: "[Service]\nEnvironment=\"OPTS=--port 80 --verbose\"\nExecStart=/bin/serverd ${OPTS}",
    instead: "[Service]\nEnvironment=\"OPTS=--port 80 --verbose\"\nExecStart=/bin/serverd $OPTS")

  static let login = Rule(
    "EN013", "login-variable-without-user", .warning,
    finds: "`$HOME`, `$USER`, `$LOGNAME` or `$SHELL` in a command of a system service without User=.",
    why: "systemd sets these only for services with User=, so they are empty here.",
    example: "[Service]\nExecStart=/bin/serverd --home ${HOME}",
    instead: "[Service]\nExecStart=/bin/serverd --home /root",
    ignoreWhen: "The unit belongs to a user manager, which always sets them.")

  static let credentials = Rule(
    "EN018", "credentials-directory-without-credentials", .warning,
    finds: "`${CREDENTIALS_DIRECTORY}` or %d in a unit that loads no credentials.",
    why: "The directory does not exist. The variable is empty, so a path that begins with it starts at /.",
    example: "[Service]\nExecStart=/bin/serverd --key ${CREDENTIALS_DIRECTORY}/key",
    instead:
      "[Service]\nLoadCredential=key:/etc/app/key\nExecStart=/bin/serverd --key ${CREDENTIALS_DIRECTORY}/key")

  static let several = Rule(
    "EN019", "variable-of-several-directories", .warning,
    finds:
      "`${STATE_DIRECTORY}` or a similar variable used as one path, although it lists several directories.",
    why: "The variable contains all of them separated by colons, and no such path exists.",
    example: "[Service]\nStateDirectory=app app/cache\nExecStart=/bin/serverd --data ${STATE_DIRECTORY}/db",
    instead: "[Service]\nStateDirectory=app app/cache\nExecStart=/bin/serverd --data %S/app/db")

  static let options = Rule(
    "EN023", "options-in-braces", .warning,
    finds: "`${OPTIONS}` or a similar variable that an environment file fills with a list of options.",
    why: "`${NAME}` is always one argument: several options are joined, and none gives an empty argument.",
    example: "[Service]\nEnvironmentFile=-/etc/default/app\nExecStart=/bin/serverd ${OPTIONS}",
    instead: "[Service]\nEnvironmentFile=-/etc/default/app\nExecStart=/bin/serverd $OPTIONS",
    ignoreWhen: "The program splits the value itself.")

  static let optionsRule = UnitRule(
    options, traits: [.restsOnKeptWords],
    .command { item, report in
      guard item.isMain, item.unit.has(.environmentFile), !item.command.expandsNoVariables,
        item.script == nil,
        // Scripts often split their arguments again.
        !item.program.hasSuffix(".sh")
      else { return }
      for (position, word) in item.arguments.enumerated() where word.text.hasPrefix("${") && !word.isQuoted {
        guard let name = VariableReference.all(in: word.text).first?.name, word.text == "${\(name)}",
          ["ARGS", "FLAGS", "OPTIONS", "OPTS"].contains(name.split(separator: "_").last)
        else { continue }
        // After an option it may be that option's value.
        let former = position > 0 ? item.arguments[position - 1].text : ""
        guard !former.hasPrefix("-") || former.contains("=") else { continue }
        report.add(
          item.at(
            word, options,
            "\(name) is passed as a single argument, even if it is empty or has several options",
            help: "write $\(name)", fix: item.setting.replacing(word.range, by: "$" + name, .unsafe)))
      }
    })

  static let splittingRule = UnitRule(
    splitting,
    .units(having: [.environment]) { item, report in
      guard item.unit.value(.environmentFile) == nil else { return }
      var values: [Substring: Substring] = [:]
      for value in item.unit.values(.environment) where value.utf8.contains(UInt8(ascii: " ")) {
        for (_, name, value) in AssignedValues.assignments(value) where value.contains(" ") {
          values[name] = value
        }
      }
      guard !values.isEmpty else { return }
      for index in item.unit.indices(of: .execStart) + item.unit.indices(of: .execStartPre) {
        let one = SettingCase(owner: item, index: index, setting: item.unit.settings[index])
        for command in one.commands where !command.expandsNoVariables {
          for (position, word) in command.arguments.enumerated() {
            guard let reference = VariableReference.all(in: word.text).first,
              let value = values[reference.name[...]],
              word.text == (reference.isBraced ? "${\(reference.name)}" : "$\(reference.name)")
            else { continue }
            let isOptions = value.hasPrefix("-") && value.contains(" -")
            let former = position > 0 ? command.arguments[position - 1].text : ""
            let isValue = former.hasPrefix("--") && !former.contains("=") && !value.hasPrefix("-")
            guard reference.isBraced ? isOptions && !former.hasPrefix("-") : isValue else { continue }
            let better = reference.isBraced ? "$\(reference.name)" : "${\(reference.name)}"
            report.add(
              one.atValue(
                splitting,
                reference.isBraced
                  ? "\(reference.name) is passed as a single argument here"
                  : "\(reference.name) is split at spaces here",
                word.range, help: "write \(better)",
                fix: word.isQuoted ? nil : one.replacing(word.range, by: better, .unsafe)))
          }
        }
      }
    })

  static let loginRule = UnitRule(
    login, traits: [.misses(.user)],
    .units(having: [.execStart, .execStartPre, .execStartPost, .execStop, .execReload]) { item, report in
      guard item.unit.value(.user) == nil, !item.unit.flag(.dynamicUser, false), !item.unit.has(.pamName),
        !isOfUser(item.unit), !item.context.isUser
      else { return }
      let keys: [SettingKey] = [.execStart, .execStartPre, .execStartPost, .execStop, .execReload]
      let used = keys.flatMap { item.unit.indices(of: $0) }.filter {
        item.unit.settings[$0].value.utf8.contains(UInt8(ascii: "$"))
      }
      guard !used.isEmpty else { return }
      let environment = UnitEnvironment(item.unit, item.context.settings.files)
      guard environment.rest == .none else { return }
      for index in used.prefix(LintChecks.maximum) {
        let one = SettingCase(owner: item, index: index, setting: item.unit.settings[index])
        for command in one.commands where !command.expandsNoVariables {
          for word in command.arguments {
            let names = VariableReference.all(in: word.text).map(\.name)
            guard let name = names.first(where: { ["HOME", "USER", "LOGNAME", "SHELL"].contains($0) }),
              !environment.names.contains(name)
            else { continue }
            report.add(
              one.atValue(
                login, "systemd sets \(name) only for services with User=", word.range,
                help: item.runner.advice("write the value itself", orInSystem: "set User=")))
          }
        }
      }
    })

  static let credentialsRule = UnitRule(
    credentials,
    .command { item, report in
      let keys: [SettingKey] = [
        .loadCredential, .loadCredentialEncrypted, .setCredential, .setCredentialEncrypted, .importCredential,
      ]
      for word in item.arguments {
        let hasSpecifier = Specifiers.offsets(in: word.text).contains {
          Array(word.text.utf8)[$0 + 1] == UInt8(ascii: "d")
        }
        guard hasSpecifier || word.text.contains("${CREDENTIALS_DIRECTORY}") else { continue }
        guard !keys.contains(where: item.unit.has), item.unit.hasFile else { return }
        // `date +%d` and its like are another rule's.
        if hasSpecifier, !word.text.contains("%d/") { continue }
        report.add(
          item.at(
            word, credentials, "the unit loads no credentials",
            help: "add LoadCredential= or SetCredential="))
        return
      }
    })

  static let severalRule = UnitRule(
    several,
    .command { item, report in
      for word in item.arguments where word.text.contains("_DIRECTORY}/") {
        for (name, key) in directories where word.text.contains("${\(name)}/") {
          guard item.owner.words(key).count > 1 else { continue }
          report.add(
            item.at(
              word, several, "\(name) contains several paths separated by colons",
              help: "use %S, %t, %C, %L or %E to write the path"))
        }
      }
    })

  private static let directories: [(String, SettingKey)] = [
    ("STATE_DIRECTORY", .stateDirectory), ("CACHE_DIRECTORY", .cacheDirectory),
    ("LOGS_DIRECTORY", .logsDirectory),
    ("RUNTIME_DIRECTORY", .runtimeDirectory), ("CONFIGURATION_DIRECTORY", .configurationDirectory),
  ]

  /// Whether a unit seems to be for a user's manager.
  private static func isOfUser(_ unit: LoadedUnit) -> Bool {
    unit.hasSetting { setting in
      setting.key == .wantedBy
        && (setting.value.contains("default.target") || setting.value.contains("graphical-session"))
    }
  }
}
