internal import Bundles
internal import Host

/// Why a node is still waiting for a unit.
public struct WaitReason: Hashable, Sendable {
  /// The unit.
  public let unit: String
  /// Its last answer: `GET /up: 400`.
  public let text: String

  init(unit: String, text: String) { (self.unit, self.text) = (unit, text) }

  /// `nil` for a line about something else.
  init?(_ line: LogLine) {
    guard !line.isError, let unit = line.subject, let answer = line.answer else { return nil }
    (self.unit, text) = (unit, answer)
  }
}

/// A wait until all services of a node are ready.
public struct HealthWait: Sendable {
  let seconds: Int
  let steady: Int
  let listener: @Sendable (WaitReason) -> Void

  /// - Parameters:
  ///   - seconds: How long they may take.
  ///   - steady: For how many seconds they then have to stay ready.
  ///   - listener: Takes each new reason for waiting.
  public init(seconds: Int, steady: Int, listener: @escaping @Sendable (WaitReason) -> Void) {
    (self.seconds, self.steady, self.listener) = (seconds, steady, listener)
  }
}

extension NodeShell {
  /// Waits for the services of the active bundle.
  ///
  /// - Parameter isNew: Whether this rollout has installed it.
  public func health(
    _ wait: HealthWait, isNew: Bool = false, exceptsHeldUnits: Bool = false, on host: RemoteHost
  )
    async throws(ConnectionFailure) -> Outcome
  {
    let words = ["health", "--steady", "\(wait.steady)", "--timeout", "\(wait.seconds)"]
    let flags = (isNew ? ["--new"] : []) + (exceptsHeldUnits ? ["--except-held"] : [])
    return try await health(wait, Self.installerScript, words + flags, on: host)
  }

  /// Waits for the services of a NixOS system.
  ///
  /// - Parameter isNew: Whether the system goes with today's profile, and so must have its existing units.
  public func health(_ wait: HealthWait, ofNixOS question: NodeQuestion, isNew: Bool, on host: RemoteHost)
    async throws(ConnectionFailure) -> Outcome
  {
    try await health(
      wait, Self.blanking(on: host) + Self.nixosScript(checks: question.checks),
      ["steady", "\(wait.seconds)", "\(wait.steady)", isNew ? "new" : "earlier"] + question.units, on: host)
  }

  private func health(_ wait: HealthWait, _ script: String, _ words: [String], on host: RemoteHost)
    async throws(ConnectionFailure) -> Outcome
  {
    Outcome(
      try await step(script, words, on: host, seconds: wait.seconds + wait.steady + 60) { line in
        if let reason = LogLine(bytes: line).flatMap(WaitReason.init) { wait.listener(reason) }
      })
  }
}
