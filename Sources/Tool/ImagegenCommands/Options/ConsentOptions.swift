internal import CommandLineKit
internal import Host

extension OptionSpec {
  static let yes: OptionSpec = .init("yes", short: "y", help: "carry out the plan without asking")
  static let dryRun: OptionSpec = .init("dry-run", help: "only show what would happen, without asking")
}

/// The options that decide whether a plan is executed: `--yes` and `--dry-run`.
struct ConsentOptions {
  var assumesYes: Bool = false
  /// Whether the plan is only shown. This takes precedence over `assumesYes`.
  var isDryRun: Bool = false
  /// Whether the plan is made without the nodes, and so can only be shown.
  var isOffline: Bool = false
  /// Whether the command may ask a question. Most commands do not ask a program that reads JSON.
  var mayAsk: Bool = true

  /// Whether a person at a terminal will be asked.
  var isInteractive: Bool { mayAsk && !assumesYes && !isDryRun && HostQuestion.isPossible }

  /// The two options as they are typed, if they were given.
  var repeatedArguments: [String] { (assumesYes ? ["--yes"] : []) + (isDryRun ? ["--dry-run"] : []) }
}

extension ConsentOptions {
  init(_ arguments: ParsedArguments, mayAsk: Bool = true) {
    self.init(assumesYes: arguments.contains(.yes), isDryRun: arguments.contains(.dryRun), mayAsk: mayAsk)
  }
}
