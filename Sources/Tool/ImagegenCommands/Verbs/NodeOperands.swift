internal import CommandLineKit
internal import Diagnostics
internal import Pipeline

/// The running nodes that a command line names: by operands, with `--fleet` or `--all`, or by having only one fleet.
struct NodeOperands {
  private let arguments: ParsedArguments
  private let names: [String]

  /// Whether the command line names none.
  var isImplied: Bool { names.isEmpty && !arguments.flag("all") && !arguments.flag("fleet") }

  /// What to type for the same nodes.
  var words: [String] { names + arguments.words(of: "fleet") + (arguments.flag("all") ? ["--all"] : []) }

  init(_ names: [String], _ arguments: ParsedArguments) throws(CommandFailure) {
    (self.names, self.arguments) = (names, arguments)
    let ways =
      ["all", "fleet"].filter(arguments.flag).map { "--" + $0 } + (names.isEmpty ? [] : ["node names"])
    let help = "run `imagegen \(arguments.verb) FLEET`"
    guard ways.count < 2 else { throw .usage("\(ways[0]) cannot be combined with \(ways[1])", help: help) }
    guard arguments.value("fleet") != "" else { throw .usage("--fleet needs a name", help: help) }
  }

  func select(in profiles: String) throws(CommandFailure) -> FleetSelection {
    if let fleet = arguments.value("fleet") { return try FleetSelection(profiles: profiles, fleet: fleet) }
    let selection = try FleetSelection(profiles: profiles, operands: names, takesFleets: true)
    guard isImplied, selection.parts.count > 1 else { return selection }
    throw .usage(
      "\(arguments.verb) needs a node, a fleet or --all, as \(profiles) has several fleets",
      help: "run `imagegen list` to see them")
  }
}
