import Diagnostics
import SystemdUnits
import UnitGraphs

/// SE004, SE006, SE010: what `lint --root` knows of modes and paths.
enum FilePermissions {
  static let rules = [secretFileRule, exposedProgramRule, noPathRule]

  static let secretFile = Rule(
    "SE004", "readable-secrets", .warning,
    finds: "A world-readable environment file that contains a password, token or key.",
    why: "systemd reads the file as root, so no other user needs access.",
    example: "[Service]\nEnvironmentFile=/etc/app/secret.env\nExecStart=/bin/true",
    instead: "[Service]\nEnvironmentFile=/etc/app/known.env\nExecStart=/bin/true")

  static let exposedProgram = Rule(
    "SE006", "program-others-may-change", .warning,
    finds: """
      A program that any user can modify or replace, or a program in /tmp or a home directory that runs as \
      root.
      """,
    why: """
      A user who changes the program runs code with the service's privileges, often as root, at the next \
      start.
      """,
    example: "[Service]\nExecStart=/opt/known/open-to-all",
    instead: "[Service]\nExecStart=/opt/known/server")

  static let noPath = Rule(
    "SE010", "sandbox-path-missing", .error,
    finds: """
      A path in ReadWritePaths=, BindPaths= or a similar directive, or a working directory, that nothing \
      creates.
      """,
    why: """
      systemd cannot set up the sandbox: the service fails with 226/NAMESPACE, or with 200/CHDIR for a \
      working directory.
      """,
    example: "[Service]\nReadWritePaths=/opt/known/missing\nExecStart=/bin/true",
    instead: "[Service]\nReadWritePaths=-/opt/known/missing\nExecStart=/bin/true",
    ignoreWhen: "Another unit or command creates the path before the service starts.")

  static let secretFileRule = UnitRule(
    secretFile,
    .settings(of: [.environmentFile]) { item, report in
      guard let text = EnvironmentText(item), let file = item.context.settings.files.file(text.path),
        file.mode & 0o004 != 0,
        let line = text.lines.first(where: {
          Secrets.isNamed(by: $0.name) && !$0.value.isEmpty && !$0.value.hasPrefix("/")
        })
      else { return }
      report.add(
        item.atValue(
          secretFile, "\(text.path) is world-readable and contains \(line.name)",
          help: "set its mode to 0600 and its owner to root"))
    })

  static let exposedProgramRule = UnitRule(
    exposedProgram,
    .command { item, report in
      let program = item.command.program
      guard program.utf8.first == UInt8(ascii: "/") else { return }
      if let (path, file) = item.programFile, file.kind == .file {
        if file.mode & 0o002 != 0 {
          report.add(
            item.atProgram(
              exposedProgram, "\(path) is world-writable", help: "set its mode to 0755 and its owner to root")
          )
          return
        }
        if let folder = file.exposedFolder {
          report.add(
            item.atProgram(
              exposedProgram, "any user can replace \(path): the directory \(folder) is world-writable",
              help: "set the mode of \(folder) to 0755"))
          return
        }
      }
      let isRoot = item.keepsRoot || item.owner.account == .root
      guard isRoot, !item.unit.has(.rootDirectory), !item.unit.has(.rootImage), !item.unit.name.isTemplate
      else { return }
      let hasOwnTmp = item.owner.isOn(.privateTmp) && !item.isPrivileged
      let isShared = (["/dev/shm"] + (hasOwnTmp ? [] : ["/tmp", "/var/tmp"])).contains(
        where: program.isAtOrBelow)
      guard isShared || program.isAtOrBelow("/home") else { return }
      // A user's unit may well run a program in that user's home directory.
      let isOfSystem = item.owner.isOfSystemManager
      guard isShared || isOfSystem else { return }
      report.add(
        item.atProgram(
          exposedProgram,
          isOfSystem
            ? "a program in a \(isShared ? "world-writable" : "home") directory runs as root"
            : "other users can replace a program in a world-writable directory",
          help: item.owner.runner.advice("install it in /usr/local or /opt", orInSystem: "set User=")))
    })

  static let noPathRule = UnitRule(
    noPath,
    .units(having: [
      .readWritePaths, .readOnlyPaths, .inaccessiblePaths, .execPaths, .noExecPaths, .bindPaths,
      .bindReadOnlyPaths,
      .workingDirectory,
    ]) { item, report in
      let files = item.context.settings.files
      guard !files.paths.isEmpty, !item.unit.has(.rootDirectory), !item.unit.has(.rootImage) else { return }
      func check(_ index: Int, _ path: String) {
        guard files.isMissing(path), !item.isCreated(path) else { return }
        report.add(
          item.finding(
            noPath, "nothing creates \(path)", at: index,
            help: "write -\(path) if it is optional, or create it with StateDirectory= or tmpfiles.d"))
      }
      let lists: [SettingKey] = [
        .readWritePaths, .readOnlyPaths, .inaccessiblePaths, .execPaths, .noExecPaths,
      ]
      for key in lists {
        for (index, path, isOptional) in item.paths(key) where !isOptional { check(index, path) }
      }
      for key in [SettingKey.bindPaths, .bindReadOnlyPaths] {
        for (index, path, isOptional) in item.paths(key) where !isOptional {
          check(index, String(path.prefix { $0 != ":" }))
        }
      }
      if let index = item.unit.index(of: .workingDirectory) { check(index, item.unit.settings[index].value) }
    })
}

extension UnitCase {
  /// Whether the directories of a unit, a mount or an image make a path.
  func isCreated(_ path: String) -> Bool {
    if context.madeFolders.contains(path) { return true }
    return mayAppear(path)
  }
}
