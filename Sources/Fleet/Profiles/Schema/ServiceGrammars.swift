/// The grammars that several keys of a service share, or that code outside their declaration uses.
extension Grammar {
  static let httpStatus: ParsedGrammar<Int> = integer(100...599, "an HTTP status")

  /// The single values of `reload`.
  static let reloadMethod: ScalarType = .init(
    "true, false or a signal such as SIGHUP", aliases: booleanSpellings,
    normalize: { "SIG" + $0.uppercased().trimmingPrefix("SIG") },
    accepts: { truth($0) != nil || ["SIGHUP", "SIGUSR1", "SIGUSR2", "SIGWINCH"].contains($0) })

  /// The installer accepts the same URLs: without an account, and without characters that end a quoted text.
  static let webAddress: ScalarType = .init(
    "an http or https URL such as https://deploy.plasma.local/nodes", pattern: "^https?://[^@\"\\\\ ]+$"
  ) { text in
    guard let scheme = ["https://", "http://"].first(where: { text.hasPrefix($0) }), text.utf8.count <= 2048,
      text.utf8.allSatisfy({ (33...126).contains($0) && $0 != 34 && $0 != 64 && $0 != 92 })
    else { return false }
    let authority = text.dropFirst(scheme.count).prefix { !"/?#".contains($0) }
    let parts = authority.split(separator: ":", omittingEmptySubsequences: false)
    return parts.count <= 2 && host.accepts(String(parts[0]))
      && (parts.count == 1 || port.accepts(String(parts[1])))
  }
}

extension SchemaType {
  /// A text that a program gets as an argument or a variable, or a reference in its place.
  static let argument: SchemaType = .value(Grammar.text.asArgument)
}
