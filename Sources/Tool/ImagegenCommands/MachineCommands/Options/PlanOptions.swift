internal import CommandLineKit
internal import DiagnosticRendering

/// The options that say how a plan for running nodes is made and confirmed.
struct PlanOptions {
  static let specs: [OptionSpec] = [
    .yes(help: "carry out the plan without asking"),
    .dryRun(help: "only show what would happen, without asking"),
  ]

  let consent: ConsentOptions
  /// Whether the plan is made from the last build, without contacting the nodes.
  let isOffline: Bool
}

extension PlanOptions {
  init(_ session: Session, mayAsk: Bool = true) throws {
    let arguments = session.arguments
    try arguments.rejectCombining("dry-run", with: "yes")
    // These options need the nodes.
    try arguments.rejectCombining("offline", with: "yes", "pin", "replace-key")
    isOffline = arguments.flag("offline")
    consent = ConsentOptions(arguments, mayAsk: mayAsk && !isOffline && session.format == .text)
  }
}
