internal import DiagnosticRendering
internal import Diagnostics
internal import Encodings
internal import FleetAccess
internal import Host
internal import Pipeline

/// Connects a command to the running nodes of its fleets, has its plans confirmed, and collects its result.
final class FleetRunner {
  /// A plan as the operator sees it.
  struct PlanSummary {
    let text: String
    let json: JSONValue
    /// Whether the plan changes something and has no errors.
    let isExecutable: Bool
    /// A note that is logged below the plan.
    var note: String?
  }

  let session: Session
  let selection: FleetSelection
  private let consent: ConsentOptions
  private let pins: [HostKeyPin]
  /// The findings that have not been shown yet.
  var report: Report
  /// The plans that have been shown, for the JSON document.
  private(set) var plans: [JSONValue] = []
  /// Whether a plan with changes was not confirmed.
  private var hasDeclinedPlan: Bool = false

  init(session: Session, selection: FleetSelection, consent: ConsentOptions, pins: [HostKeyPin]) throws {
    for part in selection.parts { try LabGateway.requireHosts(of: part) }
    self.session = session
    self.selection = selection
    self.consent = consent
    self.pins = pins
    report = selection.report.errors
  }

  /// Loads a fleet's nodes, pins their host keys, runs `work` and collects its findings. Does nothing after an error.
  nonisolated(nonsending) func withConnectedFleet(
    of part: FleetSelection.Part, offering command: RepeatedCommand,
    work: nonisolated(nonsending) (ConnectedFleet) async throws -> Report
  ) async throws {
    guard !report.hasErrors else { return }
    let arguments = command.arguments + (consent.assumesYes ? ["--yes"] : [])
    let findings = try await session.withNodes(
      of: part, verb: command.verb.rawValue, words: arguments, decisions: command.decisions
    ) { fleet in
      let profileErrors = fleet.findings(againstRollbackOf: part.nodes)
      guard !profileErrors.hasErrors else { return profileErrors }
      report.merge(fleet.profileWarning)
      for pin in pins { try await pin.store(in: fleet) }
      return try await work(fleet)
    }
    report.merge(findings)
  }

  /// Shows a fleet's plan and, if it is executable, asks for confirmation.
  ///
  /// - Parameter recheck: Returns errors if the plan no longer holds after the question.
  nonisolated(nonsending) func confirm(
    _ plan: PlanSummary, for fleet: ConnectedFleet,
    recheck: nonisolated(nonsending) () async throws -> Report
  ) async throws -> Confirmation.Decision {
    // After the rollout of an earlier fleet, Ctrl-C no longer ends the program.
    let confirmation = Confirmation(
      question: "Carry out this plan?", consent: consent, declinesAfterInterruption: true)
    guard plan.isExecutable else {
      try show(plan, for: fleet)
      return .stopped(.done)
    }
    let decision = try await confirmation.request(
      showingPlan: { try show(plan, for: fleet) }, recheck: recheck)
    if decision.isDeclined { hasDeclinedPlan = true }
    if case .stopped = decision, consent.isInteractive { session.tell("nothing was changed") }
    return decision
  }

  /// Prints the findings collected so far, and removes them from the report.
  func flushFindings() throws {
    try session.show(report, sources: selection.registry, isFitted: true)
    report = Report()
  }

  /// Prints the remaining findings or the JSON document, and returns the command's exit status.
  ///
  /// - Parameter members: Further members of the JSON document, which precede the plans.
  func printResult(adding members: [JSONValue.Member] = []) throws -> ExitStatus {
    try session.show(
      report, sources: selection.registry, members: members + [.init("plans", .array(plans))], isFitted: true)
    return report.rolloutStatus(isDeclined: hasDeclinedPlan)
  }

  /// Prints a plan, or keeps it for the JSON document. If nobody will be asked, it offers the command with `--yes`.
  private func show(_ plan: PlanSummary, for fleet: ConnectedFleet) throws {
    plans.append(plan.json)
    guard session.format == .text else { return }
    var text = "\(fleet.name): " + plan.text
    if plan.isExecutable, !consent.isInteractive, !consent.assumesYes {
      text += "nothing was changed; run `\(fleet.suggestions.retry) --yes` to do this\n"
    }
    try Console.print(FittedText.of(text))
    if let note = plan.note { session.tell(note) }
    guard plan.isExecutable, consent.isInteractive else { return }
    // The operator has to see the plan and its warnings before the question, wherever standard output goes.
    if !HostTerminal.isTerminal(.standardOutput) { Console.say(FittedText.of(text)) }
    try flushFindings()
  }
}
