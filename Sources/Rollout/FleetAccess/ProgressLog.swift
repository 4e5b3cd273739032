public import FleetModel
internal import NodeConnections
internal import Synchronization

/// Logs the events of a rollout for the operator, and shows what it is waiting for.
///
/// A terminal shows the wait in one line that is rewritten. A file gets a line when the reason changes, and
/// at intervals.
public final class ProgressLog: Sendable {
  private struct Wait {
    let clock: Stopwatch = .init()
    var reason: String
    var sinceLastLine: Stopwatch = .init()

    /// Returns a line that says why and for how long the node has been waited for.
    func description(for node: Name) -> String {
      if reason == ProgressLog.rollbackReason { return "\(node): rolling back (\(clock.seconds) s)" }
      return "\(node): waiting \(clock.seconds) s for \(reason)"
    }
  }

  /// The reason to report while a node rolls back.
  public static let rollbackReason: String = "the rollback"

  private struct State {
    var waits: [Name: Wait] = [:]
    /// The terminal's last line.
    var statusLine: String = ""
  }

  private let state: Mutex<State> = .init(State())
  private let isTerminal: Bool
  /// The time since the rollout began, or `nil` if lines have no time.
  private let clock: Stopwatch?
  private let fit: @Sendable (String) -> String
  private let write: @Sendable (String) -> Void
  /// The number of seconds after which an unchanged reason is logged again.
  private static let reminderSeconds: Int = 15
  private static let clearLine: String = "\r\u{1b}[K"
  private static let disableWrapping: String = "\u{1b}[?7l"
  private static let enableWrapping: String = "\u{1b}[?7h"

  /// Creates a log that passes its output to `write`.
  ///
  /// - Parameters:
  ///   - isTimed: Whether each line begins with the seconds since now.
  ///   - fit: Breaks a long line for a terminal.
  ///   - write: Takes text with its line breaks.
  public init(
    isTerminal: Bool, isTimed: Bool = false, fit: @escaping @Sendable (String) -> String = { $0 },
    write: @escaping @Sendable (String) -> Void
  ) {
    self.isTerminal = isTerminal
    clock = isTimed ? Stopwatch() : nil
    self.fit = fit
    self.write = write
  }

  /// Writes one line to the log.
  public func log(_ line: String) {
    state.withLock { state in
      write((state.statusLine.isEmpty ? "" : Self.clearLine) + formatLine(line))
      state.statusLine = ""
      drawStatusLine(&state)
    }
  }

  /// Runs `work`, and meanwhile shows that the node is being waited for.
  public func whileWaiting<Value, Failure>(
    on node: Name, for reason: String, _ work: () async throws(Failure) -> Value
  )
    async throws(Failure) -> Value
  {
    state.withLock { $0.waits[node] = Wait(reason: reason) }
    let ticker = Task { while (try? await Task.sleep(for: .seconds(1))) != nil { updateWait(on: node) } }
    defer {
      ticker.cancel()
      state.withLock { state in
        state.waits[node] = nil
        if !state.statusLine.isEmpty { drawStatusLine(&state) }
      }
    }
    return try await work()
  }

  /// Shows how long a node has been waited for, and the latest reason.
  ///
  /// - Parameter logsChange: Whether a new reason gets a line when the output is not a terminal.
  public func updateWait(on node: Name, reason: String? = nil, logsChange: Bool = true) {
    state.withLock { state in
      guard var wait = state.waits[node] else { return }
      let isNew = logsChange && reason != nil && reason != wait.reason
      wait.reason = reason ?? wait.reason
      if !isTerminal, isNew || wait.sinceLastLine.seconds >= Self.reminderSeconds {
        write(formatLine(wait.description(for: node)))
        wait.sinceLastLine = Stopwatch()
      }
      state.waits[node] = wait
      drawStatusLine(&state)
    }
  }

  /// Returns an event as a line of the log, with the elapsed time in front.
  private func formatLine(_ event: String) -> String {
    let seconds = clock.map { "\($0.seconds) s " } ?? ""
    // The time takes the place of an indentation, so that the rest of a long line is not mistaken for an
    // event.
    let margin = seconds.isEmpty ? "" : String(repeating: " ", count: max(7, seconds.count + 1))
    let line = margin + terminalSafe(event)
    let time = seconds.isEmpty ? "" : margin.dropFirst(seconds.count + 1) + seconds + " "
    return time + (isTerminal ? fit(line) : line).dropFirst(margin.count) + "\n"
  }

  /// Rewrites the terminal's last line to show the current wait.
  private func drawStatusLine(_ state: inout State) {
    guard isTerminal, !SudoPassword.shared.isAsking else { return }
    let others = state.waits.count > 1 ? " (and \(state.waits.count - 1) more)" : ""
    let line =
      state.waits.min { $0.key < $1.key }.map { terminalSafe($1.description(for: $0)) + others } ?? ""
    // Wrapping is disabled, because a carriage return would only go back to the start of the last row.
    if line != state.statusLine {
      write(Self.clearLine + (line.isEmpty ? "" : Self.disableWrapping + line + Self.enableWrapping))
    }
    state.statusLine = line
  }
}
