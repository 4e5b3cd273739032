internal import BundleEmission
internal import Bundles
internal import Diagnostics
internal import Encodings
internal import FleetModel
internal import Host
internal import NodeUnits
internal import SandboxAdvice
internal import SystemdUnits

/// Starts one service with different sandboxes, in the copy of a lab.
///
/// All of the service's nodes try a sandbox together, because the members of a cluster are only healthy together.
struct ServiceTrials: Sendable {
  /// A directory outside its declared ones in which a service has written.
  struct WrittenDirectory: Hashable, Sendable {
    let path: TargetPath
    /// The account that it belonged to, or `nil` if the service has created it.
    let owner: AccountName?
  }

  let lab: Lab
  /// The service on each of its nodes, as the profiles describe it.
  let sandboxes: [ServiceSandbox]

  /// Stops the service, and saves the data with which each trial begins.
  func saveState() async throws(CommandFailure) {
    _ = try await runOnEachNode { _ in ["save"] }
  }

  /// Starts the service as it is installed, unless it runs, and returns the result of the first node on which it fails.
  func start(within limits: StartLimits) async throws(CommandFailure) -> StartResult {
    let outputs = try await runOnEachNode { _ in
      ["start", "\(limits.timeout)", "\(limits.idle)", "\(limits.steady)"]
    }
    let results = outputs.compactMap(StartResult.init)
    guard results.count == outputs.count, let slowest = results.max(by: { $0.startupTime < $1.startupTime })
    else { throw Self.failure("it has printed no result") }
    return results.first { $0.outcome == .ended } ?? results.first { !$0.hasPassed } ?? slowest
  }

  /// Stops the service, restores its data, and installs the unit that the changed profile would generate.
  func install(_ relaxations: [Relaxation]) async throws(CommandFailure) {
    _ = try await runOnEachNode { sandbox in
      let service = ProfileChange(applying: relaxations, to: sandbox.service).service
      var node = sandbox.node
      node.services = node.services.map { $0.name.value == service.name.value ? service : $0 }
      let home = service.workingDirectory.flatMap { UnitQuoting.listWord($0.value.description) } ?? "-"
      return [
        "prepare", ServiceSandbox(service: service, on: node)?.unit.text ?? "",
        service.user.map { "u \($0) - - \(home)" } ?? "",
        NodeUnits.temporaryFiles(for: node).map(\.text).joined(separator: "\n"),
      ]
    }
  }

  /// Stops the service, and returns where it has written since `install(_:)`.
  func findWrittenDirectories() async throws(CommandFailure) -> Set<WrittenDirectory> {
    let lines = try await runOnEachNode { _ in ["written"] }.joined()
    return Set(
      lines.compactMap { line in
        let words = line.split(separator: " ", maxSplits: 1).map(String.init)
        return words.last.flatMap(TargetPath.init).map {
          WrittenDirectory(path: $0, owner: AccountName(words[0]))
        }
      })
  }

  /// Runs a function of try-sandbox.sh on all nodes at once, and returns the lines that each has printed.
  private func runOnEachNode(_ arguments: (ServiceSandbox) -> [String]) async throws(CommandFailure)
    -> [[String]]
  {
    let commands = sandboxes.map { sandbox in
      lab.console(
        of: sandbox.node.name.value,
        ["env"] + Self.variables(for: sandbox) + ["bash", "-c", Resource.trySandbox, "try-sandbox"]
          + arguments(sandbox))
    }
    let results = await commands.sideBySide { command -> Result<HostProgram.Result, HostError> in
      do throws(HostError) {
        return .success(try await HostProgram.runAside(command, seconds: 86_400))
      } catch {
        return .failure(error)
      }
    }
    return try results.map { result throws(CommandFailure) in
      switch result {
      case .failure(let error): throw .environment(error)
      case .success(let run) where run.status == 0: return Self.lines(of: run.output)
      case .success(let run): throw Self.failure(Self.lines(of: run.errors).last ?? "status \(run.status)")
      }
    }
  }

  /// Returns the assignments that describe a service to try-sandbox.sh.
  private static func variables(for sandbox: ServiceSandbox) -> [String] {
    let service = sandbox.service
    let otherPaths = sandbox.node.services.filter { $0.name.value != service.name.value }.flatMap(dataPaths)
    var ownPaths = dataPaths(of: service).filter { !otherPaths.contains($0) }
    // A member whose data is restored has to join its cluster again.
    if service.join != nil { ownPaths.append(sandbox.node.firstBoot.stateDirectory.value) }
    let lists: KeyValuePairs<String, [String]> = [
      "unit_file": [service.unitFileName], "units": service.startedUnits,
      "steps": service.join != nil && sandbox.node.firstBoot.isEnabled.value ? [service.joinUnit] : [],
      "probes": [service.health.live, service.health.ready].compactMap {
        $0.map(BundleManifest.Probe.init)?.operand
      },
      "own_paths": ownPaths, "other_paths": otherPaths,
    ]
    return lists.map { "\($0.key)=\($0.value.joined(separator: "\n"))" }
  }

  /// Returns the directories that a service declares, without those that also hold the system's files.
  private static func dataPaths(of service: Service) -> [String] {
    let written = service.writablePaths.map(\.value).filter { path in
      DataPath.isForData(path.description) && !path.isSharedDirectory
    }
    return service.state.flatMap { ["/var/lib/" + $0.path.value, "/var/lib/private/" + $0.path.value] }
      + written.map(\.description) + [service.runtimeDirectory.map { "/run/" + $0.value }].compactMap(\.self)
  }

  private static func lines(of bytes: [UInt8]) -> [String] {
    String(decoding: bytes, as: UTF8.self).split(separator: "\n").map(String.init)
  }

  private static func failure(_ reason: String) -> CommandFailure {
    CommandFailure(
      status: .environment, message: "cannot try a sandbox in the copy of the lab: \(reason)",
      help: "run `\(imagegen: .labUp)`, and then this command again")
  }
}
