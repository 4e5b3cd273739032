internal import Diagnostics
internal import FleetModel
internal import SandboxAdvice

/// Finds by experiment the smallest change to a service's profile with which it starts.
final class ExceptionSearch {
  /// The number of starts that the search has taken so far.
  private(set) var startCount: Int = 0

  private let trials: ServiceTrials
  private let sandbox: ServiceSandbox
  private var tiers: [[Relaxation]]
  private let log: (String) -> Void
  /// The limits of a rollout, which the result has to meet.
  private let fullLimits: StartLimits
  /// The shorter limits of the search, which follow from the starts that it has seen.
  private var limits: StartLimits

  /// The milliseconds that a service may do nothing before it has passed once.
  private static let initialIdleTime: Int = 10_000
  /// The least milliseconds for which the search watches a healthy service.
  private static let shortSteadyTime: Int = 1_500

  private var service: Service { sandbox.service }

  /// - Parameter sandbox: The service on one of its nodes, which decides what can be relaxed.
  init(for sandbox: ServiceSandbox, trials: ServiceTrials, log: @escaping (String) -> Void) {
    self.trials = trials
    self.log = log
    self.sandbox = sandbox
    let service = sandbox.service
    tiers = sandbox.candidates
    let timeout = service.start.timeout.value.milliseconds
    fullLimits = StartLimits(
      timeout: timeout, idle: timeout, steady: max(service.health.steady.milliseconds, Self.shortSteadyTime))
    limits = StartLimits(timeout: timeout, idle: Self.initialIdleTime, steady: fullLimits.steady)
  }

  /// Runs the search. A service that can start is left running, for the services that need it.
  nonisolated(nonsending) func run() async throws(CommandFailure) -> SandboxVerdict.Finding {
    let first = try await trials.start(within: limits)
    if first.hasPassed { return .healthy }
    try await trials.saveState()
    // The first start may have come too early for another service, or may have been under way already.
    let unchanged = first.outcome == .ended ? try await attempt([], within: limits) : first
    if unchanged.hasPassed { return .healthy }
    log("\(service.name.value) fails in its sandbox; trying it with less")
    // A program that fails late would seem to pass a short watch.
    limits.steady = min(fullLimits.steady, Self.shortSteadyTime + 2 * unchanged.healthyTime)

    var outcome = try await findPassingTiers()
    if case .failure(let failure) = outcome,
      let directory = sandbox.missingRuntimeDirectory(in: failure.journal ?? unchanged.journal)
    {
      tiers[0].insert(directory, at: 0)
      outcome = try await findPassingTiers()
    }
    var candidates: [Relaxation]
    switch outcome {
    case .success(let relaxations): candidates = relaxations
    case .failure(let failure):
      try await trials.install([])
      return .incurable(journal: failure.journal ?? unchanged.journal)
    }
    log("\(service.name.value) starts with less; narrowing that down")
    candidates = try await addingWrittenDirectories(to: candidates)
    for steady in [limits.steady, fullLimits.steady] {
      limits.steady = steady
      let needed = try await MinimalSubset.find(in: candidates) { subset throws(CommandFailure) in
        // The unchanged service is known to fail, unless it was only given too little time.
        if subset.isEmpty, unchanged.outcome == .ended { return false }
        return try await attempt(subset, within: limits).hasPassed
      }
      if try await attempt(needed, within: fullLimits).hasPassed {
        return needed.isEmpty ? .healthy : .curable(needed)
      }
    }
    return .unsteady(journal: unchanged.journal)
  }

  /// What the service has logged when it failed with every relaxation, or `nil` if there is none to try.
  private struct FailureOfAllTiers: Error {
    var journal: [String]?
  }

  /// Adds one tier of relaxations after the other until the service passes, and returns them.
  private nonisolated(nonsending) func findPassingTiers() async throws(CommandFailure)
    -> Result<[Relaxation], FailureOfAllTiers>
  {
    var failure = FailureOfAllTiers()
    var relaxations: [Relaxation] = []
    var idleRelaxations: [Relaxation]?
    for tier in tiers where !tier.isEmpty {
      relaxations += tier
      let result = try await attempt(relaxations, within: limits)
      if result.hasPassed { return .success(relaxations) }
      if result.outcome == .idle { idleRelaxations = relaxations }
      // A program that refuses to run as root would hide its real error.
      if !tier.contains(.user(.root)) { failure.journal = result.journal }
    }
    // A program may sleep before it serves, so one that has only been idle gets its whole time once.
    if let idleRelaxations, limits.idle < fullLimits.idle {
      log("\(service.name.value) runs, but is not healthy; waiting for up to \(service.start.timeout.value)")
      if try await attempt(idleRelaxations, within: fullLimits).hasPassed { return .success(idleRelaxations) }
    }
    return .failure(failure)
  }

  /// Offers the directories in which the service has just written as milder candidates than a writable file system.
  private nonisolated(nonsending) func addingWrittenDirectories(to candidates: [Relaxation])
    async throws(CommandFailure) -> [Relaxation]
  {
    let firstTierCount = tiers[0].count
    guard candidates.count > firstTierCount else { return candidates }
    // A directory comes before the one that contains it.
    let directories = try await trials.findWrittenDirectories().filter { $0.path != .root }
      .sorted { ($0.path.description.count, $0.path) > ($1.path.description.count, $1.path) }
    let runtimeDirectory = directories.first { $0.owner == nil && $0.path.parent?.description == "/run" }
      .flatMap { service.runtimeDirectory == nil ? $0 : nil }
    let owners = Set(directories.compactMap(\.owner)).subtracting([.root]).sorted {
      $0.description < $1.description
    }
    var additions = directories.filter { $0 != runtimeDirectory }.map { Relaxation.writes($0.path) }
    if let name = runtimeDirectory?.path.lastComponent { additions.insert(.runtimeDirectory(name), at: 0) }
    additions += owners.prefix(1).map(Relaxation.user)
    guard !additions.isEmpty else { return candidates }

    // The service's own account stays before them, so that the owner of a directory can take its place.
    let hasOwnAccount = service.user == nil && service.dynamicUser != nil
    var extended = candidates
    extended.insert(contentsOf: additions, at: firstTierCount + (hasOwnAccount ? 1 : 0))
    return try await attempt(extended, within: limits).hasPassed ? extended : candidates
  }

  /// Starts the service with some relaxations, from its saved data. A success shows how long later starts need.
  private nonisolated(nonsending) func attempt(_ relaxations: [Relaxation], within attemptLimits: StartLimits)
    async throws(CommandFailure) -> StartResult
  {
    startCount += 1
    try await trials.install(relaxations)
    let result = try await trials.start(within: attemptLimits)
    if result.hasPassed {
      limits.timeout = min(fullLimits.timeout, 20_000 + 5 * result.startupTime)
      limits.idle = 3_000 + 2 * result.startupTime
    }
    return result
  }
}
