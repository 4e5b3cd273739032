import Diagnostics
import SystemdUnits
import UnitGraphs

/// EX016, EX035, EX036, EX037, EX058: where services keep what they run with.
enum PlacesOfFiles {
  static let rules = [varRunRule, unusedRule, exposedRule, noFolderRule, otherRule]

  static let varRun = Rule(
    "EX016", "path-below-var-run", .note,
    finds: "A path in /var/run, the old name of /run.",
    why: """
      /var/run is a link that may not exist early in the boot. systemd rewrites some of these paths and \
      warns about others.
      """,
    example: "[Service]\nType=forking\nPIDFile=/var/run/app.pid\nExecStart=/bin/appd",
    instead: "[Service]\nType=forking\nPIDFile=/run/app.pid\nExecStart=/bin/appd")

  static let unused = Rule(
    "EX035", "pid-file-without-forking", .note,
    finds: "PIDFile= in a service that is not Type=forking.",
    why: "systemd tracks the main process itself, and only uses PIDFile= to delete the file after a stop.",
    example: "[Service]\nType=simple\nPIDFile=/run/app.pid\nExecStart=/bin/appd",
    instead: "[Service]\nType=simple\nExecStart=/bin/appd",
    ignoreWhen: "You want systemd to delete a file that the program leaves behind.")

  static let exposed = Rule(
    "EX036", "pid-file-in-shared-folder", .warning,
    finds: "PIDFile= in /tmp, /var/tmp or /home.",
    why: "Other users can write the file. systemd then refuses it, or signals a process that they choose.",
    example: "[Service]\nType=forking\nPIDFile=/tmp/app.pid\nExecStart=/bin/appd",
    instead: "[Service]\nType=forking\nPIDFile=/run/app/app.pid\nRuntimeDirectory=app\nExecStart=/bin/appd")

  static let noFolder = Rule(
    "EX037", "pid-file-without-folder", .note,
    finds: "PIDFile= in a subdirectory of /run that the unit does not create, for a service with User=.",
    why: "/run is empty after every boot and belongs to root, so the program cannot write the file.",
    example: "[Service]\nType=forking\nUser=app\nPIDFile=/run/app/app.pid\nExecStart=/bin/appd",
    instead:
      "[Service]\nType=forking\nUser=app\nRuntimeDirectory=app\nPIDFile=/run/app/app.pid\nExecStart=/bin/appd",
    ignoreWhen: "tmpfiles.d creates the directory.")

  static let other = Rule(
    "EX058", "pid-file-elsewhere", .warning,
    finds: "A forking service whose program is told to write another file than PIDFile= names.",
    why: "systemd waits for a file that never appears, and stops the service when the start times out.",
    example: "[Service]\nType=forking\nPIDFile=/run/app.pid\nExecStart=/bin/appd --pidfile /run/appd.pid",
    instead: "[Service]\nType=forking\nPIDFile=/run/appd.pid\nExecStart=/bin/appd --pidfile /run/appd.pid")

  static let otherRule = UnitRule(
    other,
    .command { item, report in
      guard item.isMain, let expected = item.unit.value(.pidFile), item.unit.value(.type) == "forking" else {
        return
      }
      guard let (option, written) = item.arguments.option(named: "-pid", "--pid", "--pid-file", "--pidfile"),
        [expected, written].allSatisfy({ $0.hasPrefix("/") && !$0.contains { "%${<@".contains($0) } })
      else { return }
      // One may be the other as seen from a chroot, or through /var/run.
      let ends = zip(expected.split(separator: "/").reversed(), written.split(separator: "/").reversed())
      guard ends.contains(where: !=), written.hasSuffix(".pid"),
        !item.setting.setting.value.contains(expected)
      else { return }
      report.add(
        item.at(
          option, other, "the program writes \(written), but systemd waits for \(expected)",
          help: "use the same path in PIDFile="))
    })

  static let varRunRule = UnitRule(
    varRun,
    .setting { item, report in
      guard let kind = item.setting.kind, kind != .string, kind != .url, kind != .condition,
        item.setting.value.contains("/var/run/")
      else { return }
      let bytes = Array(item.setting.value.utf8)
      let old = Array("/var/run/".utf8)
      let starts = bytes.ranges(of: old).map(\.lowerBound).filter { start in
        guard start > 0 else { return true }
        switch bytes[start - 1] {
        case 0x20, 0x09, 0x22, 0x27, 0x2d, 0x2b, 0x3a, 0x3d, 0x21, 0x40: return true
        default: return false
        }
      }
      guard let first = starts.first else { return }
      let edits = starts.compactMap { start in
        item.fragment.span(item.setting, start..<start + 4).map { Fix.Edit($0, "") }
      }
      report.add(
        item.atValue(
          varRun, "/var/run is the old name of /run", first..<first + 8, help: "write /run",
          fix: item.fragment.source == nil ? nil : Fix(.unsafe, edits)))
    })

  static let unusedRule = UnitRule(
    unused,
    .units(having: [.pidFile]) { item, report in
      guard let index = item.unit.index(of: .pidFile), item.unit.name.type == .service,
        item.unit.value(.type) != "forking", item.unit.hasFile
      else { return }
      report.add(
        item.finding(
          unused, "with Type=\(item.unit.value(.type) ?? "simple"), systemd already tracks the main process",
          at: index,
          help: "remove the line"))
    })

  static let exposedRule = UnitRule(
    exposed,
    .settings(of: [.pidFile]) { item, report in
      if let user = item.unit.value(.user), item.setting.value.isAtOrBelow("/home/" + user) { return }
      let folders = ["/home", "/dev/shm"] + (item.owner.isOn(.privateTmp) ? [] : ["/tmp", "/var/tmp"])
      guard folders.contains(where: item.setting.value.isAtOrBelow) else { return }
      report.add(
        item.atValue(
          exposed, "other users can write there",
          help: "use RuntimeDirectory= and a file in /run"))
    })

  static let noFolderRule = UnitRule(
    noFolder, traits: [.misses(.runtimeDirectory)],
    .units(having: [.pidFile]) { item, report in
      guard let index = item.unit.index(of: .pidFile), case .named = item.account else { return }
      let parts = item.unit.settings[index].value.split(separator: "/")
      let run = parts.first == "var" ? parts.dropFirst() : parts[...]
      guard run.first == "run", run.count > 2, let folder = run.dropFirst().first, !folder.contains("%"),
        !item.context.settings.files.created.contains("/run/\(folder)"),
        !ServiceDirectories.paths(of: item.unit).contains(where: {
          $0.isAtOrBelow("/run/\(folder)") || $0.contains("%")
        })
      else { return }
      report.add(
        item.finding(
          noFolder,
          "\(item.unit.value(.user) ?? "the user") cannot create /run/\(folder), and nothing else does",
          at: index,
          help: "set RuntimeDirectory=\(folder)"))
    })
}
