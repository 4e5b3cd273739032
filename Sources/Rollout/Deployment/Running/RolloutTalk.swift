internal import FleetModel
internal import NodeConnections
internal import Synchronization

/// What a rollout tells the operator: a line for each thing that happens, and what it is waiting for.
///
/// A terminal shows the waiting in one line that is rewritten. A log gets a line when the reason changes, and now and then.
public final class RolloutTalk: Sendable {
  private struct Wait {
    let clock = Stopwatch()
    var reason: String
    var told = Stopwatch()

    func text(_ node: Name) -> String {
      if reason == RolloutTalk.rollbackReason { return "\(node): rolling back (\(clock.seconds) s)" }
      return "\(node): waiting \(clock.seconds) s for \(reason)"
    }
  }

  /// The reason to report while a node rolls back.
  static let rollbackReason: String = "the rollback"

  private struct State {
    var waits: [Name: Wait] = [:]
    /// The terminal's last line.
    var shown = ""
  }

  private let state = Mutex(State())
  private let isTerminal: Bool
  /// Since the rollout began; `nil` before that.
  private let clock: Stopwatch?
  private let fit: @Sendable (String) -> String
  private let write: @Sendable (String) -> Void
  /// Seconds after which a log gets the same reason again.
  private static let reminder = 15

  /// - Parameters:
  ///   - isTimed: Whether each line begins with the seconds since now.
  ///   - fit: Breaks a long line for a terminal.
  ///   - write: Takes text with its line breaks.
  public init(
    isTerminal: Bool, isTimed: Bool = false, fit: @escaping @Sendable (String) -> String = { $0 },
    write: @escaping @Sendable (String) -> Void
  ) {
    (self.isTerminal, clock, self.fit) = (isTerminal, isTimed ? Stopwatch() : nil, fit)
    self.write = write
  }

  func tell(_ line: String) {
    state.withLock { state in
      write((state.shown.isEmpty ? "" : "\r\u{1b}[K") + text(of: line))
      state.shown = ""
      draw(&state)
    }
  }

  /// Shows that a node is waited for, until the work ends.
  func waiting<Value, Failure>(_ node: Name, for reason: String, _ work: () async throws(Failure) -> Value)
    async throws(Failure) -> Value
  {
    state.withLock { $0.waits[node] = Wait(reason: reason) }
    let ticker = Task { while (try? await Task.sleep(for: .seconds(1))) != nil { update(node) } }
    defer {
      ticker.cancel()
      state.withLock { state in
        state.waits[node] = nil
        if !state.shown.isEmpty { draw(&state) }
      }
    }
    return try await work()
  }

  /// Shows how long a node has been waited for, and its latest reason.
  ///
  /// - Parameter isNews: Whether a new reason is worth a line in a log.
  func update(_ node: Name, reason: String? = nil, isNews: Bool = true) {
    state.withLock { state in
      guard var wait = state.waits[node] else { return }
      let isNew = isNews && reason != nil && reason != wait.reason
      wait.reason = reason ?? wait.reason
      if !isTerminal, isNew || wait.told.seconds >= Self.reminder {
        write(text(of: wait.text(node)))
        wait.told = Stopwatch()
      }
      state.waits[node] = wait
      draw(&state)
    }
  }

  private func text(of event: String) -> String {
    let seconds = clock.map { "\($0.seconds) s " } ?? ""
    // The time takes the place of an indentation, so that the rest of a long line is not mistaken for an event.
    let margin = seconds.isEmpty ? "" : String(repeating: " ", count: max(7, seconds.count + 1))
    let line = margin + Self.printable(event)
    let time = seconds.isEmpty ? "" : margin.dropFirst(seconds.count + 1) + seconds + " "
    return time + (isTerminal ? fit(line) : line).dropFirst(margin.count) + "\n"
  }

  private func draw(_ state: inout State) {
    guard isTerminal, !SudoPassword.shared.isAsking else { return }
    let others = state.waits.count > 1 ? " (and \(state.waits.count - 1) more)" : ""
    let line = state.waits.min { $0.key < $1.key }.map { Self.printable($1.text($0)) + others } ?? ""
    // Without wrapping: a carriage return would only go back to the start of the last row.
    if line != state.shown { write("\r\u{1b}[K" + (line.isEmpty ? "" : "\u{1b}[?7l\(line)\u{1b}[?7h")) }
    state.shown = line
  }

  /// Journals, probes and tasks may print anything, also what a terminal would obey.
  static func printable(_ text: String) -> String {
    String(
      String.UnicodeScalarView(
        text.unicodeScalars.map { $0.properties.generalCategory == .control ? " " : $0 }))
  }
}
