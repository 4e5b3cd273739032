internal import CommandLineKit
internal import DiagnosticRendering

/// The options that say how a plan for running nodes is made and confirmed.
struct PlanOptions {
  static let specs: [OptionSpec] = [.yes, .dryRun]

  let consent: ConsentOptions
  /// Whether the plan is made from the last build, without contacting the nodes.
  let isOffline: Bool
}

extension PlanOptions {
  init(_ arguments: ParsedArguments, in session: Session) throws {
    try arguments.rejectCombining(.dryRun, with: .yes)
    // These options need the nodes.
    try arguments.rejectCombining(.offline, with: .yes, .pin, .replaceKey)
    isOffline = arguments.contains(.offline)
    var consent = ConsentOptions(arguments, mayAsk: !isOffline && session.format == .text)
    consent.isOffline = isOffline
    self.consent = consent
  }
}
