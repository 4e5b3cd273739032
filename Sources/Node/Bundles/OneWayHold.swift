/// A drop-in that keeps one release from starting a unit, because a one-way task has changed the data since.
///
/// A rollout writes it before the node switches. It has no effect while another release is active.
public struct OneWayHold: Hashable, Sendable {
  /// The drop-in's name, in `UNIT.d` below /etc/systemd/system.control.
  public static let fileName: String = "imagegen-one-way.conf"
  /// The beginning of the drop-in's line that describes the hold.
  public static let linePrefix: String = "X-OneWay="

  public let unit: String
  /// The task that has run, as `SERVICE.TASK`.
  public let task: String
  /// The digest of the task and its programs, when it ran.
  public let taskDigest: String
  /// The digest or store path of the release that must not start the unit.
  public let release: String

  public init(unit: String, task: String, taskDigest: String, release: String) {
    self.unit = unit
    self.task = task
    self.taskDigest = taskDigest
    self.release = release
  }

  /// Reads a line of the drop-in, and returns `nil` unless it describes a hold.
  public init?(line: String) {
    guard line.hasPrefix(Self.linePrefix) else { return nil }
    let words = line.utf8.dropFirst(Self.linePrefix.utf8.count).split(separator: UInt8(ascii: " "))
      .map { String(decoding: $0, as: UTF8.self) }
    guard words.count == 4 else { return nil }
    self.init(unit: words[0], task: words[1], taskDigest: words[2], release: words[3])
  }

  /// The line of the drop-in that `init(line:)` reads.
  public var line: String { Self.linePrefix + [unit, task, taskDigest, release].joined(separator: " ") }

  /// The reason why the unit does not run.
  public var explanation: String {
    "\(unit) stays stopped, because its program is from before the one-way task \(task)"
  }
}
