internal import Bundles
internal import Diagnostics
internal import Encodings
internal import FleetModel
internal import Host
internal import NodeUnits

/// A fleet in a lab, as drills ask and change it: by imagegen's own commands, and at the hosts' consoles.
struct DrilledFleet: Sendable {
  /// A service, and the nodes that run it.
  struct Placement: Sendable {
    let service: Service
    let nodes: [Node]

    var name: Name { service.name.value }
    /// Whether imagegen writes its unit, and that keeps a process running.
    var isOwnDaemon: Bool { service.isGenerated && service.start.kind.value != .oneshot }
  }

  let lab: Lab
  @Indirect private(set) var fleet: Fleet
  let nodes: [Node]
  /// imagegen, with the options that say where the profiles are.
  let program: [String]

  var names: [Name] { nodes.map(\.name.value) }

  /// In order of name.
  var placements: [Placement] {
    fleet.services.keys.sorted().compactMap { name in
      let runners: [Node] = nodes.filter { $0.service(name) != nil }
      return runners.first?.service(name).map { Placement(service: $0, nodes: runners) }
    }
  }

  /// In order of name.
  var groups: [QuorumGroup] { fleet.groups.values.sorted { $0.name.value < $1.name.value } }

  /// Lets a failure of the lab end a drill.
  func change(_ work: (Lab) throws(CommandFailure) -> Void) throws(DrillEnd) {
    do throws(CommandFailure) { try work(lab) } catch { throw .broken(error) }
  }

  // MARK: Commands

  /// The first error of a command.
  struct Failure {
    var code: String?
    let message: String
  }

  /// `nil` if it has succeeded.
  func imagegen(_ words: [String]) async -> Failure? {
    do throws(HostError) {
      // Or `status` and `history` would show a release that had to fail as the operator's.
      let asDrill: [String] = ["sh", "-c", #"IMAGEGEN_OPERATOR='lab drill' exec "$@""#, "sh"]
      let result: HostProgram.Result = try await HostProgram.runAside(
        asDrill + program + ["--format", "json"] + words, seconds: 86_400)
      guard result.status != 0 else { return nil }
      let answer: JSONValue? = try? JSONReader.parse(result.output)
      let error: JSONValue? = answer?["diagnostics"]?.elements?.first { $0["severity"] == .string("error") }
      let message: String? = error?["message"]?.text
      return Failure(
        code: error?["code"]?.text,
        message: String(
          message?.prefix { $0 != "\n" } ?? "imagegen \(words[0]) has ended with \(result.status)"))
    } catch {
      return Failure(message: error.message)
    }
  }

  /// Its first error; `nil` if it has succeeded.
  func deploy(_ variation: Variation?, first: Name? = nil) async -> String? {
    await failure(ofDeploying: variation, first: first)?.message
  }

  func failure(ofDeploying variation: Variation?, first: Name? = nil, options: [String] = []) async
    -> Failure?
  {
    // Without this, deploy does not restart a voter of such a group.
    let interrupted: [String] = groups.filter { !$0.survivesLoss }.flatMap {
      ["--interrupt", "\($0.name.value)"]
    }
    let words: [String] = ["deploy", "\(fleet.name.value)", "--yes"] + options + interrupted
    return await imagegen(
      words + (first.map { ["--canary", "\($0)"] } ?? [])
        + (variation.map { ["--variation", "\($0)"] } ?? []))
  }

  @discardableResult
  func console(of node: Name, _ command: [String]) async -> HostProgram.Result? {
    try? await HostProgram.runAside(lab.console(of: node, command), seconds: 86_400)
  }

  // MARK: Questions

  /// Its active release; `nil` if it has none.
  func release(of node: Name) async -> String? {
    let result: HostProgram.Result? = await console(of: node, ["imagegen-install", "status", "--json"])
    return (try? JSONReader.parse(result?.output ?? []))?["active"]?.text
  }

  func releases() async -> [Name: String] {
    var all: [Name: String] = [:]
    for name in names { all[name] = await release(of: name) }
    return all
  }

  /// What systemd says of units, a line for each.
  func property(_ name: String, of units: [String], on node: Name) async -> [String] {
    let result: HostProgram.Result? = await console(
      of: node, ["systemctl", "show", "--value", "--property", name, "--"] + units)
    return String(decoding: result?.output ?? [], as: UTF8.self).split(separator: "\n").map(String.init)
  }

  /// Why a node is not ready; `nil` if it is.
  func flaw(of node: Name, ignoring ignored: Set<String> = []) async -> String? {
    let result: HostProgram.Result? = await console(
      of: node, ["imagegen-install", "health", "--timeout", "0", "--json"])
    guard let all = UnitHealth.all(in: result?.output ?? []) else { return "\(node) does not answer" }
    return all.first { !$0.isReady && !ignored.contains($0.unit) }.map {
      "\($0.unit) on \(node) is not ready" + ($0.reason.map { " (\($0))" } ?? "")
    }
  }

  // MARK: Waiting

  /// How long a node may take until it is ready: its services may wait for each other.
  var startLimit: TimeSpan {
    let longest: Int? = nodes.map { $0.services.reduce(0) { $0 + $1.start.timeout.value.milliseconds } }.max()
    return TimeSpan(milliseconds: (longest ?? 0) + 10_000)
  }

  /// Asks until there is no flaw, and returns how many milliseconds that took.
  ///
  /// - Parameter occasion: Ends the sentence about a flaw: `after its power cut`.
  @discardableResult
  func wait(_ limit: TimeSpan? = nil, _ occasion: String, for flaw: () async throws(DrillEnd) -> String?)
    async throws(DrillEnd) -> Int
  {
    let (start, limit): (Int, TimeSpan) = (HostClock.milliseconds, limit ?? startLimit)
    while let found = try await flaw() {
      guard HostClock.milliseconds - start < limit.milliseconds else {
        throw .failed("\(found) \(limit) \(occasion)")
      }
      try? await Task.sleep(for: .milliseconds(200))
    }
    return HostClock.milliseconds - start
  }

  /// - Parameter lost: A node that is away. The others are ready, but for groups that cannot do without it.
  @discardableResult
  func waitUntilReady(without lost: Name? = nil, _ occasion: String) async throws(DrillEnd) -> Int {
    let needed: [Name] = groups.filter { !$0.survivesLoss && $0.voters.contains { $0.value == lost } }
      .map(\.service.value)
    let ignored: Set<String> = Set(
      placements.filter { needed.contains($0.name) }.flatMap(\.service.startedUnits))
    return try await wait(nil, occasion) {
      for name in names where name != lost {
        if let found = await flaw(of: name, ignoring: ignored) { return found }
      }
      return nil
    }
  }
}

extension Node {
  func service(_ name: Name) -> Service? { services.first { $0.name.value == name } }
}

extension QuorumGroup {
  /// Whether it has a majority without one of its voters.
  var survivesLoss: Bool { voters.count > majority }
}

extension DrilledFleet {
  /// Returns the ports that the nodes' installers find open although no service declares them, as `NODE: PORT (UNIT)`.
  func undeclaredPorts() async -> [String] {
    var ports: [String] = []
    for node in nodes where node.hasFirewall.value && !node.closesOtherPorts {
      let command = [node.firstBoot.executable.value.description, "status", "--json"]
      let output = await console(of: node.name.value, command)?.output ?? []
      let status = (try? JSONReader.parse(output)).flatMap(InstallerStatus.init)
      let texts =
        status?.undeclaredListeners.map(\.text) ?? ["unknown ports, as its installer does not answer"]
      ports += texts.map { "\(node.name.value): \($0)" }
    }
    return ports
  }
}
