public import Bundles
internal import Encodings
internal import Host

/// A twin of a service, as try-twin.sh takes it.
public struct TwinOrder: Sendable {
  /// The units of twin, service and keeper, and the keeper's directory.
  public let names: (twin: String, original: String, keeper: String, home: String)
  /// Its `units`, and the `files` that take the place of the release's.
  public var archive: TarArchive = TarArchive()
  /// See `TwinUnits.inputs`.
  public var inputs: [String] = []
  public var ports: [BundleManifest.Port] = []
  /// All of them hold for a twin that is ready.
  public var probes: [BundleManifest.Probe] = []
  /// Holds for a twin that is not worth waiting for.
  public var broken: BundleManifest.Probe?
  public var hasState: Bool = false

  public init(twin: String, original: String, keeper: String, home: String) {
    names = (twin, original, keeper, home)
  }

  /// What came of it.
  public enum Verdict: Sendable {
    case ready
    case failed(reason: String, journal: [String])
    /// The node could not run a twin.
    case untried(reason: String)
  }
}

extension NodeShell {
  /// No program of the script ends with it.
  private static let twinFailed: Int32 = 90
  private static let twinWaits: [UInt8] = Array("waiting ".utf8)

  /// Runs a twin from the staged release, until it has stayed ready or has failed.
  public func run(_ order: TwinOrder, release: String, _ wait: HealthWait, on host: RemoteHost)
    async throws(ConnectionFailure) -> TwinOrder.Verdict
  {
    let connections: [BundleManifest.Probe] = order.ports.filter { $0.transport == "tcp" }.map { port in
      var probe: BundleManifest.Probe = BundleManifest.Probe(.tcp(port: port.number), quorum: nil)
      probe.address = port.address
      return probe
    }
    let values: KeyValuePairs<String, [String]> = [
      "release": [release], "keeper": [order.names.keeper], "home": [order.names.home],
      "twin": [order.names.twin],
      "original": [order.names.original], "seconds": ["\(wait.seconds)"], "steady": ["\(wait.steady)"],
      "failed": ["\(Self.twinFailed)"], "ports": order.ports.map { "\($0.transport) \($0.number)" },
      "connections": connections.map(\.operand), "inputs": order.inputs,
      "probes": order.probes.map(\.operand),
      "broken": [order.broken?.operand ?? ""], "has_state": [order.hasState ? "yes" : ""],
    ]
    let assignments: String = values.map { "\($0.key)=\(shellWord($0.value.joined(separator: "\n")))\n" }
      .joined()
    let result: HostProgram.Result = try await run(
      assignments + Self.blanking(on: host) + Resource.tryTwin, input: order.archive.bytes, on: host,
      seconds: wait.seconds + wait.steady + 600
    ) { line in
      guard line.starts(with: Self.twinWaits), line.count > Self.twinWaits.count else { return }
      let text: String = String(decoding: line.dropFirst(Self.twinWaits.count), as: UTF8.self)
      wait.listener(WaitReason(unit: order.names.twin, text: text))
    }
    let said: [String] = result.output.textLines.filter { !$0.isEmpty }
    switch result.status {
    case 0: return .ready
    case Self.twinFailed: return .failed(reason: said.first ?? "", journal: Array(said.dropFirst()))
    default:
      let errors: [[UInt8]] = result.errors.split(separator: 10).map(Array.init)
      return .untried(
        reason: Outcome(status: result.status, log: errors.filter { !$0.starts(with: Self.twinWaits) })
          .message)
    }
  }
}
