internal import Diagnostics
internal import FleetModel
internal import YAMLSources

/// `try-first`.
extension ServiceSchema {
  static let tryFirst: Field = Field(
    "try-first", .scalar(Grammar.boolean),
    "Whether a trial instance of a new release has to become ready, on other ports, before the service stops. The trial instance sees live data. `socket` on a port covers the restart itself.",
    default: .value("false"), effect: .command("deploy"), example: "true")
}
