internal import Diagnostics
internal import FleetModel
internal import Host
internal import ProgramSources
internal import YAMLSources

/// `build` of a program or a directory.
extension ServiceSchema {
  static let build: Field = Field(
    "build",
    .object(
      ObjectSchema(
        "a build step",
        [
          Field(
            "command", .list(.scalar(Grammar.lines.asArgument), minimum: 1), required: true,
            "Command that runs on your machine, in the directory of `source`.",
            example: "[cargo, build, --release]"),
          Field(
            "output", .scalar(Grammar.innerPath), required: true,
            "File or directory that the command leaves, relative to where it runs.",
            example: "target/release/store"),
          Field(
            "inputs", .scalar(Grammar.choice(["source", "repository"])),
            "Tracked files whose change makes the command run again: those of `source`, or all.",
            default: .value("source"), example: "repository"),
          Field(
            "ssh-agent", .scalar(Grammar.boolean),
            "Whether the command may use your ssh agent, as for private dependencies.",
            default: .value("false"), example: "true"),
        ])),
    "Step that makes what nodes get in place of the source. It runs again when one of its `inputs` changes.",
    effect: .outputs([.bundle]), example: "{command: [make], output: dist}")
}

extension BuildStep {
  /// `nil` unless a program or a file has `build`.
  init?(of node: YAMLNode, source: SourceFiles) {
    guard let build = node["build"], let output = build.text("output") else { return nil }
    self.init(
      command: build.list("command") { $0 }.map(\.value), output: output.map(WorkingFolder.trimmed),
      excluded: node.list("exclude") { WorkingFolder.trimmed($0) }.map(\.value),
      usesAgent: build.sourced("ssh-agent", Grammar.truth)?.value ?? false,
      directory: source.isDirectory
        ? source.path : String(source.path.dropLast(FileTree.name(of: source.path).count + 1)),
      inputs: source.shipped.digest)
    scope = Scope(source: source.path, isRepository: build["inputs"]?.scalarText == "repository")
  }
}
