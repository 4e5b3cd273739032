internal import CommandLineKit
internal import DiagnosticRendering
internal import Diagnostics
internal import Encodings
internal import Host
internal import NetbootPublishing

/// The commands of `imagegen boot` that need no profiles.
enum BootCommand {
  nonisolated(nonsending) static func run(
    _ action: PublishOptions.Action, on nodes: [String], at location: RootLocation, _ session: Session
  ) async throws(CommandFailure) {
    let local: LocalRoot = LocalRoot(location.text, secrets: session.secrets, jobs: session.jobs)
    let tell: (RootOutcome) -> Void = { outcome in
      session.tell(outcome.summary)
      for note in outcome.notes { session.tell("note: \(note)") }
      outcome.warnings.forEach(Console.warn)
      if let command = outcome.enabling {
        session.tell("next, renew the boot server's units: `\(location.there(command))`")
      }
    }
    switch action {
    case .list:
      try list(await location.open(secrets: session.secrets, jobs: session.jobs).look(.list), session)
    case .change(.rollback) where !nodes.isEmpty:
      guard let generation = Int(nodes[0]), generation > 0 else {
        throw .usage(
          "\(shellWord(nodes[0])) is not the number of a generation",
          help: "run `\(imagegen: .bootList, "--to", shellWord(location.text))` to see them")
      }
      tell(try await location.open(secrets: session.secrets, jobs: session.jobs).rollBack(to: generation))
    case .change(let change):
      tell(try await location.open(secrets: session.secrets, jobs: session.jobs).perform(change, on: nodes))
    case .receive:
      try location.requireLocal(for: "boot receive")
      guard !HostTerminal.isTerminal(0) else {
        throw .usage(
          "boot receive talks to imagegen, and not to a terminal",
          help: "run `\(imagegen: .publish, "--all", "--to", "HOST:DIR")` on the other machine")
      }
      var receiver: RootReceiver = try RootReceiver(
        local, onlyPublishes: session.arguments.flag("only"), fleet: session.arguments.value("fleet"))
      try await receiver.run()
    case .reports(let log):
      try location.requireLocal(for: "boot reports")
      if session.arguments.flag("follow") {
        try await local.follow(reports: log, changed: tell) { Console.warn("\($0.message); trying again") }
      }
      if let outcome = try await local.take(reports: log) { return tell(outcome) }
      session.tell(
        "read \(log): no node has reported an installation; `\(imagegen: .bootList, "--to", shellWord(location.text))` shows what the machines have reported"
      )
    }
  }

  private static func list(_ view: RootView, _ session: Session) throws(CommandFailure) {
    let machines: [ListedMachine] = view.machines
    if session.format == .json {
      let generations: [JSONValue] = view.generations.map {
        .object(["name": .string($0.name), "serving": .bool($0.isServing)])
      }
      return try session.show(
        Report(), sources: SourceRegistry(),
        members: [
          .init("machines", .array(machines.map(\.json))), .init("generations", .array(generations)),
          .init("remembered", .strings(view.remembered)),
        ])
    }
    if HostTerminal.isTerminal(.standardOutput) {
      session.tell("Generations of this PXE directory; the one with a star is served:")
    }
    var text: String = ""
    for generation in view.generations {
      let names: String = generation.machines.isEmpty ? "-" : generation.machines.joined(separator: ", ")
      text += "\(generation.isServing ? "*" : " ") \(generation.name)  \(names)\n"
    }
    text += "\n" + TextTable.text([ListedMachine.columns] + machines.map(\.row))
    let remarks: [String] =
      machines.flatMap(\.remarks)
      + view.remembered.map { "\($0): is not published, and boots from its disk; `boot retire` forgets it" }
    if !remarks.isEmpty { text += "\n" + remarks.joined(separator: "\n") + "\n" }
    try Console.print(text)
    let changes = view.generations.filter(\.hasOtherFiles).map(\.name)
    if !changes.isEmpty {
      session.tell("generations that changed the boot files: " + changes.joined(separator: ", "))
    }
  }
}
