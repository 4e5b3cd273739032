public import Bundles
internal import Encodings
public import Host

extension NodeShell {
  /// What a command ended with.
  public struct Outcome: Hashable, Sendable {
    /// Its exit status.
    public let status: Int32
    /// What it said last, for people.
    public let message: String
    /// The rules of the node that refused.
    public private(set) var refusals: [NodeRefusal] = []
    /// The units that it gave up on.
    public private(set) var units: [String] = []
    /// What it warned of about a unit or a file, but for rules that were waived.
    public private(set) var warnings: [String] = []
    /// Whether the profile's health checks have passed all the same.
    public private(set) var isAboutOtherUnits = false

    /// The status of `confirm` on a node that runs another release by now.
    public static let otherRelease = ExitCode.layout
    /// Statuses besides 0 with which a switch has reached its release.
    static let switched = [ExitCode.recoveredNew, .waived]

    /// Describes a step that did not run on the node.
    public init(status: Int32 = 0, message: String = "") {
      self.status = status
      self.message = message
    }

    /// Describes a wait that found these units broken.
    public init(givingUpOn units: [String], message: String) {
      self.init(status: 1, message: message)
      (self.units, isAboutOtherUnits) = (units, true)
    }

    /// Reads the log of the installer, or what another program said.
    public init(_ result: HostProgram.Result) {
      self.init(status: result.status, log: result.errors.split(separator: 10).map { Array($0) })
    }

    init(status: Int32, log: [[UInt8]]) {
      self.status = status
      let lines: [LogLine] = log.compactMap(LogLine.init(bytes:))
      let errors = lines.filter(\.isError)
      warnings = lines.filter { $0.level == "WARN" && $0.subject != nil && $0.code == nil }.map(\.message)
      refusals = errors.filter { $0.rule != nil }.map(NodeRefusal.init)
      // The subject of a refusal is a file or a port, and its message does not repeat it.
      for unit in errors.filter({ $0.code == nil }).compactMap(\.subject) where !units.contains(unit) {
        units.append(unit)
      }
      // The last line of an installer that was killed is not the cause.
      let last: [UInt8]? = log.last.flatMap { LogLine(bytes: $0) == nil ? $0 : nil }
      message =
        errors.isEmpty
        ? last.map { String(decoding: $0, as: UTF8.self) } ?? "exit status \(status)"
        : errors.prefix(5).map { $0.code == nil ? $0.message : NodeRefusal($0).text }.joined(separator: "; ")
    }

    private var code: ExitCode? { ExitCode(rawValue: status) }

    /// Whether the command did what it should.
    public var isDone: Bool { code == .done || code == .waived }
    /// The same of a switch, which may also have finished what an earlier one began.
    public var isSwitched: Bool { isDone || code.map(Self.switched.contains) == true }
    /// Whether a switch has failed after it began to start the services of its release.
    public var hasFailedInActivation: Bool {
      [.rolledBack, .rollbackFailed, .unhealthy, .manager].contains(code)
    }
    /// Whether another installer or another rollout has the node.
    public var isBusy: Bool { code == .busy }
    /// Whether the content of a file is not the signed one, or is missing.
    public var lacksContent: Bool { code == .digest }
    /// Whether the release that was to be confirmed is gone.
    public var hasOtherRelease: Bool { code == Self.otherRelease }
  }

  func command(
    _ script: String, _ arguments: [String] = [], input: [UInt8] = [], on host: RemoteHost,
    route: Route = .shared, seconds: Int = 60
  ) async throws(ConnectionFailure) -> Outcome {
    Outcome(try await step(script, arguments, input: input, on: host, route: route, seconds: seconds))
  }
}

extension LogLine {
  /// `nil` for a line of another program.
  init?(bytes: [UInt8]) {
    guard let json = try? JSONReader.parse(bytes) else { return nil }
    self.init(json)
  }
}
