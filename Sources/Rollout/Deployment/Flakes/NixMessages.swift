internal import FleetAccess
internal import Synchronization

/// What Nix says beside its result. It has no other form for that than these sentences.
final class NixMessages: Sendable {
  private struct State {
    var warnings: [[String]] = []
    /// What the indented lines belong to.
    var list: List?
    var builds: Int = 0
    var fetches: Int = 0
  }

  private enum List {
    case warning, builds, fetches
  }

  private static let beginnings: [String] = ["warning:", "evaluation warning:", "trace:"]
  /// About a lock that imagegen has told Nix not to write, which has a warning of its own; and about a network that no build
  /// may need.
  private static let expected: [String] = [
    "not writing modified lock file", "you don't have Internet access",
  ]

  private let state: Mutex<State> = Mutex(State())
  private let progress: @Sendable (String) -> Void

  /// - Parameter progress: Takes what is left to do, whenever that changes.
  init(progress: @escaping @Sendable (String) -> Void = { _ in }) { self.progress = progress }

  /// Each with its lines, and once.
  var warnings: [[String]] {
    state.withLock { $0.warnings }.filter { lines in !Self.expected.contains { lines[0].contains($0) } }
      .grouped { $0 }.map { $0[0] }
  }

  /// Takes a line of its standard error.
  func parseLine(_ bytes: [UInt8]) {
    let line: String = PlainText.sanitized(String(decoding: bytes, as: UTF8.self)).filter { !$0.isNewline }
    let left: (builds: Int, fetches: Int)? = state.withLock { state in
      if line.first?.isWhitespace != false {
        switch state.list {
        case .warning where !line.isEmpty: state.warnings[state.warnings.count - 1].append(line)
        case .builds: state.builds += 1
        case .fetches: state.fetches += 1
        default: break
        }
        return nil
      }
      state.list =
        line.contains(" will be built") ? .builds : line.contains(" will be fetched") ? .fetches : nil
      if Self.beginnings.contains(where: line.hasPrefix) {
        state.list = .warning
        state.warnings.append([line])
      }
      guard line.hasPrefix("building '") || line.hasPrefix("copying path '") else { return nil }
      // What has just begun is still to do.
      defer { if line.hasPrefix("building") { state.builds -= 1 } else { state.fetches -= 1 } }
      return (max(0, state.builds), max(0, state.fetches))
    }
    if let left { progress("\(left.builds) to build, \(left.fetches) to fetch") }
  }
}
