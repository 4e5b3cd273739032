internal import CommandLineKit
internal import DiagnosticRendering
internal import Diagnostics
internal import Encodings
internal import FleetModel
internal import Pipeline
internal import Profiles

/// `imagegen list` prints the fleets and their nodes.
struct ListCommand: Command {
  static let spec: CommandSpec = .init(
    "list", summary: "list the fleets and their nodes, with addresses and roles",
    operands: [.nodes],
    examples: [
      .init("imagegen list", "list everything in profiles/"),
      .init("imagegen list --format json plasmacloud", "print one fleet's nodes for a program"),
    ])

  static let scope: CommandScope = .profiles
  static let commonOptions: CommonOptions = [.profiles, .findings]

  private let nodeNames: [String]

  init(_ arguments: ParsedArguments, in session: Session) {
    nodeNames = arguments.operands
  }

  func run(in session: Session) throws -> ExitStatus {
    let selection = try FleetSelection(
      profiles: session.profiles, operands: nodeNames, takesFleets: true)
    // What is not an error has no part in a list.
    let report = selection.report.errors
    if session.format == .json {
      try session.show(
        report, sources: selection.registry,
        members: [JSONValue.Member("fleets", .array(selection.parts.map(makeJSON)))])
    } else {
      try Console.print(selection.parts.map(makeText).joined(separator: "\n"))
      try session.show(report, sources: selection.registry)
    }
    return report.hasErrors ? .findings : .done
  }

  /// Returns the roster entries of the selected nodes of a fleet.
  private func listEntries(of part: FleetSelection.Part) -> [NodeEntry] {
    part.nodes.compactMap(part.context.entry)
  }

  /// Returns a node's address in each network, or the method by which it gets one, such as `dhcp`.
  private func listAddresses(of entry: NodeEntry) -> [(network: Name, address: String)] {
    entry.addresses.map { ($0.network, $0.address.value.description) }
      + entry.automatic.map { ($0.network, $0.method.value.rawValue) }
  }

  /// Returns a fleet's name and a table of its selected nodes.
  private func makeText(for part: FleetSelection.Part) -> String {
    let rows = listEntries(of: part).map { entry in
      [
        entry.name.value.description,
        listAddresses(of: entry).map { "\($0.network) \($0.address)" }.joined(separator: ", "),
        entry.roles.map(\.description).joined(separator: ", "),
      ]
    }
    return "\(part.context.fleet.name.value) (\(part.context.profiles.folder))\n" + TextTable.text(rows)
  }

  /// Returns the JSON object that describes a fleet and its selected nodes.
  private func makeJSON(for part: FleetSelection.Part) -> JSONValue {
    .object([
      "name": .string(part.context.fleet.name.value.description),
      "directory": .string(part.context.profiles.folder),
      "nodes": .array(
        listEntries(of: part).map { entry in
          .object([
            "name": .string(entry.name.value.description),
            "host": .string(part.context.fleet.fullName(of: entry)),
            "addresses": .array(
              listAddresses(of: entry).map { address in
                .object([
                  "network": .string(address.network.description), "address": .string(address.address),
                ])
              }),
            "roles": .strings(entry.roles.map(\.description)),
            "services": .strings(entry.services.map(\.description)),
          ])
        }),
    ])
  }
}
