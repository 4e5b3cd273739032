public import Bundles
internal import Encodings
internal import Host

/// What wears on a node under one release: programs that were replaced, versions of packages, scheduled tasks, and disks.
public struct NodeUpkeep: Sendable {
  public typealias Answer = Result<NodeUpkeep, ConnectionFailure>

  /// What a node is asked about.
  public struct Question: Sendable {
    /// The units of services, each with the packages of its service.
    public var units: [(name: String, packages: [String])] = []
    public var packages: [String] = []
    /// The units of scheduled tasks, without their suffixes.
    public var tasks: [String] = []
    /// Whether to ask apt for the suites of its sources.
    public var asksForSuites: Bool = false
    /// Paths whose file systems have to take data. The node then adds those on which packages may have theirs.
    public var places: [String] = []

    public init() {}
  }

  /// The last run of a scheduled task.
  public struct Run: Sendable {
    public enum Result: String, Sendable {
      case never, running, done, failed
      /// It was before the last boot, and the journal does not say that it failed.
      case unknown
    }

    public let result: Result
    /// As systemd writes them, in UTC.
    public let time: String?
    public let next: String?
    /// Whether an operator started it with `imagegen run`, so that the journal does not have its output.
    public var isManual: Bool = false
  }

  /// The last run of a scheduled task that has succeeded, in seconds by the node's clock.
  public struct GoodRun: Sendable {
    public let end: Int
    public let age: Int
  }

  /// Units that run a program or a library which has been replaced since they started.
  public let outdated: [String]
  /// By package.
  public let versions: [String: String]
  /// Of apt's sources; `nil` if nobody asked, or apt cannot read them.
  public let suites: [String]?
  /// By the unit of the task; none where the node has no such timer.
  public let runs: [String: Run]
  public let goodRuns: [String: GoodRun]
  /// Those of the places, by mount point.
  public let fileSystems: [String: FileSystemSpace]
  /// Places whose file system fails or hangs.
  public let silentPlaces: [String]

  init(_ output: [UInt8], to question: Question) {
    let lines: AnswerLines = AnswerLines(output)
    let values: [String: String] = lines.values
    outdated = lines.lists["outdated"] ?? []
    suites = values["suites"]?.split(separator: " ").dropFirst().map(String.init)
    versions = (lines.lists["package"] ?? []).reduce(into: [:]) { versions, line in
      let words: [Substring] = line.split(separator: " ")
      if words.count == 2 { versions[String(words[0])] = String(words[1]) }
    }
    fileSystems = (lines.lists["space"] ?? []).compactMap { FileSystemSpace($0) }.reduce(into: [:]) {
      $0[$1.mountPoint] = $1
    }
    silentPlaces = Set(lines.lists["silent"] ?? []).sorted()
    goodRuns = question.tasks.reduce(into: [:]) { runs, task in
      let ends: [Int] = (lines.lists["\(task):GoodRun"] ?? []).compactMap { UInt32($0) }.map { Int($0) }
      guard let end = ends.max(), let now = Int(values["now"] ?? "") else { return }
      runs[task] = GoodRun(end: end, age: max(now, end) - end)
    }
    runs = question.tasks.reduce(into: [:]) { [goodRuns] runs, task in
      // The service's lines follow the timer's.
      let value = { (key: String) -> String? in values["\(task):\(key)"].flatMap { $0 == "n/a" ? nil : $0 } }
      guard lines.lists["\(task):ActiveState"]?.first == "active" else { return }
      let (start, trigger): (String?, String?) = (value("ExecMainStartTimestamp"), value("LastTriggerUSec"))
      let (logged, next): (String?, String?) = (value("LoggedFailure"), value("NextElapseUSecRealtime"))
      // `reset-failed` erases the result. Nothing else changes the state of a job after its run has ended.
      let wasReset: Bool =
        value("ActiveState") == "inactive" && lines.lists["\(task):InvocationID"]?.count == 2
        && value("StateChangeTimestampMonotonic") != value("InactiveEnterTimestampMonotonic")
      if value("ActiveState") == "activating" {
        runs[task] = Run(result: .running, time: start ?? trigger, next: next)
      } else if value("Result") != "success" || wasReset {
        runs[task] = Run(result: .failed, time: start ?? logged ?? trigger, next: next)
      } else if let logged, logged.dropFirst(4) >= (start ?? "").dropFirst(4) {
        // A full journal may have missed a later run. Without their weekdays, times sort as text.
        runs[task] = Run(result: .failed, time: logged, next: next)
      } else if let failure = value("ManualFailure").flatMap({ Int($0) }), failure >= goodRuns[task]?.end ?? 0
      {
        runs[task] = Run(result: .failed, time: value("ManualFailureTime"), next: next, isManual: true)
      } else {
        let result: Run.Result = start != nil ? .done : trigger == nil ? .never : .unknown
        runs[task] = Run(result: result, time: start ?? trigger, next: next)
      }
    }
  }
}

extension NodeShell {
  public func upkeep(_ question: NodeUpkeep.Question, on host: RemoteHost) async throws(ConnectionFailure)
    -> NodeUpkeep
  {
    var words: [String] =
      question.units.map { "unit:" + ([$0.name] + $0.packages).joined(separator: ",") }
      + question.packages.map { "package:" + $0 } + question.tasks.map { "task:" + $0 }
      + (question.asksForSuites ? ["suites:"] : [])
    if !question.tasks.isEmpty { words.insert("stamps:/" + BundleManifest.HostChanges.goodRuns, at: 0) }
    if !question.places.isEmpty { words += question.places.map { "place:" + $0 } + ["mounts:"] }
    guard !words.isEmpty else { return NodeUpkeep([], to: question) }
    let result: HostProgram.Result = try await step(Resource.describeUpkeep, words, on: host, seconds: 120)
    guard result.status == 0 else { throw .unreadable(NodeFault(.machine, Outcome(result).message)) }
    return NodeUpkeep(result.output, to: question)
  }

  /// Has the node upgrade its packages. The result is there whenever apt has succeeded, even if something failed afterwards.
  public func upgrade(run: String, on host: RemoteHost) async throws(ConnectionFailure) -> (
    Outcome, UpgradeResult?
  ) {
    let answer: HostProgram.Result = try await step(
      "exec imagegen-install \"$@\"\n", ["upgrade", "--run", run, "--json"], on: host, seconds: 4200)
    let result: UpgradeResult? = (try? JSONReader.parse(answer.output)).flatMap(UpgradeResult.init)
    guard result != nil || answer.status != 0 else {
      throw .unreadable(NodeFault(.machine, "imagegen-install does not say what it has upgraded"))
    }
    return (Outcome(answer), result)
  }
}
