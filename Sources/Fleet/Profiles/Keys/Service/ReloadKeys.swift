internal import Diagnostics
internal import FleetModel
internal import YAMLSources

/// `validate` and `reload`.
extension ServiceSchema {
  static let reload: ScalarType = ScalarType(
    "true, false or a signal such as SIGHUP", aliases: Grammar.booleanSpellings,
    normalize: { "SIG" + $0.uppercased().trimmingPrefix("SIG") },
    accepts: { Grammar.truth($0) != nil || ["SIGHUP", "SIGUSR1", "SIGUSR2", "SIGWINCH"].contains($0) })
}
