internal import CommandLineKit
internal import Host

/// The options that decide whether a plan is executed: `--yes` and `--dry-run`.
struct ConsentOptions {
  var assumesYes: Bool = false
  /// Whether the plan is only shown. This takes precedence over `assumesYes`.
  var isDryRun: Bool = false
  /// Whether the command may ask a question. Most commands do not ask a program that reads JSON.
  var mayAsk: Bool = true

  /// Whether a person at a terminal will be asked.
  var isInteractive: Bool { mayAsk && !assumesYes && !isDryRun && HostQuestion.isPossible }

  /// The two options as they are typed, if they were given.
  var repeatedArguments: [String] { (assumesYes ? ["--yes"] : []) + (isDryRun ? ["--dry-run"] : []) }
}

extension ConsentOptions {
  init(_ arguments: ParsedArguments, mayAsk: Bool = true) {
    self.init(assumesYes: arguments.flag("yes"), isDryRun: arguments.flag("dry-run"), mayAsk: mayAsk)
  }
}

extension OptionSpec {
  /// Declares `--yes` and its short form `-y`, with a command's own help text.
  static func yes(help: String) -> OptionSpec { OptionSpec("yes", short: "y", help: help) }

  /// Declares `--dry-run`, with a command's own help text.
  static func dryRun(help: String) -> OptionSpec { OptionSpec("dry-run", help: help) }
}
