import Diagnostics
import SystemdUnits
import UnitGraphs

/// SE009, SE011, SE016, SE019: the sandbox against what the service does.
enum Sandboxes {
  static let rules = [readOnlyRule, contradictionRule, compilerRule, noUnixSocketsRule]

  static let readOnly = Rule(
    "SE009", "read-only-path-in-use", .warning,
    finds: "ProtectSystem= that write-protects a path where the command keeps data, logs or its PID file.",
    why: "The program fails when it writes there, often not until some time after the start.",
    example: "[Service]\nProtectSystem=strict\nExecStart=/bin/serverd --data-dir /srv/app",
    instead:
      "[Service]\nProtectSystem=strict\nReadWritePaths=/srv/app\nExecStart=/bin/serverd --data-dir /srv/app",
    ignoreWhen: "The program only reads there.")

  static let contradiction = Rule(
    "SE011", "sandbox-against-use", .warning,
    finds: "A sandbox setting that blocks something another setting or the command needs.",
    why: """
      The start fails, or the program fails when it first uses a file in /home, a device, a socket in /tmp, \
      or sudo. ReadWritePaths= does not open a hidden path, nor the very path that a setting such as \
      ProtectKernelTunables= makes read-only. It does open a path below a read-only one.
      """,
    example: "[Service]\nUser=app\nProtectHome=yes\nExecStart=/home/app/bin/serverd",
    instead: "[Service]\nUser=app\nExecStart=/home/app/bin/serverd",
    ignoreWhen: "The program works without it.")

  static let compiler = Rule(
    "SE016", "memory-protection-against-compiler", .warning,
    finds:
      "MemoryDenyWriteExecute= for a program that generates code at run time: java, node, dotnet, a browser.",
    why: "The program needs executable memory, so it crashes or does not start.",
    example: "[Service]\nMemoryDenyWriteExecute=yes\nExecStart=/usr/bin/node /srv/app.js",
    instead: "[Service]\nExecStart=/usr/bin/node /srv/app.js",
    ignoreWhen: "The program runs without JIT compilation, for example node --jitless.")

  static let noUnixSockets = Rule(
    "SE019", "no-unix-sockets", .warning,
    finds: "RestrictAddressFamilies= without AF_UNIX in a service of Type=notify or Type=dbus.",
    why: """
      The service sends its notification, or talks to D-Bus, over a UNIX socket. Without one the start times \
      out.
      """,
    example: "[Service]\nType=notify\nRestrictAddressFamilies=AF_INET AF_INET6\nExecStart=/bin/serverd",
    instead:
      "[Service]\nType=notify\nRestrictAddressFamilies=AF_UNIX AF_INET AF_INET6\nExecStart=/bin/serverd")

  static let readOnlyRule = UnitRule(
    readOnly, traits: [.missesEntry],
    .units(having: [.protectSystem]) { item, report in
      guard let level = item.unit.value(.protectSystem), item.unit.name.type == .service else { return }
      let isStrict = level == "strict"
      let closed =
        isStrict ? ["/"] : ["/usr", "/boot", "/efi"] + (level == "full" ? ["/etc"] : [])
      guard isStrict || ValueReading.boolean(level) == true || level == "full" else { return }
      let uses = item.confinedCommands.flatMap { setting, command in
        dataFolders(command).map { (setting: setting, path: $0.path, flag: $0.flag) }
      }.filter { $0.path != "/run" && $0.path != "/tmp" }
      guard !uses.isEmpty else { return }
      let open =
        ServiceDirectories.paths(of: item.unit)
        + [SettingKey.readWritePaths, .bindPaths, .temporaryFileSystem].flatMap { item.paths($0) }.flatMap {
          $0.path.utf8.split(separator: UInt8(ascii: ":")).map { String(Substring($0)) }
        } + ["/dev", "/proc", "/sys", "/run/user"]
        + (item.isOn(.privateTmp) || isStrict ? ["/tmp", "/var/tmp"] : [])
      func check(_ path: String, _ setting: Int, _ what: String) {
        guard path.utf8.first == UInt8(ascii: "/"), !path.utf8.contains(UInt8(ascii: "%")),
          !path.utf8.contains(UInt8(ascii: "$")), path.utf8.count > 1,
          closed.contains(where: { $0 == "/" || path.isAtOrBelow($0) }),
          !open.contains(where: { path.isAtOrBelow($0) || $0.isAtOrBelow(path) || $0.contains("%") })
        else { return }
        report.add(
          item.finding(
            readOnly, "ProtectSystem=\(level) makes \(what) \(path) read-only", at: setting,
            help: ServiceDirectories.directive(for: path).map { "set \($0.name)=\($0.value)" }
              ?? "set ReadWritePaths=\(path)"))
      }
      for use in uses { check(use.path, use.setting, "the \(use.flag) path") }
    })

  static let contradictionRule = UnitRule(
    contradiction,
    .units(having: [
      .protectHome, .privateDevices, .noNewPrivileges, .privateNetwork, .privateTmp, .readWritePaths,
    ]) {
      item, report in
      guard item.unit.name.type == .service else { return }
      let uses = Uses(item)
      for use in uses.found {
        report.add(item.finding(contradiction, use.message, at: use.setting, help: use.help))
      }
    })

  static let compilerRule = UnitRule(
    compiler,
    .units(having: [.memoryDenyWriteExecute]) { item, report in
      guard item.unit.flag(.memoryDenyWriteExecute, false),
        let index = item.unit.index(of: .memoryDenyWriteExecute)
      else { return }
      let compilers: Set<Substring> = [
        "java", "node", "nodejs", "deno", "bun", "dotnet", "mono", "luajit", "pypy3", "chromium",
        "google-chrome",
        "firefox", "pwsh", "julia", "qemu-system-x86_64",
      ]
      for (_, command) in item.confinedCommands where compilers.contains(command.program.lastPathPart) {
        guard !command.arguments.contains(where: { $0.text == "--jitless" || $0.text == "-Xint" }) else {
          continue
        }
        report.add(
          item.finding(
            compiler,
            "\(command.program.lastPathPart) generates code at run time, which MemoryDenyWriteExecute= blocks",
            at: index,
            help: "remove the line"))
        return
      }
    })

  static let noUnixSocketsRule = UnitRule(
    noUnixSockets, traits: [.missesEntry],
    .units(having: [.restrictAddressFamilies]) { item, report in
      guard let type = item.unit.value(.type), ["notify", "notify-reload", "dbus"].contains(type),
        let index = item.unit.indices(of: .restrictAddressFamilies).first
      else { return }
      let words = item.words(.restrictAddressFamilies).map(\.word)
      guard let first = words.first, !words.contains(where: { $0.utf8.contains(UInt8(ascii: ",")) }) else {
        return
      }
      let isDenying = first.utf8.first == UInt8(ascii: "~")
      // Lists that allow and deny by turns are left alone.
      guard words.dropFirst().allSatisfy({ $0.utf8.first != UInt8(ascii: "~") }) else { return }
      let names = words.map { $0.drop { $0 == "~" } }
      let hasUnix = names.contains("AF_UNIX") || names.contains("AF_LOCAL")
      guard hasUnix == isDenying else { return }
      report.add(
        item.finding(
          noUnixSockets, "Type=\(type) needs AF_UNIX", at: index,
          help: isDenying ? "remove AF_UNIX" : "add AF_UNIX",
          fix: isDenying ? nil : item.insertion("RestrictAddressFamilies=AF_UNIX", after: index)))
    })

  /// The folders that a command is told to keep its data in.
  private static let dataFlags: Set<Substring> = [
    "--data-dir", "--datadir", "--data", "--data-path", "--log-dir", "--cache-dir", "--state-dir",
    "--storage-dir", "-data-dir", "--storage.tsdb.path", "--db-path", "--dbpath", "--workdir", "--log-file",
    "--logfile", "--pidfile",
  ]

  private static func dataFolders(_ command: ExecCommand) -> [(path: String, flag: String)] {
    var found: [(path: String, flag: String)] = []
    for (position, word) in command.arguments.enumerated() {
      guard word.text.utf8.first == UInt8(ascii: "-") else { continue }
      let (flag, joined) = word.flagAndValue
      guard dataFlags.contains(flag) else { continue }
      if let joined {
        found.append((String(joined), String(flag)))
      } else if position + 1 < command.arguments.count {
        found.append((command.arguments[position + 1].text, String(flag)))
      }
    }
    return found
  }
}

/// What a service uses and its sandbox takes away.
private struct Uses {
  /// Programs that gain privileges by the mode of their file.
  private static let gaining: Set<Substring> = [
    "sudo", "su", "pkexec", "doas", "ping6", "fusermount", "newgrp", "at", "crontab",
  ]

  private(set) var found: [(setting: Int, message: String, help: String)] = []

  init(_ item: UnitCase) {
    let commands = item.confinedCommands
    takeHome(item, commands)
    takeWritablePaths(item)
    if item.unit.flag(.privateDevices, false) {
      for (index, word) in item.words(.deviceAllow) where word.isAtOrBelow("/dev") {
        let pseudo = ["null", "zero", "full", "random", "urandom", "tty", "ptmx", "pts"]
        guard !pseudo.contains(String(word.lastPathPart)) else { continue }
        found.append(
          (
            index, "PrivateDevices= hides \(word), so DeviceAllow= has no effect",
            "replace PrivateDevices= with DevicePolicy=closed"
          ))
      }
    }
    let isLocked = item.unit.flag(.noNewPrivileges, false)
    let hasOwnTmp = item.unit.flag(.privateTmp, false)
    let hasOwnNetwork =
      item.unit.flag(.privateNetwork, false) && item.unit.indices(of: .sockets).isEmpty
      && !item.unit.has(.joinsNamespaceOf)
    for (setting, command) in commands {
      let name = command.program.lastPathPart
      if isLocked,
        Self.gaining.contains(name)
      {
        found.append(
          (
            setting, "NoNewPrivileges= blocks the privileges that \(name) needs",
            "remove NoNewPrivileges=, set User=, or prefix the command with +"
          ))
      }
      for word in command.arguments {
        let value = word.flagAndValue.value ?? word.text[...]
        if hasOwnTmp, value.hasPrefix("/tmp/"),
          value.hasSuffix(".sock") || value.hasSuffix(".socket")
        {
          found.append(
            (
              setting, "because of PrivateTmp=, no other service sees the socket \(value)",
              "move it to /run with RuntimeDirectory="
            ))
        }
        if hasOwnNetwork, value.hasPrefix("0.0.0.0:") || value.hasPrefix("[::]:") {
          found.append(
            (
              setting, "because of PrivateNetwork=, no other service or host can connect to \(value)",
              "remove PrivateNetwork=, or use a socket unit"
            ))
        }
      }
    }
  }

  private mutating func takeHome(_ item: UnitCase, _ commands: [(setting: Int, command: ExecCommand)]) {
    guard let value = item.unit.value(.protectHome), value == "tmpfs" || ValueReading.boolean(value) == true,
      !item.unit.has(.bindPaths), !item.unit.has(.bindReadOnlyPaths)
    else { return }
    let homes: [String] = ProtectedPaths.homes
    for (setting, command) in commands where homes.contains(where: command.program.isAtOrBelow) {
      found.append(
        (
          setting, "ProtectHome=\(value) hides \(command.program)",
          "install the program outside home directories, or set ProtectHome=read-only"
        ))
    }
    if let index = item.unit.index(of: .workingDirectory) {
      let path = item.unit.settings[index].value
      if homes.contains(where: path.isAtOrBelow) {
        found.append(
          (index, "ProtectHome=\(value) hides \(path)", "use StateDirectory=, or remove ProtectHome="))
      }
    }
  }

  private mutating func takeWritablePaths(_ item: UnitCase) {
    guard item.unit.has(.readWritePaths) else { return }
    let protections: [ProtectedPaths] = ProtectedPaths.all(of: item)
    let hasBinds: Bool = item.unit.has(.bindPaths) || item.unit.has(.bindReadOnlyPaths)
    for (index, written, isOptional) in item.paths(.readWritePaths) {
      let path: String = ProtectedPaths.plain(written)
      let isHome: Bool = ProtectedPaths.homes.contains(where: path.isAtOrBelow)
      if let setting = protections.first(where: { $0.hidden.contains(where: path.isAtOrBelow) })?.setting {
        guard !isOptional, !(isHome && hasBinds) else { continue }
        found.append(
          (
            index, "\(setting) hides \(written), and ReadWritePaths= does not undo that",
            "remove \(setting)" + (isHome ? ", or replace it with ProtectHome=tmpfs and BindPaths=" : "")
          ))
      } else if let setting = protections.first(where: { $0.readOnly.contains(path) })?.setting {
        found.append(
          (
            index, "\(setting) keeps \(written) read-only, and ReadWritePaths= does not undo that",
            "list the paths below it that the service writes to, or remove \(setting)"
          ))
      }
    }
  }
}
