import Diagnostics
import SystemdUnits
import UnitGraphs

/// SE005, SE014, SE015, SE034: permission bits.
enum UnitFileModes {
  static let rules = [unitFileRule, openMaskRule, modeAsMaskRule, directoryRule]

  static let unitFile = Rule(
    "SE005", "unit-file-mode", .warning,
    finds: "A unit file that is world-writable or executable.",
    why: """
      Anyone who can write to it can run commands as root. An executable unit file points to an installation \
      error.
      """,
    example: "# open.service\n[Service]\nExecStart=/bin/true",
    instead: "# closed.service\n[Service]\nExecStart=/bin/true")

  static let openMask = Rule(
    "SE014", "open-umask", .warning,
    finds: "A UMask= that makes the service's files world-writable.",
    why: "Any user on the host can change every file that the service creates without an explicit mode.",
    example: "[Service]\nUMask=0000\nExecStart=/bin/serverd",
    instead: "[Service]\nUMask=0027\nExecStart=/bin/serverd")

  static let modeAsMask = Rule(
    "SE015", "mode-as-umask", .warning,
    finds: "A UMask= that removes the owner's permissions, usually because it contains a file mode.",
    why: "A mask lists the bits to remove. With UMask=0755 the service cannot read its own files.",
    example: "[Service]\nUMask=0750\nExecStart=/bin/serverd",
    instead: "[Service]\nUMask=0027\nExecStart=/bin/serverd")

  static let directory = Rule(
    "SE034", "directory-mode", .warning,
    finds: "A mode that makes a service's directory world-writable, or inaccessible to its owner.",
    why: "Other users can place files there, or the service cannot access its own.",
    example: "[Service]\nStateDirectory=app\nStateDirectoryMode=0777\nExecStart=/bin/serverd",
    instead: "[Service]\nStateDirectory=app\nStateDirectoryMode=0750\nExecStart=/bin/serverd")

  static let unitFileRule = UnitRule(
    unitFile,
    .file { item, report in
      guard let file = item.context.settings.files.unitFiles[item.source.source] else { return }
      let isOpen = file.mode & 0o002 != 0
      guard isOpen || file.mode & 0o111 != 0 else { return }
      report.add(
        item.finding(
          unitFile, isOpen ? "the file is world-writable" : "the file is executable", at: 0..<0,
          help: "set its mode to 0644"))
    })

  static let openMaskRule = UnitRule(
    openMask,
    .settings(of: [.uMask]) { item, report in
      guard let mask = ValueReading.mode(item.setting.value), mask & 0o002 == 0 else { return }
      report.add(
        item.atValue(
          openMask, "files that the service creates are world-writable", help: "write 0022, 0027 or 0077"))
    })

  static let modeAsMaskRule = UnitRule(
    modeAsMask,
    .settings(of: [.uMask]) { item, report in
      guard let mask = ValueReading.mode(item.setting.value), mask & 0o600 != 0 else { return }
      // In the sandbox of a service that creates no files, this is meant.
      if mask & 0o777 == 0o777, item.unit.has(.protectSystem) { return }
      let meant = String(~mask & 0o777, radix: 8)
      report.add(
        item.atValue(
          modeAsMask, "the mask removes the owner's permissions",
          help: """
            write \(String(repeating: "0", count: max(0, 4 - meant.utf8.count)))\(meant) \
            if you mean the file mode \(item.setting.value)
            """
        ))
    })

  static let directoryRule = UnitRule(
    directory,
    .settings(of: [
      .stateDirectoryMode, .cacheDirectoryMode, .logsDirectoryMode, .runtimeDirectoryMode,
      .configurationDirectoryMode,
    ]) { item, report in
      guard let mode = ValueReading.mode(item.setting.value) else { return }
      if mode & 0o1002 == 0o002 {
        report.add(
          item.atValue(directory, "the directory is world-writable", help: "write 0755, 0750 or 0700"))
      } else if mode & 0o100 == 0 {
        report.add(
          item.atValue(directory, "the owner cannot enter the directory", help: "add the owner's x bit: 0700")
        )
      }
    })
}
