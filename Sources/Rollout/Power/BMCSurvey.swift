public import Diagnostics
public import FleetModel
internal import RolloutPlanning
public import SecretStore

/// The BMCs of some nodes, all asked side by side who they are. Asking switches nothing.
public struct BMCSurvey: Sendable {
  /// systemd gives a service 90 s to stop.
  public static let seconds: Int = 120

  /// In the order of the nodes.
  public private(set) var machines: [ProvenBMC] = []
  /// It has an error for each node with `power` that is not among the machines.
  public private(set) var report: Report = Report()

  /// - Parameters:
  ///   - nodes: Those without `power` are left out.
  ///   - seconds: How long each later step waits for a machine's state, or for a BMC that is busy.
  public init(of nodes: [Node], secrets: SecretStores, pinning: BMCPinning, seconds: Int = Self.seconds)
    async throws(CommandFailure)
  {
    for pin in pinning.given
    where !nodes.contains(where: { pin.isFor($0) && $0.power?.interface == .redfish }) {
      throw .usage(
        "--pin names \(pin.node), which is not one of this command's nodes with a Redfish BMC",
        help: "correct the name, or remove that pin")
    }
    let logins: [BMCLogin] = try self.logins(of: nodes, secrets)
    let redfish: [BMCLogin] = logins.filter { $0.power.interface == .redfish }
    let shown: [Result<BMCPinning.Offer, BMCFailure>] = await redfish.askingEach {
      login throws(BMCFailure) -> BMCPinning.Offer in
      BMCPinning.Offer(login: login, key: try Curl(login: login).shownKey())
    }
    let offers: [BMCPinning.Offer] = successes(among: shown, of: redfish)
    let keys: [String: BMCKey]
    do throws(SecretError) {
      keys = try pinning.trusted(among: offers, secrets: secrets, &report).reduce(into: [:]) {
        $0[$1.login.node.identity] = $1.key
      }
    } catch {
      throw error.failure
    }
    let trusted: [BMCLogin] = logins.filter { $0.power.interface == .ipmi || keys[$0.node.identity] != nil }
    let proofs: [Result<ProvenBMC, BMCFailure>] = await trusted.askingEach {
      login throws(BMCFailure) -> ProvenBMC in
      try ProvenBMC(login, key: keys[login.node.identity], patience: Patience(seconds: seconds))
    }
    machines = successes(among: proofs, of: trusted)
  }

  public subscript(node: Node) -> ProvenBMC? {
    machines.first { $0.node.name.value == node.name.value && $0.node.fleet == node.fleet }
  }

  private mutating func logins(of nodes: [Node], _ secrets: SecretStores) throws(CommandFailure) -> [BMCLogin]
  {
    var gates: [PowerControl.Endpoint: BMCGate] = [:]
    var logins: [BMCLogin] = []
    for node in nodes {
      guard let power = node.power else { continue }
      let store: SecretFolder = secrets.folder(of: node.fleet)
      guard !store.isOfLab else { throw Self.inLab }
      do throws(SecretError) { try store.unlock() } catch { throw error.failure }
      let gate: BMCGate = gates[power.endpoint] ?? BMCGate()
      gates[power.endpoint] = gate
      do throws(BMCFailure) { logins.append(try BMCLogin(of: node, power, in: store, gate: gate)) } catch {
        report.add(error.finding(about: node))
      }
    }
    return logins
  }

  public static func findings(ofNodesWithoutBMC nodes: [Node], severity: Severity) -> Report {
    guard let first = nodes.first else { return Report() }
    let names: String = nodes.map(\.name.value.description).abridged()
    return Report(
      Diagnostic(
        PowerRules.absent, "the profiles name no BMC for \(names)", at: first.name.span,
        help: "add `power: {address: ADDRESS}` to each node that has one", severity: severity))
  }

  public static var inLab: CommandFailure {
    .usage(
      "a lab's hosts have no BMCs, and those of the profiles would switch the real machines",
      help: "to switch a lab's host, see `imagegen lab --help`")
  }

  private mutating func successes<Value>(among results: [Result<Value, BMCFailure>], of logins: [BMCLogin])
    -> [Value]
  {
    var values: [Value] = []
    for (result, login) in zip(results, logins) {
      do throws(BMCFailure) { values.append(try result.get()) } catch {
        report.add(error.finding(about: login.node))
      }
    }
    return values
  }
}
