internal import CommandLineKit
internal import Diagnostics
internal import Pipeline
internal import Profiles

/// The nodes that a command line names: by operands, with `--fleet` or `--all`, or by having only one fleet.
///
/// An unset shell variable must do no harm, so `--yes` needs a name. An empty operand is a name, and a wrong one.
struct NodeOperands {
  private let arguments: ParsedArguments
  private let names: [String]

  /// Whether the command line names none.
  var isImplied: Bool { names.isEmpty && !arguments.flag("all") && !arguments.flag("fleet") }

  /// What to type for the same nodes.
  var words: [String] { names + arguments.words(of: "fleet") + (arguments.flag("all") ? ["--all"] : []) }

  /// - Parameters:
  ///   - harmful: Options besides `--yes` that need a name, as they wipe, arm or remove.
  ///   - rest: The operands that follow the names.
  init(_ names: [String], _ arguments: ParsedArguments, harmful: [String] = [], rest: [String] = [])
    throws(CommandFailure)
  {
    (self.names, self.arguments) = (names, arguments)
    let ways =
      ["all", "fleet"].filter(arguments.flag).map { "--" + $0 } + (names.isEmpty ? [] : ["node names"])
    let help = "run `\((["imagegen", arguments.verb, "FLEET"] + rest).joined(separator: " "))`"
    guard ways.count < 2 else { throw .usage("\(ways[0]) cannot be combined with \(ways[1])", help: help) }
    guard arguments.value("fleet") != "" else { throw .usage("--fleet needs a name", help: help) }
    if isImplied, let option = (harmful + ["yes"]).first(where: arguments.flag) {
      throw .usage(
        "\(arguments.verb) --\(option) needs a node, a fleet or --all", help: help + " with --\(option)")
    }
  }

  /// For a command whose operands are nodes or fleets.
  func select(in profiles: String, places: ProjectPlaces? = nil) throws(CommandFailure) -> FleetSelection {
    if let fleet = arguments.value("fleet") {
      return try FleetSelection(profiles: profiles, fleet: fleet, places: places)
    }
    guard isImplied else {
      return try FleetSelection(profiles: profiles, operands: names, places: places, takesFleets: true)
    }
    return try Self.onlyFleet(in: profiles, places, of: arguments.verb, needing: "a node, a fleet or --all")
  }

  /// For a command whose one operand is a fleet.
  static func fleet(_ arguments: ParsedArguments, in profiles: String, places: ProjectPlaces? = nil)
    throws(CommandFailure)
    -> FleetSelection
  {
    if let name = arguments.operands.first {
      return try FleetSelection(profiles: profiles, fleet: name, places: places)
    }
    return try onlyFleet(in: profiles, places, of: arguments.verb, needing: "a fleet")
  }

  private static func onlyFleet(
    in profiles: String, _ places: ProjectPlaces?, of verb: String, needing operand: String
  )
    throws(CommandFailure) -> FleetSelection
  {
    try FleetSelection(onlyFleetIn: profiles, places: places) { fleets in
      .usage(
        "\(verb) needs \(operand), as \(profiles) has several fleets",
        help: "name one of: " + fleets.joined(separator: ", "))
    }
  }
}
