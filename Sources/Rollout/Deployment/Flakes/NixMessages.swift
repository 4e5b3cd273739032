internal import FleetAccess
internal import Synchronization

/// Extracts warnings and progress from Nix's standard error, where Nix reports them only as sentences.
final class NixMessages: Sendable {
  /// A kind of message that continues on indented lines.
  private enum Section {
    case warning, builds, fetches
  }

  private struct State {
    var warnings: [[String]] = []
    var section: Section?
    var pendingBuilds: Int = 0
    var pendingFetches: Int = 0

    /// Appends an indented or empty line to the current warning, or counts it as a pending build or fetch.
    mutating func continueSection(with line: String) {
      switch section {
      case .warning where !line.isEmpty: warnings[warnings.count - 1].append(line)
      case .builds: pendingBuilds += 1
      case .fetches: pendingFetches += 1
      default: break
      }
    }

    /// Ends the current section, and starts the warning or list that an unindented line introduces, if any.
    mutating func startSection(with line: String) {
      if NixMessages.warningPrefixes.contains(where: line.hasPrefix) {
        section = .warning
        warnings.append([line])
      } else if line.contains(" will be built") {
        section = .builds
      } else if line.contains(" will be fetched") {
        section = .fetches
      } else {
        section = nil
      }
    }

    /// Counts down the build or fetch that `line` announces, and returns a progress message.
    ///
    /// Returns `nil` for any other line. The message still includes the work that has just begun.
    mutating func recordProgress(from line: String) -> String? {
      let message = "\(max(0, pendingBuilds)) to build, \(max(0, pendingFetches)) to fetch"
      if line.hasPrefix("building '") {
        pendingBuilds -= 1
      } else if line.hasPrefix("copying path '") {
        pendingFetches -= 1
      } else {
        return nil
      }
      return message
    }
  }

  private static let warningPrefixes: [String] = ["warning:", "evaluation warning:", "trace:"]
  private static let ignoredWarnings: [String] = [
    // imagegen tells Nix not to write the lock, and has its own warning about that.
    "not writing modified lock file",
    // A build may not need the network at all.
    "you don't have Internet access",
  ]

  private let state: Mutex<State> = .init(State())
  private let progress: @Sendable (String) -> Void

  /// Creates a parser that calls `progress` with the remaining work whenever a build or fetch starts.
  init(progress: @escaping @Sendable (String) -> Void = { _ in }) { self.progress = progress }

  /// The distinct warnings so far, without the ignored ones. Each warning is an array of lines.
  var warnings: [[String]] {
    state.withLock { $0.warnings }
      .filter { lines in !Self.ignoredWarnings.contains { lines[0].contains($0) } }
      .grouped { $0 }.map { $0[0] }
  }

  /// Parses a line of Nix's standard error, collecting warnings and reporting progress.
  func parseLine(_ bytes: [UInt8]) {
    let line = PlainText.sanitized(String(decoding: bytes, as: UTF8.self)).filter { !$0.isNewline }
    let message = state.withLock { state -> String? in
      guard let first = line.first, !first.isWhitespace else {
        state.continueSection(with: line)
        return nil
      }
      state.startSection(with: line)
      return state.recordProgress(from: line)
    }
    if let message { progress(message) }
  }
}
