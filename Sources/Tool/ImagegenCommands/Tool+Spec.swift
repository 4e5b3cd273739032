internal import CommandLineKit
internal import Diagnostics
internal import Host

extension Tool {
  /// The specification from which parsing, help, completions and the manual page are made.
  static let spec: ToolSpec = {
    var commands: [CommandSpec] = []
    var formats: [String] = []
    for section in AllCommands.sections {
      for command in section.commands {
        var spec = command.makeCompleteSpec()
        spec.heading = section.heading
        commands.append(spec)
        for format in command.formats where !formats.contains(format) { formats.append(format) }
      }
    }
    var tool = ToolSpec(
      name: "imagegen", version: ToolVersion.number,
      summary: "turns a short YAML profile into everything a Linux server needs to boot and run",
      commands: commands, common: CommonOptions.all.makeSpecs(formats: formats),
      exitStatus: [
        .init(0, "success; no findings at error level"),
        .init(1, "invalid input, or findings at error level"),
        .init(2, "invalid command line"),
        .init(3, "environment error: I/O failure, missing program, no space left"),
      ])
    tool.introduction = """
      It builds nodes, publishes them for PXE boot, installs Debian or NixOS (with nixos-anywhere), \
      deploys updates and lints systemd units.
      """
    tool.mainCommands = [
      "init", "check", "build", "publish", "install", "deploy", "status", "secrets", "lint", "explain",
    ]
    tool.suggestedCommands = [
      "validate": "check", "plan": "deploy --dry-run", "apply": "deploy", "version": "--version",
    ]
    tool.showsEverything = HostEnvironment.value("IMAGEGEN_HELP") == "all"
    if !tool.showsEverything { tool.summarisedCommon = CommonOptions.all.makeSpecs(formats: []) }
    return tool
  }()
}
