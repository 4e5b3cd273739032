public import BootSimulation
public import Diagnostics
internal import FleetModel
internal import Pictures
internal import Pipeline
internal import SystemdUnits
internal import UnitGraphs

/// What `imagegen simulate` is asked about a boot.
public struct SimulateRequest: Sendable {
  public enum Format: String, Sendable {
    case text, json, svg
  }

  public var format = Format.text
  /// The unit to start; without one, what the manager starts at boot.
  public var target: String?
  public var mode = TransactionMode.auto
  /// The mode by its name; another name changes nothing.
  public var modeName: String {
    get { mode.rawValue }
    set { mode = TransactionMode(rawValue: newValue) ?? mode }
  }
  /// The version whose rules count; the node's, or Debian 12's, when `nil`.
  public var systemdVersion: Int?
  /// A file with start times.
  public var estimates: String?
  /// A file about a boot that took place, to compare with.
  public var recorded: String?
  /// The unit whose failure is asked about.
  public var failing: String?
  /// Whether the failure of every unit is asked about.
  public var showsMatrix = false
  /// Whether the order of stopping is asked about.
  public var showsStopOrder = false

  public init() {}

  /// Boots a host, and `other` where the two are to be compared.
  public func answer(for host: HostUnits, comparedWith other: HostUnits?) throws(CommandFailure)
    -> SimulateAnswer
  {
    let record = try recorded.map { path throws(CommandFailure) in try TimesFile.record(path) }
    let estimates = try estimates.map { path throws(CommandFailure) in try TimesFile.estimates(path) }
    let boot = try boot(host, estimates)
    var answer = SimulateAnswer(host: host, boot: boot, version: version(for: host))
    if answer.isWrong, !host.parts.isEmpty {
      // A directory that lacks the target has no boot to refuse.
      answer.isRefusedOnlyTogether = !host.parts.contains { part in
        guard let alone = try? self.boot(part, estimates) else { return false }
        return SimulateAnswer(host: part, boot: alone, version: version(for: part)).isWrong
      }
    }
    if let failing { answer.failure = try impact(of: failing, in: boot) }
    if showsMatrix { answer.matrix = FailureModel(boot.jobs).matrix() }
    if showsStopOrder { answer.stopOrder = StopOrder(boot.jobs) }
    if let other { answer.comparison = (BootComparison(boot, try self.boot(other, estimates)), other.title) }
    answer.record = record
    return answer
  }

  private func version(for host: HostUnits) -> Int {
    systemdVersion ?? host.node?.target.systemdVersion.value ?? 252
  }

  private func boot(_ host: HostUnits, _ estimates: StartEstimates?) throws(CommandFailure) -> Boot {
    let (set, stock) = (host.set, host.stock)
    let target = target ?? (stock.manager == .user ? "default.target" : "multi-user.target")
    // As systemctl has it: a name without a type is a service.
    guard let name = UnitName(target) ?? UnitName(target + ".service") else {
      throw .usage("--target: \(target) is not a valid unit name", help: nil)
    }
    // In a folder that is all there is nothing is enabled but what links enable.
    let graph = UnitGraph(loading: name, of: set, stock: stock, countsInstall: !stock.isClosed)
    guard let node = graph.node(named: name.description),
      ![.missing, .assumed].contains(graph.nodes[node].state)
    else {
      let names = set.units.map(\.name.description) + stock.names
      throw .usage(
        "\(host.title) has no unit \(name)",
        help: Suggestion.nearest(to: target, in: names).map { "did you mean \($0)?" })
    }
    return Boot(
      graph,
      outcomes: BootTransaction.outcomes(
        of: graph, target: node, mode: mode, systemdVersion: version(for: host)),
      estimates: estimates ?? host.node.map(BootForecast.estimates) ?? StartEstimates())
  }

  /// As systemctl has it: a name without a type is a service.
  private func impact(of word: String, in boot: Boot) throws(CommandFailure) -> FailureImpact {
    let model = FailureModel(boot.jobs)
    if let impact = model.impact(of: word) ?? model.impact(of: word + ".service") { return impact }
    throw .usage(
      "--fail: this boot does not start \(word)",
      help: Suggestion.nearest(to: word, in: boot.jobs.names).map { "did you mean \($0)?" }
        ?? "leave out --fail to see the units that it starts")
  }
}
