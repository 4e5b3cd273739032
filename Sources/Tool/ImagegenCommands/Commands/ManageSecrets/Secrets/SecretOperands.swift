internal import CommandLineKit
internal import Diagnostics
internal import Pipeline
internal import Profiles

/// The secrets that `secrets restore` or `secrets recover` works on, and the nodes that have them.
struct SecretOperands {
  static let spec: OperandSpec = .init(
    "NAME", .oneOrMore, help: SecretSelection.nameHelp + ", which --yes needs")

  let names: [String]
  let nodes: NodeOperands

  /// Returns the arguments that select the same secrets and nodes again.
  func repeatedArguments(for part: FleetSelection.Part) -> [String] {
    names.map(part.context.fleet.qualifiedName) + part.nodeArguments
  }
}

extension SecretOperands {
  init(_ arguments: ParsedArguments, in session: Session) throws {
    names = arguments.operands
    let qualifiedNames = names.filter { $0.contains("/") }
    let fleets = Set(qualifiedNames.map { name in String(name.prefix { $0 != "/" }) })
    guard fleets.count < 2 else {
      throw CommandFailure.usage(
        "\(arguments.verb) takes the secrets of one fleet", help: "run it once for each fleet")
    }
    nodes = try NodeOperands(arguments, in: session, fleet: fleets.first, form: "FLEET/" + names[0])
  }
}
