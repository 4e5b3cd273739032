internal import Diagnostics
internal import FleetModel
internal import SandboxAdvice
internal import SystemdUnits

extension ProfileHelp {
  /// The advice for a rule whose remedy in a profile is not the one for a unit file.
  var ownAdvice: String? { sandboxAdvice ?? (setting.isVerbatim ? nil : commandAdvice) }

  /// The absolute path that the message names last.
  private var mentionedPath: TargetPath? {
    finding.message.split { $0 == " " || $0 == "," }.compactMap { TargetPath(String($0)) }.last
  }

  private var sandboxAdvice: String? {
    // Working out the sandbox generates the service's unit again.
    guard finding.code.description.hasPrefix("SE") else { return nil }
    guard let sandbox else {
      let key = setting.unitKey ?? "container"
      return finding.code.description == "SE013"
        ? "`\(key)` generates this unit, whose sandbox is fixed" : nil
    }
    switch finding.code.description {
    case "SE009":
      // Options such as `--log-file` and `--pidfile` name a file in the directory.
      let directory = finding.message.contains("file path") ? mentionedPath?.parent : mentionedPath
      let advice = "point the program to its `state` or `runtime-directory`"
      guard let directory, !directory.isSharedDirectory else { return advice }
      return advice + ", or " + sandbox.advice(applying: [.writes(directory)])
    case "SE011": return adviceForBlockedUse(in: sandbox)
    case "SE013": return "choose a stricter `sandbox.preset`, or set the directive in `sandbox.except`"
    case "SE016": return sandbox.advice(lifting: .executableMemory)
    case "SE017", "SE020", "SE021":
      let capabilities = UnitWords.plain(setting.directive.value).filter { $0.hasPrefix("CAP_") }
      return capabilities.isEmpty
        ? "name each capability in `sandbox.except.AmbientCapabilities+` alone, which sets all else that it needs"
        : sandbox.advice(applying: capabilities.map(Relaxation.capability))
    case "SE019": return setting.isVerbatim ? nil : sandbox.advice(applying: [.addressFamily("AF_UNIX")])
    case "SE030": return adviceForBlockedCommand(in: sandbox)
    default: return nil
    }
  }

  /// The directive that the message names first.
  private var blockingDirective: String? {
    finding.message.split(separator: " ").first { $0.contains("=") }.map { String($0.prefix { $0 != "=" }) }
  }

  private func adviceForBlockedUse(in sandbox: ServiceSandbox) -> String? {
    switch blockingDirective {
    case "PrivateTmp":
      let directory = sandbox.service.runtimeDirectory?.value ?? sandbox.service.name.value.description
      return "set `runtime-directory: \(directory)`, and move the socket to /run/\(directory)"
    case "NoNewPrivileges": return "run the program itself in `command`, and choose its account with `user`"
    case "ProtectHome" where setting.directive.key != "ReadWritePaths":
      return "keep the service's files outside home directories, or " + sandbox.advice(lifting: .hiddenHomes)
    case "DynamicUser": return sandbox.service.dynamicUser.map { sandbox.advice(applying: [.user($0)]) }
    case let directive: return directive.flatMap(advice(removing:))
    }
  }

  /// Most of these commands also need a capability, whose exception lifts the directive too.
  private func adviceForBlockedCommand(in sandbox: ServiceSandbox) -> String? {
    let capabilities = [
      "ProtectClock": "CAP_SYS_TIME", "ProtectKernelLogs": "CAP_SYSLOG",
      "ProtectKernelModules": "CAP_SYS_MODULE",
      "RestrictRealtime": "CAP_SYS_NICE",
    ]
    guard let directive = blockingDirective else { return nil }
    guard let capability = capabilities[directive], !sandbox.isSetVerbatim(directive) else {
      return advice(removing: directive)
    }
    return sandbox.advice(applying: [.capability(capability)])
  }

  /// The advice for a command, a variable or an account that the profile describes with its own keys.
  private var commandAdvice: String? {
    let key = setting.key
    switch finding.code.description {
    case "EX005", "EX019", "EX020", "EX021", "EX023":
      return "let a shell run it, as in `\(key): [/bin/sh, -c, SCRIPT]`"
    case "EX010": return "remove that option from `\(key)`, or set `start: {type: forking}`"
    case "EX056": return "put `-c` before the script in `\(key)`"
    case "EX014": return "run the program itself in `\(key)`, and choose its account with `user`"
    case "EX017": return "move the script from `\(key)` to a file in `files`"
    case "EX022": return "make each argument an item of its own in `\(key)`"
    case "EX024": return "move the variable from `\(key)` to `environment`"
    case "EX027": return "make the whole script one item of `\(key)`"
    case "EN002", "EN025": return "declare the variable in `environment`, or correct its name in `\(key)`"
    case "EN006", "EN023": return "make each option an item of its own in `\(key)`"
    case "EN013": return "set `user`, or write the value itself in `\(key)`"
    case "EN018": return "declare the secret in `credentials`"
    case "EN019": return "name one directory with `{state: NAME}` in `\(key)`"
    case "SE001", "SE002", "SE003":
      return "declare the secret in `credentials`, and pass its file with `{secret: NAME}`, "
        + "or its value in `environment` with `{secret-value: NAME}`"
    case "SE008": return "remove `user`, so that the service gets an account of its own"
    case "SE010" where key == "writes": return "set `user`, for whom `writes` creates the directory"
    case "EX037": return "declare the directory in `runtime-directory`"
    case "EX043": return "set `limits: {nofile: \"1024:524288\"}`"
    case "EX051": return "give each service a `runtime-directory` of its own"
    case "GR028":
      return "write that service as NAME.healthy in `requires`, which waits for its `health.ready`"
    case "LC005", "LC031": return "change `start.type` or `start.restart`"
    default: return nil
    }
  }
}
