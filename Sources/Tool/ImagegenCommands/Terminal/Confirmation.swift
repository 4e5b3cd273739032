internal import Diagnostics
internal import FleetAccess
internal import Host

/// The step in which an operator sees a plan and accepts or declines it. Every command with `--yes` uses it.
struct Confirmation {
  enum Decision {
    case accepted
    /// The plan was declined, or this is a dry run. The command ends with this status unless it has errors.
    case stopped(ExitStatus)
    /// The plan was accepted, but these errors arose while the question was open.
    case outdated(Report)

    var isAccepted: Bool {
      if case .accepted = self { true } else { false }
    }

    /// Whether the plan was not carried out although this is no dry run, so that the command must not succeed.
    var isDeclined: Bool {
      if case .stopped(.findings) = self { true } else { false }
    }

    /// The errors that make the plan outdated, if any.
    var errors: Report {
      if case .outdated(let report) = self { report } else { Report() }
    }
  }

  let question: String
  let consent: ConsentOptions
  /// Whether the plan wipes disks. A script that lacks `--yes` is then told to add it.
  var isWipe: Bool = false
  /// Whether a Ctrl-C that the program has caught counts as "no".
  var declinesAfterInterruption: Bool = false

  /// Shows a plan and decides whether it is executed, asking the operator unless the options answer the question.
  func request(showingPlan showPlan: () throws -> Void) rethrows -> Decision {
    try showPlan()
    if consent.isDryRun || consent.isOffline { return .stopped(.done) }
    if consent.assumesYes { return .accepted }
    guard consent.isInteractive else {
      if isWipe {
        Console.say("imagegen: there is no terminal at which to confirm the wipe\n  help: add --yes\n")
      }
      return .stopped(.findings)
    }
    return askOperator() ? .accepted : .stopped(.findings)
  }

  /// Shows a plan, asks for confirmation, and checks that the plan still holds after the wait for an answer.
  ///
  /// - Parameter recheck: Returns errors if the machines have changed. It runs only after a person has accepted.
  nonisolated(nonsending) func request(
    showingPlan showPlan: () throws -> Void, recheck: nonisolated(nonsending) () async throws -> Report
  ) async throws -> Decision {
    let decision = try request(showingPlan: showPlan)
    guard decision.isAccepted, !consent.assumesYes else { return decision }
    let report = try await recheck()
    return report.hasErrors ? .outdated(report) : .accepted
  }

  private var isInterrupted: Bool { declinesAfterInterruption && HostInterruption.isWanted }

  /// Asks the question at the terminal, and returns whether the answer is yes.
  private func askOperator() -> Bool {
    !isInterrupted && Console.agrees(question) && !isInterrupted
  }
}

extension Report {
  /// Returns the exit status of a command with these findings. A plan that was not confirmed is no success.
  func rolloutStatus(isDeclined: Bool) -> ExitStatus { isDeclined && !hasErrors ? .findings : rolloutStatus }
}
