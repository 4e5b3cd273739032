internal import FleetAccess
public import Diagnostics
internal import FleetModel
internal import Host
internal import NodeConnections
internal import NodeUnits
internal import Profiles
internal import RolloutPlanning
internal import Synchronization

/// The journals of running nodes, as one.
public final class FleetJournal: Sendable {
  /// Which entries are wanted.
  public struct Options: Sendable {
    /// A service of the profiles, or a unit with its suffix; `nil` for all services of each node.
    public var serviceOrUnit: String?
    /// Only the last ones of each node.
    public var lineLimit: Int?
    /// A time as journalctl(1) reads it, in UTC.
    public var since: String?
    /// Whether new ones follow until the operator ends it.
    public var follows = false
    public var showsSecrets: Bool = false

    /// Asks for all that the services have written.
    public init() {}
  }

  /// Takes entries in order of time.
  public typealias Reader = @Sendable ([JournalEntry]) throws -> Void

  private struct State {
    var merge: JournalMerge
    var buffers: [LineBuffer]
    /// Of each node's last entry.
    var times: [Int]
    /// What journalctl said on each node's standard error.
    var errors: [[UInt8]]
    var failure: (any Error)?
  }

  /// A node that is this far ahead of the others is not read further.
  private static let lead = 20_000

  private let nodes: [SelectedNode]
  private let choice: Options
  private let reader: Reader
  private let state: Mutex<State>
  private let isBroken = Atomic(false)

  /// - Parameter chosen: Of a fleet, only nodes with the service are asked.
  public init(of chosen: [SelectedNode], options choice: Options, onEntries reader: @escaping Reader) throws {
    let nodes = chosen.filter { Self.units(of: $0.node, choice.serviceOrUnit) != nil }
    if let lacking = chosen.first(where: {
      ($0.isSelectedByName || nodes.isEmpty) && Self.units(of: $0.node, choice.serviceOrUnit) == nil
    }) {
      let names = lacking.node.services.map(\.name)
      throw CommandFailure(
        status: .findings, message: "\(lacking.label) has no service \(choice.serviceOrUnit ?? "")",
        help: (names.isEmpty ? "name" : "use one of \(names.listed), or name")
          + " a unit with its suffix, such as ssh.service")
    }
    (self.nodes, self.choice, self.reader) = (nodes, choice, reader)
    let merge = JournalMerge(
      nodeCount: nodes.count, connectionDeadline: choice.follows ? HostClock.milliseconds + 5000 : .max)
    state = Mutex(
      State(
        merge: merge, buffers: nodes.map { _ in LineBuffer() }, times: nodes.map { _ in 0 },
        errors: nodes.map { _ in [] }))
  }

  /// `nil` if the node lacks the service; none for the whole journal.
  private static func units(of node: FleetNode, _ subject: String?) -> [String]? {
    if let subject, Name(subject) == nil { return [subject] }
    let isMeant = { (name: Name) -> Bool in subject == nil || name.description == subject }
    let services: [FleetNode.Service] = node.services.filter { isMeant($0.name) }
    // A broken profile may have lost the service's instances, or that the node runs it.
    let named: [Name] =
      node.doubts.membership.hasErrors ? [subject.flatMap { Name($0) }].compactMap(\.self) : []
    let inDoubt: [Name] = node.doubts.services.filter(isMeant).union(named).sorted()
    guard subject == nil || !services.isEmpty || !inDoubt.isEmpty else { return nil }
    return services.flatMap { $0.units + [$0.profile.joinUnit, $0.profile.setupUnit] }
      + inDoubt.flatMap { ["\($0).service", "\($0)@*.service"] }
  }

  /// Reads all journals to their end, or until Ctrl-C or until nobody reads the standard output.
  ///
  /// - Parameter tell: Takes the findings of a node as soon as it fails.
  /// - Returns: The findings of all nodes.
  public func read(onNodeFailure tell: @escaping @Sendable (Report) -> Void) async throws -> Report {
    let clock = Task {
      while (try? await Task.sleep(for: .milliseconds(50))) != nil { self.change { _ in } }
    }
    let reports = await nodes.mapAllAtOnce { index, _ in
      let report = await self.read(index)
      if report.hasErrors { tell(report) }
      self.change { $0.merge.markEnded(node: index) }
      return report
    }
    clock.cancel()
    if let failure = state.withLock({ $0.failure }) { throw failure }
    // That is how following ends. Anything else is incomplete, and whoever closed the pipe knows why.
    if HostInterruption.isWanted, !choice.follows {
      throw CommandFailure(
        status: .environment, message: "interrupted before the end of the journals", help: nil)
    }
    return reports.reduce(into: Report()) { $0.merge($1) }
  }

  private var isOver: Bool { isBroken.load(ordering: .relaxed) || HostStream.standardOutput.isAbandoned }

  private func read(_ index: Int) async -> Report {
    let (chosen, node) = (nodes[index], nodes[index].node)
    var attendance = NodeShell.Attendance()
    attendance.isOver = { self.isOver }
    attendance.reader = { piece, stream in self.take(piece, of: stream, from: index) }
    var query = JournalQuery()
    (query.lines, query.since, query.follows) = (choice.lineLimit, choice.since, choice.follows)
    query.showsSecrets = choice.showsSecrets
    do throws(ConnectionFailure) {
      let shell: NodeShell = choice.showsSecrets ? chosen.shell : try await chosen.makeRedactingShell()
      let result = try await shell.attended(attendance).showJournal(
        query, units: Self.units(of: node, choice.serviceOrUnit) ?? [], on: node.host)
      guard result.status != 0 else { return Report() }
      let said = String(decoding: state.withLock { $0.errors[index] }, as: UTF8.self)
      let reason =
        PlainText.sanitized(said).split(separator: "\n").last.map(String.init)
        ?? "exit status \(result.status)"
      return node.finding(RolloutRules.task, message: "failed in journalctl: \(reason)", help: nil)
    } catch {
      return error == .interrupted ? Report() : node.finding(for: error, suggestions: chosen.suggestions)
    }
  }

  /// On the thread that reads this node's ssh.
  private func take(_ piece: [UInt8], of stream: HostStream, from index: Int) {
    guard stream == .standardOutput else {
      return state.withLock { $0.errors[index] = ($0.errors[index] + piece).suffix(4096) }
    }
    change { state in
      for line in state.buffers[index].takeLines(afterAppending: piece) {
        guard !line.isEmpty else {
          state.merge.markCaughtUp(node: index)
          continue
        }
        let entry = JournalEntry(line, node: nodes[index].label, previousTime: state.times[index])
        state.times[index] = entry.microseconds
        state.merge.add(entry, fromNode: index, at: HostClock.milliseconds)
      }
    }
    while state.withLock({ $0.merge.pendingCount(ofNode: index) }) > Self.lead, !isOver,
      !HostInterruption.isWanted
    {
      HostMachine.pause(milliseconds: 20)
    }
  }

  /// Changes the state, and passes on what is due then.
  private func change(_ body: (inout State) -> Void) {
    state.withLock { state in
      body(&state)
      let entries = state.merge.removeDueEntries(at: HostClock.milliseconds)
      guard !entries.isEmpty, state.failure == nil else { return }
      do { try reader(entries) } catch {
        state.failure = error
        isBroken.store(true, ordering: .relaxed)
      }
    }
  }
}
