/// What a command works on, which decides what it does in a lab.
enum Reach {
  /// Profiles and units, which are the same in a lab.
  case profiles
  /// Nodes, secrets or results, of which a lab has its own.
  case fleet
  /// A lab itself.
  case lab
  /// What a lab has no copy of, such as a boot server.
  case outside

  /// - Parameter verb: A command, with or without its subcommand.
  init(of verb: some StringProtocol) {
    switch verb.prefix(while: { $0 != " " }) {
    case "check", "completions", "explain", "init", "lint", "list", "lsp", "man", "pin", "review", "schema":
      self = .profiles
    case "bringup", "build", "deploy", "diff", "graph", "history", "logs", "operators", "rollback", "run",
      "secrets", "simulate", "ssh", "status":
      self = .fleet
    case "lab": self = .lab
    default: self = .outside
    }
  }
}
