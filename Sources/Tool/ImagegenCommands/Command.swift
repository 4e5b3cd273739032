internal import CommandLineKit
internal import Diagnostics

/// A row of the table of commands: how it is typed, what it works on, and what runs it.
struct Command: Sendable {
  /// What a command works on, which decides what it does in a lab.
  enum Reach {
    /// Profiles and units, which are the same in a lab.
    case profiles
    /// Nodes, secrets or results, of which a lab has its own.
    case fleet
    /// A lab itself.
    case lab
    /// What a lab has no copy of, such as a boot server.
    case outside
    /// The BMCs of the real machines.
    case hardware
  }

  typealias Work<Status> = nonisolated(nonsending) @Sendable (Session) async throws -> Status

  fileprivate(set) var spec: CommandSpec
  let reach: Reach
  /// The words of `--format` that it takes besides text and json.
  let formats: [String]
  /// Those of its subcommands that it does not run itself.
  let subcommands: [Command]
  /// Returns the exit status.
  let run: Work<Int32>

  /// For a command that passes on the status of another program.
  ///
  /// - Parameter common: The common options that it reads.
  init(
    _ spec: CommandSpec, _ reach: Reach, reads common: CommonOptions, formats: [String] = [],
    subcommands: [Command] = [],
    passing run: @escaping Work<Int32>
  ) {
    (self.spec, self.reach, self.formats, self.subcommands, self.run) = (
      spec, reach, formats, subcommands, run
    )
    self.spec.common = common.specs(formats: formats)
    for index in spec.subcommands.indices { self.spec.subcommands[index].common = self.spec.common }
    self.spec.subcommands += subcommands.map(\.spec)
  }

  init(
    _ spec: CommandSpec, _ reach: Reach, reads common: CommonOptions, formats: [String] = [],
    subcommands: [Command] = [],
    _ work: @escaping @Sendable (Session) throws(CommandFailure) -> ExitStatus
  ) {
    let run: Work<Int32> = { session async throws in try work(session).rawValue }
    self.init(spec, reach, reads: common, formats: formats, subcommands: subcommands, passing: run)
  }

  /// For a command that waits. Swift 6.3 crashes where one initializer takes both kinds of function.
  init(
    _ spec: CommandSpec, _ reach: Reach, reads common: CommonOptions, formats: [String] = [],
    waiting work: @escaping Work<ExitStatus>
  ) {
    let run: Work<Int32> = { session in try await work(session).rawValue }
    self.init(spec, reach, reads: common, formats: formats, passing: run)
  }

  /// Creates the row of a command that changes machines. Such a command reads all common options.
  ///
  /// - Parameter parse: Validates the command line, and returns the command with its typed options.
  init(
    _ spec: CommandSpec, _ reach: Reach, formats: [String] = [],
    parsing parse: @escaping @Sendable (Session) throws -> any MachineCommand
  ) {
    let run: Work<Int32> = { session in try await parse(session).run(in: session).rawValue }
    self.init(spec, reach, reads: .all, formats: formats, passing: run)
  }

  /// The row that runs a verb, given with or without its subcommand.
  static func named(_ verb: some StringProtocol) -> Command? {
    let words = verb.split(separator: " ")
    guard let command = all.first(where: { words.first?.elementsEqual($0.spec.name) == true }) else {
      return nil
    }
    return command.subcommands.first { words.dropFirst().first?.elementsEqual($0.spec.name) == true }
      ?? command
  }
}

extension [Command] {
  /// The same under a heading of the help.
  func headed(_ heading: String) -> [Command] {
    map { command in
      var command = command
      command.spec.heading = heading
      return command
    }
  }
}
