import Diagnostics
import SystemdUnits
import UnitGraphs

/// SE022, SE023, SE024, SE025, SE026, SE027, SE028, SE038: settings of the sandbox that do nothing, or undo
/// one another.
enum IneffectiveSandbox {
  static let rules = [
    allowedRule, architecturesRule, orderRule, writableRule, executableRule, ownProgramRule, undoneRule,
    joinedRule,
  ]

  static let allowed = Rule(
    "SE022", "allow-list-without-deny", .warning,
    finds: "IPAddressAllow= without IPAddressDeny=, and SocketBindAllow= without SocketBindDeny=.",
    why: "Without a deny list everything is allowed, so the line has no effect.",
    example: "[Service]\nIPAddressAllow=10.0.0.0/8\nExecStart=/bin/serverd",
    instead: "[Service]\nIPAddressDeny=any\nIPAddressAllow=10.0.0.0/8\nExecStart=/bin/serverd",
    ignoreWhen: "A slice or a drop-in outside these files sets the deny list.")

  static let architectures = Rule(
    "SE023", "filter-of-one-architecture", .note,
    finds: "SystemCallFilter= without SystemCallArchitectures=.",
    why: "A program may bypass the filter with system calls of another ABI, such as 32-bit x86.",
    example: "[Service]\nSystemCallFilter=@system-service\nExecStart=/bin/serverd",
    instead:
      "[Service]\nSystemCallFilter=@system-service\nSystemCallArchitectures=native\nExecStart=/bin/serverd",
    ignoreWhen: "The service runs 32-bit programs.")

  static let order = Rule(
    "SE024", "allowing-in-a-deny-list", .warning,
    finds: "SystemCallFilter= that starts with a deny list (`~…`) and then names calls without `~`.",
    why: """
      The first line makes it a deny list. The second line removes calls from that list instead of \
      restricting the service to them.
      """,
    example:
      "[Service]\nSystemCallFilter=~@privileged\nSystemCallFilter=@system-service\nExecStart=/bin/serverd",
    instead:
      "[Service]\nSystemCallFilter=@system-service\nSystemCallFilter=~@privileged\nExecStart=/bin/serverd",
    ignoreWhen: "You want to allow single calls of a denied group.")

  static let writable = Rule(
    "SE025", "writable-paths-without-protection", .note,
    finds: "ReadWritePaths= in a unit that makes nothing read-only.",
    why: "The service can already write wherever file permissions allow it, so the line has no effect.",
    example: "[Service]\nReadWritePaths=/srv/app\nExecStart=/bin/serverd",
    instead: "[Service]\nProtectSystem=strict\nReadWritePaths=/srv/app\nExecStart=/bin/serverd",
    ignoreWhen: "A drop-in outside these files makes paths read-only.")

  static let executable = Rule(
    "SE026", "exec-paths-without-protection", .note,
    finds: "ExecPaths= without NoExecPaths=.",
    why: """
      The line has no effect, because paths are executable by default. Only the directories that systemd creates for a \
      dynamic user are not, from version 257.
      """,
    example: "[Service]\nExecPaths=/usr/bin\nExecStart=/bin/serverd",
    instead: "[Service]\nNoExecPaths=/\nExecPaths=/usr /bin /lib /lib64\nExecStart=/bin/serverd")

  static let ownProgram = Rule(
    "SE027", "program-on-no-exec-path", .warning,
    finds: "A command whose program is blocked by NoExecPaths= or InaccessiblePaths=.",
    why: "The service fails with 203/EXEC: permission denied.",
    example: "[Service]\nNoExecPaths=/srv\nExecStart=/srv/app/serverd",
    instead: "[Service]\nNoExecPaths=/srv\nExecPaths=/srv/app\nExecStart=/srv/app/serverd")

  static let undone = Rule(
    "SE028", "protection-undone", .warning,
    finds: "ReadWritePaths=/usr in a unit with ProtectSystem=strict.",
    why: "It makes writable what ProtectSystem= protects.",
    example: "[Service]\nProtectSystem=strict\nReadWritePaths=/usr\nExecStart=/bin/serverd",
    instead: "[Service]\nProtectSystem=strict\nReadWritePaths=/srv/app\nExecStart=/bin/serverd")

  static let joined = Rule(
    "SE038", "nothing-to-share", .warning,
    finds:
      "JoinsNamespaceOf= in a unit without PrivateNetwork=, PrivateTmp=, PrivateIPC= or a similar setting.",
    why: "Units can only share private namespaces, and both need the setting, so the line has no effect.",
    example: "[Unit]\nJoinsNamespaceOf=a.service\n[Service]\nExecStart=/bin/serverd",
    instead: "[Unit]\nJoinsNamespaceOf=a.service\n[Service]\nPrivateTmp=yes\nExecStart=/bin/serverd")

  static let allowedRule = UnitRule(
    allowed,
    .units(having: [.ipAddressAllow, .socketBindAllow]) { item, report in
      for (allow, deny) in [
        (SettingKey.ipAddressAllow, SettingKey.ipAddressDeny), (.socketBindAllow, .socketBindDeny),
      ] {
        guard let index = item.unit.indices(of: allow).first, !item.unit.has(deny), item.unit.hasFile,
          !item.unit.has(.slice)
        else { continue }
        report.add(
          item.finding(
            allowed, "the line has no effect without \(deny.rawValue)=", at: index,
            help: "add \(deny.rawValue)=any",
            fix: item.insertion("\(deny.rawValue)=any", after: index)))
      }
    })

  static let architecturesRule = UnitRule(
    architectures,
    .units(having: [.systemCallFilter]) { item, report in
      guard let index = item.unit.indices(of: .systemCallFilter).first,
        !item.unit.has(.systemCallArchitectures),
        item.unit.hasFile
      else { return }
      report.add(
        item.finding(
          architectures, "programs may bypass the filter through another ABI", at: index,
          help: "add SystemCallArchitectures=native",
          fix: item.insertion("SystemCallArchitectures=native", after: index)))
    })

  static let orderRule = UnitRule(
    order, traits: [.missesEntry],
    .units(having: [.systemCallFilter]) { item, report in
      let lines = item.unit.indices(of: .systemCallFilter)
      guard let first = lines.first, item.unit.settings[first].value.hasPrefix("~"),
        let second = lines.dropFirst().first(where: { restrictsService(item.unit.settings[$0].value) })
      else { return }
      let place = item.unit.span(of: first).map { [Label("this line makes it a deny list", at: $0)] } ?? []
      report.add(
        item.finding(
          order, "this line removes calls from the deny list", at: second, related: place,
          help: "put the allow list first, or add an empty SystemCallFilter= before it"))
    })

  /// Whether a list without `~` names what every program needs, as only somebody does who means to allow nothing else.
  /// Smaller groups are exceptions from the deny list.
  private static func restrictsService(_ value: String) -> Bool {
    value.split(separator: " ").contains { ["@system-service", "@default", "@basic-io"].contains($0) }
  }

  static let writableRule = UnitRule(
    writable,
    .units(having: [.readWritePaths]) { item, report in
      let closing: [SettingKey] = [
        .protectSystem, .protectHome, .readOnlyPaths, .inaccessiblePaths, .temporaryFileSystem,
        .protectKernelTunables,
        .protectControlGroups, .bindReadOnlyPaths, .rootDirectory, .rootImage,
      ]
      guard let index = item.unit.indices(of: .readWritePaths).first, !closing.contains(where: item.unit.has),
        !item.unit.flag(.dynamicUser, false), item.unit.hasFile
      else { return }
      report.add(
        item.finding(
          writable, "nothing is read-only, so this line has no effect", at: index,
          help: "set ProtectSystem=strict, or remove the line"))
    })

  static let executableRule = UnitRule(
    executable,
    .units(having: [.execPaths]) { item, report in
      guard let index = item.unit.indices(of: .execPaths).first, !item.unit.has(.noExecPaths),
        item.unit.hasFile
      else {
        return
      }
      let managedDirectories = ["/var/lib", "/var/cache", "/var/log", "%S", "%C", "%L"]
      let opensManagedDirectory = item.unit.values(.execPaths).flatMap(UnitWords.plain).contains { path in
        managedDirectories.contains(where: String(path.drop { $0 == "-" || $0 == "+" }).isBelowPath)
      }
      guard !(item.unit.flag(.dynamicUser, false) && opensManagedDirectory) else { return }
      report.add(
        item.finding(executable, "every path is already executable", at: index, help: "add NoExecPaths=/"))
    })

  static let ownProgramRule = UnitRule(
    ownProgram,
    .units(having: [.noExecPaths, .inaccessiblePaths]) { item, report in
      guard !item.unit.has(.rootDirectory), !item.unit.has(.bindPaths), !item.unit.has(.bindReadOnlyPaths)
      else { return }
      let open = item.paths(.execPaths).map(\.path)
      let noExec = item.paths(.noExecPaths).map(\.path)
      let closed = item.paths(.inaccessiblePaths).map(\.path)
      for (setting, command) in item.confinedCommands where command.program.utf8.first == UInt8(ascii: "/") {
        let program = command.program
        let opener = open.filter(program.isBelowPath).map(\.utf8.count).max() ?? -1
        let closer = noExec.filter(program.isBelowPath).map(\.utf8.count).max() ?? -1
        guard closer > opener || closed.contains(where: program.isBelowPath) else { continue }
        report.add(
          item.finding(
            ownProgram, "\(program) is on a path that the unit blocks", at: setting,
            help: "add its directory to ExecPaths=, or remove it from InaccessiblePaths="))
      }
    })

  static let undoneRule = UnitRule(
    undone,
    .units(having: [.readWritePaths]) { item, report in
      // The other levels mount /usr itself, which then stays read-only: SE011 says so.
      guard item.unit.value(.protectSystem) == "strict" else { return }
      for (index, path, _) in item.paths(.readWritePaths) where path == "/usr" {
        report.add(
          item.finding(
            undone, "this makes \(path) writable, which ProtectSystem= protects", at: index,
            help: "list only the directories that the service writes to"))
      }
    })

  static let joinedRule = UnitRule(
    joined,
    .units(having: [.joinsNamespaceOf]) { item, report in
      let isPrivate = [SettingKey.privateNetwork, .privateTmp, .privateIPC, .privateUsers].contains(
        where: item.isOn)
      guard let index = item.unit.indices(of: .joinsNamespaceOf).first, !isPrivate, item.unit.hasFile,
        !item.unit.flag(.dynamicUser, false),
        !item.unit.hasSetting(where: { $0.name.hasSuffix("NamespacePath") })
      else { return }
      report.add(
        item.finding(
          joined, "the unit has no private namespace to share", at: index,
          help: "set PrivateTmp=, PrivateNetwork= or PrivateIPC="))
    })
}

extension String {
  /// Whether a path is another or lies below it; `/` has everything below.
  fileprivate func isBelowPath(_ folder: String) -> Bool { folder == "/" || isAtOrBelow(folder) }
}
