import Diagnostics
import SystemdUnits
import UnitGraphs

/// EX048, EX049
enum RootDirectories {
  static let rules = [twiceRule, bareRule]

  static let twice = Rule(
    "EX048", "path-through-root-directory", .warning,
    finds: "RootDirectory= with a program or working directory whose path repeats the new root.",
    why: "Paths are relative to the new root: /srv/jail/bin/x is looked up as /srv/jail/srv/jail/bin/x.",
    example: "[Service]\nRootDirectory=/srv/jail\nMountAPIVFS=yes\nExecStart=/srv/jail/bin/serverd",
    instead: "[Service]\nRootDirectory=/srv/jail\nMountAPIVFS=yes\nExecStart=/bin/serverd")

  static let bare = Rule(
    "EX049", "root-without-api-file-systems", .note,
    finds: "RootDirectory= without MountAPIVFS= or bind mounts.",
    why: """
      Older versions of systemd provide no /proc, /sys, /dev or journal socket there by default, and many \
      programs fail in confusing ways without them.
      """,
    example: "[Service]\nRootDirectory=/srv/jail\nExecStart=/bin/serverd",
    instead: "[Service]\nRootDirectory=/srv/jail\nMountAPIVFS=yes\nExecStart=/bin/serverd",
    ignoreWhen: "The program needs none of them, or all nodes run a version that mounts them by default.")

  static let twiceRule = UnitRule(
    twice,
    .units(having: [.rootDirectory]) { item, report in
      guard let root = item.unit.value(.rootDirectory), root.utf8.count > 1,
        root.utf8.first == UInt8(ascii: "/")
      else {
        return
      }
      let folder = root.hasSuffix("/") ? String(root.dropLast()) : root
      for (setting, command) in item.confinedCommands where command.program.isAtOrBelow(folder) {
        report.add(
          item.finding(
            twice, "systemd looks for '\(command.program)' inside \(folder)", at: setting,
            help: "write \(command.program.dropFirst(folder.utf8.count))"))
      }
      if let index = item.unit.index(of: .workingDirectory),
        item.unit.settings[index].value.isAtOrBelow(folder)
      {
        report.add(
          item.finding(
            twice, "systemd looks for '\(item.unit.settings[index].value)' inside \(folder)", at: index,
            help: "write the path relative to the new root"))
      }
    })

  static let bareRule = UnitRule(
    bare, traits: [.misses(.mountAPIVFS)],
    .units(having: [.rootDirectory]) { item, report in
      guard let index = item.unit.index(of: .rootDirectory), item.unit.settings[index].value != "/",
        !item.unit.has(.mountAPIVFS), !item.unit.has(.bindPaths), !item.unit.has(.bindReadOnlyPaths),
        item.unit.name.type == .service
      else { return }
      report.add(
        item.finding(
          bare, "older versions of systemd mount no /proc, /sys or /dev in the new root", at: index,
          help: "set MountAPIVFS=yes",
          fix: item.insertion("MountAPIVFS=yes", after: index)))
    })
}
