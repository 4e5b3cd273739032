public import Diagnostics
internal import FleetAccess
internal import FleetModel
internal import Host
internal import NodeConnections
internal import NodeUnits
internal import Profiles
internal import RolloutPlanning
internal import Synchronization

/// Reads the systemd journals of several nodes as one stream, in order of time.
public final class FleetJournal: Sendable {
  /// The options that select journal entries.
  public struct Options: Sendable {
    /// A service of the profiles, or a unit with its suffix; `nil` for all services of each node.
    public var serviceOrUnit: String?
    /// The number of most recent entries to read from each node.
    public var lineLimit: Int?
    /// The earliest time, in UTC and in a format that journalctl(1) accepts.
    public var since: String?
    /// Whether to keep reading new entries until the operator interrupts.
    public var follows: Bool = false
    public var showsSecrets: Bool = false

    /// Creates options that select everything that the services have logged.
    public init() {}
  }

  /// A function that receives entries in order of time.
  public typealias EntryHandler = @Sendable ([JournalEntry]) throws -> Void

  private struct NodeOutput {
    var buffer: LineBuffer = .init()
    var lastEntryTime: Int = 0
    /// The end of journalctl's standard error.
    var standardError: [UInt8] = []
  }

  private struct State {
    var merge: JournalMerge
    var outputs: [NodeOutput]
    var handlerError: (any Error)?
  }

  /// Reading from a node pauses while it is more than this many entries ahead of the others.
  private static let pendingEntryLimit: Int = 20_000
  private static let standardErrorLimit: Int = 4096
  /// The time for which followed journals wait for a node that has sent nothing yet.
  private static let connectionWaitMilliseconds: Int = 5000

  private let nodes: [SelectedNode]
  private let options: Options
  private let onEntries: EntryHandler
  private let state: Mutex<State>
  private let hasHandlerFailed: Atomic<Bool> = .init(false)

  /// Prepares to read the journals of the selected nodes that have the requested service.
  ///
  /// Throws if no node has the service, or if a node that was selected by name lacks it.
  public init(of selection: [SelectedNode], options: Options, onEntries: @escaping EntryHandler) throws {
    let hasService = { (target: SelectedNode) in
      Self.units(of: target.node, matching: options.serviceOrUnit) != nil
    }
    let nodes = selection.filter(hasService)
    if let target = selection.first(where: { ($0.isSelectedByName || nodes.isEmpty) && !hasService($0) }) {
      let names = target.node.services.map(\.name)
      throw CommandFailure(
        status: .findings, message: "\(target.label) has no service \(options.serviceOrUnit ?? "")",
        help: (names.isEmpty ? "name" : "use one of \(names.listed), or name")
          + " a unit with its suffix, such as ssh.service")
    }
    self.nodes = nodes
    self.options = options
    self.onEntries = onEntries
    let deadline = options.follows ? HostClock.milliseconds + Self.connectionWaitMilliseconds : .max
    let merge = JournalMerge(nodeCount: nodes.count, connectionDeadline: deadline)
    state = Mutex(State(merge: merge, outputs: nodes.map { _ in NodeOutput() }))
  }

  /// Returns the units whose entries to read, or `nil` if the node lacks the service.
  ///
  /// An empty array selects the whole journal.
  private static func units(of node: FleetNode, matching serviceOrUnit: String?) -> [String]? {
    let serviceName = serviceOrUnit.flatMap { Name($0) }
    if let unit = serviceOrUnit, serviceName == nil { return [unit] }
    let isRequested = { (name: Name) -> Bool in serviceOrUnit == nil || name.description == serviceOrUnit }
    let services = node.services.filter { isRequested($0.name) }
    // A profile with errors may have lost the service's instances, or the fact that the node runs it.
    var uncertainServices: Set<Name> = node.doubts.services.filter(isRequested)
    if node.doubts.membership.hasErrors, let serviceName { uncertainServices.insert(serviceName) }
    guard serviceOrUnit == nil || !services.isEmpty || !uncertainServices.isEmpty else { return nil }
    let waits = services.flatMap(\.profile.healthWaitUnitFiles).map { $0.replacing("@.", with: "@*.") }
    return services.flatMap { $0.units + [$0.profile.joinUnit, $0.profile.setupUnit] } + waits
      + uncertainServices.sorted().flatMap { ["\($0).service", "\($0)@*.service"] }
  }

  /// Reads all journals to their end, until Ctrl-C, or until standard output is closed.
  ///
  /// - Parameter onNodeFailure: Receives the findings of a node as soon as it fails.
  /// - Returns: The findings of all nodes.
  public func read(onNodeFailure: @escaping @Sendable (Report) -> Void) async throws -> Report {
    let timer = Task {
      while (try? await Task.sleep(for: .milliseconds(50))) != nil { self.updateAndDeliver { _ in } }
    }
    let reports = await nodes.mapAllAtOnce { index, _ in
      let report = await self.readJournal(ofNode: index)
      if report.hasErrors { onNodeFailure(report) }
      self.updateAndDeliver { $0.merge.markEnded(node: index) }
      return report
    }
    timer.cancel()
    if let error = state.withLock({ $0.handlerError }) { throw error }
    // Ctrl-C is the normal way to stop following, but otherwise leaves the output incomplete. A closed pipe
    // needs no error, because whoever closed it knows why.
    if HostInterruption.isWanted, !options.follows {
      throw CommandFailure(
        status: .environment, message: "interrupted before the end of the journals", help: nil)
    }
    return reports.reduce(into: Report()) { $0.merge($1) }
  }

  private var shouldStopReading: Bool {
    hasHandlerFailed.load(ordering: .relaxed) || HostStream.standardOutput.isAbandoned
  }

  /// Runs journalctl on one node and queues its entries to be sorted by time. Returns a finding if that fails.
  private func readJournal(ofNode index: Int) async -> Report {
    let target = nodes[index]
    let node = target.node
    var attendance = NodeShell.Attendance()
    attendance.isOver = { self.shouldStopReading }
    attendance.reader = { chunk, stream in self.receive(chunk, on: stream, fromNode: index) }
    var query = JournalQuery()
    query.lines = options.lineLimit
    query.since = options.since
    query.follows = options.follows
    query.showsSecrets = options.showsSecrets
    do throws(ConnectionFailure) {
      let shell = options.showsSecrets ? target.shell : try await target.makeRedactingShell()
      let result = try await shell.attended(attendance).showJournal(
        query, units: Self.units(of: node, matching: options.serviceOrUnit) ?? [], on: node.host)
      guard result.status != 0 else { return Report() }
      let errorText = String(decoding: state.withLock { $0.outputs[index].standardError }, as: UTF8.self)
      let lastLine = PlainText.sanitized(errorText).split(separator: "\n").last.map(String.init)
      let reason = lastLine ?? "exit status \(result.status)"
      return node.finding(RolloutRules.task, message: "failed in journalctl: \(reason)", help: nil)
    } catch {
      return error == .interrupted ? Report() : node.finding(for: error, suggestions: target.suggestions)
    }
  }

  /// Parses a chunk of journalctl's output and queues its entries, or keeps the chunk if it is error output.
  ///
  /// This runs on the thread that reads the node's ssh, and blocks it while the node is too far ahead.
  private func receive(_ chunk: [UInt8], on stream: HostStream, fromNode index: Int) {
    guard stream == .standardOutput else {
      state.withLock { state in
        let bytes = state.outputs[index].standardError + chunk
        state.outputs[index].standardError = bytes.suffix(Self.standardErrorLimit)
      }
      return
    }
    updateAndDeliver { state in
      for line in state.outputs[index].buffer.takeLines(afterAppending: chunk) {
        guard !line.isEmpty else {
          state.merge.markCaughtUp(node: index)
          continue
        }
        let entry = JournalEntry(
          line, node: nodes[index].label, previousTime: state.outputs[index].lastEntryTime)
        state.outputs[index].lastEntryTime = entry.microseconds
        state.merge.add(entry, fromNode: index, at: HostClock.milliseconds)
      }
    }
    while state.withLock({ $0.merge.pendingCount(ofNode: index) }) > Self.pendingEntryLimit,
      !shouldStopReading, !HostInterruption.isWanted
    {
      HostMachine.pause(milliseconds: 20)
    }
  }

  /// Runs `update` under the lock, then passes the entries that need not wait for other nodes to `onEntries`.
  private func updateAndDeliver(_ update: (inout State) -> Void) {
    state.withLock { state in
      update(&state)
      let entries = state.merge.removeDueEntries(at: HostClock.milliseconds)
      guard !entries.isEmpty, state.handlerError == nil else { return }
      do {
        try onEntries(entries)
      } catch {
        state.handlerError = error
        hasHandlerFailed.store(true, ordering: .relaxed)
      }
    }
  }
}
