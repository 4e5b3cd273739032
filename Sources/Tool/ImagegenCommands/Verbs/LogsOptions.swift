internal import CommandLineKit
internal import Diagnostics
internal import FleetModel
internal import Pipeline
internal import Profiles
internal import RemoteCommands

/// The arguments of `logs`.
struct LogsOptions {
  private(set) var choice = FleetJournal.Options()
  let selection: FleetSelection
  /// What to type for the same again.
  let words: [String]

  init(_ session: Session) throws(CommandFailure) {
    let arguments = session.arguments
    choice.follows = arguments.flag("follow")
    choice.showsSecrets = arguments.flag("show-secrets")
    choice.since = try arguments.value("since").map(Self.time)
    choice.lineLimit = try Self.lines(arguments.value("lines") ?? (choice.since == nil ? "100" : "all"))
    (choice.serviceOrUnit, selection) = try Self.operands(session)
    words =
      arguments.operands + arguments.words(of: "fleet", "since", "lines")
      + ["all", "follow", "show-secrets"].filter(arguments.flag).map { "--" + $0 }
  }

  private static func lines(_ word: String) throws(CommandFailure) -> Int? {
    if word == "all" { return nil }
    guard let number = Int32(word), number >= 0 else {
      throw .usage("--lines needs a number or `all`, not `\(word)`")
    }
    return Int(number)
  }

  /// As journalctl reads it; before systemd 255, that is not the form in which `logs` prints times.
  private static func time(_ word: String) throws(CommandFailure) -> String {
    if let span = TimeSpan(word) { return "-\(span.milliseconds)ms" }
    guard word.contains(where: { !$0.isNumber }) else {
      throw .usage(
        "--since needs a time, not `\(word)`", help: "use, for example: 10min, or '2026-01-31 12:00'")
    }
    let parts = word.split(separator: "T")
    guard parts.count == 2, parts[0].count == 10, parts[1].first?.isNumber == true else { return word }
    return "\(parts[0]) \(parts[1].hasSuffix("Z") ? parts[1].dropLast() : parts[1])"
  }

  /// The first operand is a service wherever one has that name: a fleet is often called after its service.
  private static func operands(_ session: Session) throws(CommandFailure) -> (String?, FleetSelection) {
    let (arguments, profiles) = (session.arguments, session.profiles)
    let select = { (names: [String]) throws(CommandFailure) in
      try NodeOperands(names, arguments).select(in: profiles, reading: .salvaging)
    }
    let names = arguments.operands
    guard let first = names.first else { return (nil, try select([])) }
    let rest = Array(names.dropFirst())
    if first.contains(".") { return (first, try select(rest)) }
    guard let name = Name(first) else { return (nil, try select(names)) }
    if arguments.flag("all") || arguments.flag("fleet") { return (first, try select(rest)) }

    let known = try FleetSelection(profiles: profiles, operands: rest, takesFleets: true, reading: .salvaging)
    let having = known.parts.map(\.context.fleet).filter { $0.services[name] != nil }.map(\.name.value)
    if !having.isEmpty {
      guard rest.isEmpty else { return (first, known) }
      guard having.count == 1 || having.contains(name) else {
        throw .usage(
          "several fleets have a service \(first): " + having.map(\.description).joined(separator: ", "),
          help: "run `\(imagegen: .logs, first, "FLEET")`")
      }
      return (
        first,
        try FleetSelection(
          profiles: profiles, fleet: "\(having.count == 1 ? having[0] : name)", reading: .salvaging)
      )
    }
    do throws(CommandFailure) { return (nil, try select(names)) } catch {
      guard error.status == .findings else { throw error }
      // A fleet with errors may well have the service.
      if known.report.hasErrors { return (first, known) }
      let others = known.parts.flatMap { $0.context.fleet.services.keys + $0.nodes.prefix(2000) }
      throw CommandFailure(
        status: .findings, message: "no service, node or fleet named \(first)",
        help: Suggestion.nearest(to: first, in: others.map(\.description).sorted()).map {
          "did you mean \($0)?"
        }
          ?? "run `imagegen list` to see them; write a unit with its suffix: \(first).service")
    }
  }
}
