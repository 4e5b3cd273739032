/// The keys of `build` in a program or a file.
enum BuildKeys {
  static let schema: ObjectSchema = .init("a build step", keys: [command, output, inputs, sshAgent])

  static let command: ListKey<String> = .init(
    "command", of: Grammar.lines.asArgument, minimum: 1, isRequired: true,
    summary: "Command that runs on your machine, in the directory of `source`.",
    example: "[cargo, build, --release]")

  static let output: Key<String> = .init(
    "output", type: Grammar.innerPath, isRequired: true,
    summary: "File or directory that the command leaves, relative to where it runs.",
    example: "target/release/store")

  static let inputs: DefaultedKey<Inputs> = .init(
    "inputs", type: Grammar.cases(),
    summary: "Tracked files whose change makes the command run again: all, or only those of `source`.",
    default: "repository", example: "source")

  static let sshAgent: DefaultedKey<Bool> = .init(
    "ssh-agent", type: Grammar.boolean,
    summary: "Whether the command may use your ssh agent, as for private dependencies.", default: "false",
    example: "true")

  /// The tracked files whose change makes a build step run again.
  enum Inputs: String, CaseIterable {
    case source, repository
  }
}
