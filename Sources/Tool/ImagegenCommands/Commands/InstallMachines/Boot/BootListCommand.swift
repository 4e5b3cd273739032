internal import CommandLineKit
internal import DiagnosticRendering
internal import Diagnostics
internal import Encodings
internal import Host
internal import NetbootPublishing

/// `imagegen boot list` prints the generations of a PXE directory and the state of its machines.
struct BootListCommand: Command {
  static let spec: CommandSpec = .init(
    "list", summary: "list generations, and machines with their state and last report", usage: "--to DIR",
    options: [.pxeDirectory],
    examples: [.init("imagegen boot list --to /srv/pxe", "show the state of each machine")])

  static let scope: CommandScope = .outside
  static let commonOptions: CommonOptions = BootCommand.commonOptions

  private let location: RootLocation

  init(_ arguments: ParsedArguments, in session: Session) throws {
    location = try RootLocation(warningAbout: arguments.requirePXEDirectory())
  }

  nonisolated(nonsending) func run(in session: Session) async throws -> ExitStatus {
    let view = try await location.open(secrets: session.secrets, jobs: session.jobs).look(.list)
    try printListing(of: view, in: session)
    return .done
  }

  /// Prints the generations and machines of a PXE directory, as text or JSON.
  private func printListing(of view: RootView, in session: Session) throws {
    let machines = view.machines
    if session.format == .json {
      let generations: [JSONValue] = view.generations.map {
        .object(["name": .string($0.name), "serving": .bool($0.isServing)])
      }
      return try session.show(
        Report(), sources: SourceRegistry(),
        members: [
          .init("machines", .array(machines.map(\.json))), .init("generations", .array(generations)),
          .init("remembered", .strings(view.remembered)),
          .init("uncheckedDisks", .strings(view.uncheckedDisks)),
        ])
    }
    if HostTerminal.isTerminal(.standardOutput) {
      session.tell("Generations of this PXE directory; the one with a star is served:")
    }
    var text = ""
    for generation in view.generations {
      let names = generation.machines.isEmpty ? "-" : generation.machines.joined(separator: ", ")
      text += "\(generation.isServing ? "*" : " ") \(generation.name)  \(names)\n"
    }
    text += "\n" + TextTable.text([ListedMachine.columns] + machines.map(\.row))
    let remarks: [String] =
      machines.flatMap(\.remarks) + view.uncheckedDisks
      + view.remembered.map { "\($0): is not published, and boots from its disk; `boot retire` forgets it" }
    if !remarks.isEmpty { text += "\n" + remarks.joined(separator: "\n") + "\n" }
    try Console.print(text)
    let changes = view.generations.filter(\.hasOtherFiles).map(\.name)
    if !changes.isEmpty {
      session.tell("generations that changed the boot files: " + changes.joined(separator: ", "))
    }
  }
}
