internal import Diagnostics
internal import FleetModel
internal import NodeUnits
internal import SystemdUnits

/// Commands and tasks that name a program where only other distributions have it.
struct ProgramPathCheck {
  private let node: Node
  /// What the generated system has. A program without a package has a finding of its own, NX006.
  private var provided: Set<String> = []
  private var report = Report()

  static func report(on node: Node, units: [UnitFile]) -> Report {
    var check = ProgramPathCheck(node)
    for section in units.lazy.flatMap(\.sections) {
      for index in section.directives.indices where isCommand(section.directives[index].key) {
        let directive = section.directives[index]
        for command in ExecCommand.parse(directive.value).commands {
          check.examine(command.program, at: directive.origin.span)
        }
      }
    }
    for service in node.services {
      for case .command(let words)? in [service.health.live?.kind, service.health.ready?.kind] {
        if let program = words.first { check.examine(program.value, at: program.span) }
      }
      for task in service.tasks { check.examine(task, of: service) }
    }
    return check.report
  }

  private init(_ node: Node) {
    self.node = node
    for service in node.services {
      let programs = service.programs.flatMap { $0.nix == nil ? $0.paths : $0.linksOnNixOS.map(\.path) }
      provided.formUnion((service.files.map(\.path.value) + programs).map(\.description))
    }
  }

  private mutating func examine(_ path: String, at span: Span?) {
    guard Program.isAbsentOnNixOS(path), !provided.contains(path) else { return }
    let name = path.split(separator: "/").last ?? ""
    report.add(
      Diagnostic(
        .programOutsideStore, "NixOS has no \(path)", at: span ?? node.name.span,
        help: "write \(Program.profilePath(String(name))), and add its package to `packages`",
        node: node.name.value.description))
  }

  private static let separators: [UInt8] = Array(" \t\"'`;&|<>()".utf8)

  /// Only paths that the script spells out.
  private mutating func examine(_ task: ServiceTask, of service: Service) {
    // By bytes: this runs for every task of every node.
    let lines = Array(task.script.utf8).split(separator: 10).filter {
      $0.first { $0 != 32 && $0 != 9 } != 35 && $0.contains(47)
    }
    let parts: [ArraySlice<UInt8>] = lines.flatMap { $0.split(whereSeparator: Self.separators.contains) }
    let words: [String] = parts.filter {
      $0.first == 47 || $0.first == 46
    }
    .map { String(decoding: $0, as: UTF8.self) }
    let directory = service.workingDirectory?.value.description ?? ""
    let paths = Set(words.map { $0.hasPrefix("./") ? directory + $0.dropFirst() : $0 })
    for path in paths.subtracting(provided).sorted() {
      guard let target = TargetPath(path) else { continue }
      guard let program = service.programs.first(where: { $0.paths.contains(target) }) else {
        if ["bin", "sbin"].contains(target.parent?.lastComponent) { examine(path, at: task.span) }
        continue
      }
      guard !program.isPartOfNixOS else { continue }
      report.add(
        Diagnostic(
          .taskWithoutProgram, "task \(task.name) uses \(path), which NixOS does not have",
          at: task.span ?? service.name.span,
          help: target == program.path.value
            ? "give the task a variable with the value {program: \(program.name.value)}, and run that"
            : "package the payload with `nix: \"self#NAME\"`, and keep its `path` in /opt",
          node: node.name.value.description))
    }
  }

  private static func isCommand(_ key: String) -> Bool {
    key.hasPrefix("Exec") && key != "ExecPaths" && key != "ExecSearchPath"
  }
}

extension Rule {
  static let taskWithoutProgram = Rule(
    "NX050", "task-without-program", .warning,
    finds: "A task that names a file of its service's program at a path where NixOS gets no link to it.",
    why: "The task fails, and a before-update task then stops every rollout.",
    example: "tasks: {backup: {script: /usr/bin/store backup}}",
    instead: "tasks: {backup: {script: '\"$STORE\" backup', environment: {STORE: {program: server}}}}",
    ignoreWhen: "The script uses the path only on other systems.")
}
