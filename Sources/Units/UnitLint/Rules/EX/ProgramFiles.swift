import Diagnostics
import SystemdUnits
import UnitGraphs

/// EX001, EX002, EX003, EX063: what `lint --root` knows of programs.
enum ProgramFiles {
  static let rules = [missingRule, notExecutableRule, interpreterRule]

  static let missing = Rule(
    "EX001", "program-missing", .error,
    finds: "A command whose program is missing from the root file system.",
    why: "The service fails with 203/EXEC.",
    example: "[Service]\nExecStart=/opt/known/missing",
    instead: "[Service]\nExecStart=/opt/known/server",
    ignoreWhen: "Another unit or command installs the program before the service starts.")
  static let conditional = Rule(
    "EX063", "program-missing-behind-condition", .warning,
    finds: "A missing program in a unit with a condition that does not test for it.",
    why: "The service fails with 203/EXEC whenever the condition holds.",
    example: "[Unit]\nConditionVirtualization=kvm\n[Service]\nExecStart=/opt/known/missing",
    instead: "[Unit]\nConditionFileIsExecutable=/opt/known/missing\n[Service]\nExecStart=/opt/known/missing",
    ignoreWhen: "The condition holds only where the program is installed.")

  static let notExecutable = Rule(
    "EX002", "program-not-executable", .error,
    finds: "A command whose program is not executable, or is a directory.",
    why: "The service fails with 203/EXEC.",
    example: "[Service]\nExecStart=/opt/known/plain.txt",
    instead: "[Service]\nExecStart=/opt/known/server")

  static let interpreter = Rule(
    "EX003", "interpreter-missing", .error,
    finds: "A script whose interpreter is missing from the root file system.",
    why: "The service fails with 203/EXEC although the script exists.",
    example: "[Service]\nExecStart=/opt/known/lonely.sh",
    instead: "[Service]\nExecStart=/opt/known/script.sh")

  static let missingRule = UnitRule(
    missing, splits: [conditional],
    .command { item, report in
      guard !item.command.ignoresFailure else { return }
      let files = item.setting.context.settings.files
      let places = files.candidates(item.command.program, of: item.unit)
      guard let first = places.first, places.allSatisfy(files.isMissing), !item.mayAppear(first) else {
        return
      }
      report.add(
        item.atProgram(
          item.unit.hasSetting { $0.kind == .condition } ? conditional : missing,
          places.count > 1
            ? "program \(item.command.program) does not exist in the root file system"
            : "\(first) does not exist in the root file system",
          help: "install it, or put - before the command if it is optional"))
    })

  static let notExecutableRule = UnitRule(
    notExecutable,
    .command { item, report in
      guard let (path, file) = item.programFile, file.kind != .other,
        file.kind == .directory || file.mode & 0o111 == 0
      else { return }
      report.add(
        item.atProgram(
          notExecutable, file.kind == .directory ? "\(path) is a directory" : "\(path) is not executable",
          help: file.kind == .directory ? "write the path of a program in it" : "set its mode to 0755"
        ))
    })

  static let interpreterRule = UnitRule(
    interpreter,
    .command { item, report in
      guard let (path, file) = item.programFile, let interpreter = file.interpreter,
        !item.command.ignoresFailure, item.setting.context.settings.files.isMissing(interpreter),
        !item.unit.has(.rootDirectory)
      else { return }
      report.add(
        item.atProgram(
          Self.interpreter, "\(path) needs \(interpreter), which does not exist in the root file system",
          help: "install it, or change the first line of the script"))
    })
}

extension CommandCase {
  /// The program's file, when somebody looked and found it.
  var programFile: (path: String, file: KnownFile)? {
    let files = setting.context.settings.files
    guard !files.paths.isEmpty else { return nil }
    for path in files.candidates(command.program, of: unit) {
      if let file = files.file(path) { return (path, file) }
    }
    return nil
  }

  /// Whether something at run time may put a file at a path that no tree at rest has: a mount, an image,
  /// or a condition that keeps the unit from starting without it.
  func mayAppear(_ path: String) -> Bool { owner.mayAppear(path) }
}

extension UnitCase {
  /// Whether something at run time may put a file at a path that no tree at rest has.
  func mayAppear(_ path: String) -> Bool {
    for (index, setting) in unit.settings.enumerated() where unit.isInEffect(index) {
      switch setting.key {
      case .bindPaths, .bindReadOnlyPaths, .rootImage: return true
      default: break
      }
      if setting.name == "MountImages" || setting.name == "ExtensionImages"
        || setting.name == "ExtensionDirectories"
      {
        return true
      }
      guard setting.kind == .condition else { continue }
      let value = setting.value.drop { $0 == "|" || $0 == "!" }
      if value == path || path.isAtOrBelow(String(value)) { return true }
    }
    return isBelowMount(path)
  }

  /// Whether a mount of the set lies on a path.
  private func isBelowMount(_ path: String) -> Bool {
    guard context.hasMounts else { return false }
    var folder = ""
    for part in path.split(separator: "/").prefix(64) {
      folder += "/" + part
      for type in [UnitType.mount, .automount] {
        guard let name = UnitName(path: folder, type: type) else { continue }
        if context.set.index(of: name.description) != nil { return true }
      }
    }
    return false
  }
}
