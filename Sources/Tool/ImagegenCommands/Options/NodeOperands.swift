internal import CommandLineKit
internal import Diagnostics
internal import FleetModel
internal import Pipeline
internal import Profiles
internal import ProgramSources

/// The nodes that a command line names: by operands, with `--fleet` or `--all`, or by having only one fleet.
///
/// An unset shell variable must do no harm, so `--yes` needs a name. An empty operand is a name, and a wrong one.
struct NodeOperands {
  private let verb: String
  private let names: [String]
  private let fleet: String?
  private let takesFleets: Bool
  /// The arguments that select the same nodes again.
  let words: [String]
  /// Whether the command line names no node and no fleet.
  let isImplied: Bool

  /// Reads the selection of nodes, and throws if it is ambiguous or if `--yes` lacks one.
  ///
  /// - Parameters:
  ///   - names: The operands that name nodes, if not all of them do.
  ///   - form: The command's operands, with `FLEET` in the place of the names.
  init(
    _ arguments: ParsedArguments, in session: Session, names: [String]? = nil,
    form: String = "FLEET", takesFleets: Bool = true
  ) throws(CommandFailure) {
    let names = names ?? arguments.operands
    self.names = names
    self.takesFleets = takesFleets
    verb = arguments.verb
    fleet = arguments.value(of: .fleet)
    words = names + arguments.repeatedArguments(for: .fleet, .allNodes)
    isImplied = words.isEmpty
    var ways = [OptionSpec.allNodes, .fleet].filter(arguments.contains).map(\.spelling)
    if !names.isEmpty { ways.append("node names") }
    let help = "run `\(OfferedCommand(typed: arguments.verb, [form]))`"
    guard ways.count < 2 else { throw .usage("\(ways[0]) cannot be combined with \(ways[1])", help: help) }
    guard fleet != "" else { throw .usage("--fleet needs a name", help: help) }
    guard isImplied else { return }
    if arguments.contains(.yes) {
      throw .usage(
        "\(verb) --yes needs a node, a fleet or --all", help: Self.suggestFleetName(for: form, in: session))
    }
  }

  /// Reads `--node` for a command whose operands name the fleet in their own way.
  init(_ arguments: ParsedArguments, in session: Session, fleet: String?, form: String) throws(CommandFailure)
  {
    names = arguments.values(of: .onlyNode).map { node in
      node.contains("/") ? node : fleet.map { $0 + "/" + node } ?? node
    }
    self.fleet = names.isEmpty ? fleet : nil
    verb = arguments.verb
    takesFleets = false
    words = names
    isImplied = names.isEmpty && fleet == nil
    guard fleet == nil, arguments.contains(.yes) else { return }
    throw .usage("\(verb) --yes needs the fleet's name", help: Self.suggestFleetName(for: form, in: session))
  }

  /// Selects nodes that the program has chosen itself. `names` must not be empty.
  init(names: [String], in session: Session) {
    self.names = names
    verb = session.verb
    fleet = nil
    takesFleets = true
    words = names
    isImplied = false
  }

  /// Returns the help for a `--yes` without a name. It has the fleet's name if there is only one.
  private static func suggestFleetName(for form: String, in session: Session) -> String {
    let all = try? FleetSelection(profiles: session.profiles, operands: [], reading: .salvaging)
    let names: [String] = all?.parts.map(\.context.fleet.name.value.description) ?? []
    let operands = names.count == 1 ? form.replacing("FLEET", with: names[0]) : form
    return "run `\(OfferedCommand(typed: session.verb, [operands]))` with the same options"
  }

  /// Loads the fleets of these nodes from a profiles directory.
  func select(in profiles: String, places: ProjectPlaces? = nil, reading: ProfileReading = .strict)
    throws(CommandFailure) -> FleetSelection
  {
    if let fleet {
      return try FleetSelection(profiles: profiles, fleet: fleet, places: places, reading: reading)
    }
    guard isImplied else {
      return try FleetSelection(
        profiles: profiles, operands: names, places: places, takesFleets: takesFleets, reading: reading)
    }
    return try Self.loadOnlyFleet(
      in: profiles, places: places, reading: reading, for: verb,
      needing: takesFleets ? "a node, a fleet or --all" : "FLEET/NAME")
  }

  /// Loads the fleets of these nodes from the session's project.
  func loadFleets(in session: Session, reading: ProfileReading = .strict) throws -> FleetSelection {
    try select(in: session.profiles, places: session.places, reading: reading)
  }

  /// Returns the arguments that select the same nodes again. If none were typed, it names the fleet, for `--yes`.
  func repeatedArguments(for part: FleetSelection.Part) -> [String] {
    isImplied ? [part.fleetName] : words
  }

  /// Loads the fleet with the given name, or the only fleet if `name` is nil.
  ///
  /// - Parameter takesNode: Whether the name may be that of a node instead, as for commands that change nothing.
  static func loadFleet(
    named name: String?, in session: Session, places: ProjectPlaces? = nil, takesNode: Bool = false,
    reading: ProfileReading = .strict
  ) throws(CommandFailure) -> FleetSelection {
    let profiles = session.profiles
    guard let name else {
      return try loadOnlyFleet(
        in: profiles, places: places, reading: reading, for: session.verb, needing: "a fleet")
    }
    return try takesNode
      ? FleetSelection(profiles: profiles, fleetOrNode: name, places: places, reading: reading)
      : FleetSelection(profiles: profiles, fleet: name, places: places, reading: reading)
  }

  /// Loads the only fleet, or throws a usage error that asks for `operand` if there are several.
  private static func loadOnlyFleet(
    in profiles: String, places: ProjectPlaces?, reading: ProfileReading, for verb: String,
    needing operand: String
  ) throws(CommandFailure) -> FleetSelection {
    try FleetSelection(onlyFleetIn: profiles, places: places, reading: reading) { fleets in
      .usage(
        "\(verb) needs \(operand), as \(profiles) has several fleets",
        help: "name one of: " + fleets.joined(separator: ", "))
    }
  }
}
