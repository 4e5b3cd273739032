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
  private let arguments: ParsedArguments
  private let names: [String]
  private let fleet: String?
  private let takesFleets: Bool

  /// Whether the command line names none.
  var isImplied: Bool { names.isEmpty && !arguments.flag("all") && fleet == nil }

  /// What to type for the same nodes.
  var words: [String] { names + arguments.words(of: "fleet") + (arguments.flag("all") ? ["--all"] : []) }

  /// - Parameters:
  ///   - harmful: Options besides `--yes` that need a name, as they wipe, arm or remove.
  ///   - form: The command's operands, with `FLEET` in the place of the names.
  init(
    _ names: [String], _ arguments: ParsedArguments, harmful: [String] = [], form: String = "FLEET",
    takesFleets: Bool = true
  ) throws(CommandFailure) {
    (self.names, self.arguments, self.takesFleets, fleet) = (
      names, arguments, takesFleets, arguments.value("fleet")
    )
    let ways =
      ["all", "fleet"].filter(arguments.flag).map { "--" + $0 } + (names.isEmpty ? [] : ["node names"])
    let help = "run `\(OfferedCommand(typed: arguments.verb, [form]))`"
    guard ways.count < 2 else { throw .usage("\(ways[0]) cannot be combined with \(ways[1])", help: help) }
    guard fleet != "" else { throw .usage("--fleet needs a name", help: help) }
    if isImplied, let option = (harmful + ["yes"]).first(where: arguments.flag) {
      throw .usage(
        "\(arguments.verb) --\(option) needs a node, a fleet or --all",
        help: option == "yes" ? Self.naming(in: form, arguments) : help + " with --\(option)")
    }
  }

  /// For a command whose operands name the fleet in their own way, and whose `--node` chooses among its nodes.
  init(fleet: String?, _ arguments: ParsedArguments, form: String) throws(CommandFailure) {
    names = arguments.values("node").map { node in
      node.contains("/") ? node : fleet.map { $0 + "/" + node } ?? node
    }
    (self.arguments, self.fleet, takesFleets) = (arguments, names.isEmpty ? fleet : nil, false)
    guard fleet == nil, arguments.flag("yes") else { return }
    throw .usage("\(arguments.verb) --yes needs the fleet's name", help: Self.naming(in: form, arguments))
  }

  /// The help for a `--yes` without a name. It has the fleet's name where there is only one.
  private static func naming(in form: String, _ arguments: ParsedArguments) -> String {
    let all: FleetSelection? = try? FleetSelection(
      profiles: Session(arguments).profiles, operands: [], reading: .salvaging)
    let names: [String] = all?.parts.map(\.context.fleet.name.value.description) ?? []
    let operands: String = names.count == 1 ? form.replacing("FLEET", with: names[0]) : form
    return "run `\(OfferedCommand(typed: arguments.verb, [operands]))` with the same options"
  }

  /// For a command whose operands are nodes or fleets.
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
    return try Self.onlyFleet(
      in: profiles, places, reading, of: arguments.verb,
      needing: takesFleets ? "a node, a fleet or --all" : "FLEET/NAME")
  }

  /// For a command whose one operand is a fleet.
  ///
  /// - Parameter takesNode: Whether that may be a node instead, as for commands that change nothing.
  static func fleet(
    _ arguments: ParsedArguments, in profiles: String, places: ProjectPlaces? = nil, takesNode: Bool = false,
    reading: ProfileReading = .strict
  ) throws(CommandFailure) -> FleetSelection {
    guard let name = arguments.operands.first else {
      return try onlyFleet(in: profiles, places, reading, of: arguments.verb, needing: "a fleet")
    }
    return try takesNode
      ? FleetSelection(profiles: profiles, fleetOrNode: name, places: places, reading: reading)
      : FleetSelection(profiles: profiles, fleet: name, places: places, reading: reading)
  }

  private static func onlyFleet(
    in profiles: String, _ places: ProjectPlaces?, _ reading: ProfileReading, of verb: String,
    needing operand: String
  )
    throws(CommandFailure) -> FleetSelection
  {
    try FleetSelection(onlyFleetIn: profiles, places: places, reading: reading) { fleets in
      .usage(
        "\(verb) needs \(operand), as \(profiles) has several fleets",
        help: "name one of: " + fleets.joined(separator: ", "))
    }
  }
}
