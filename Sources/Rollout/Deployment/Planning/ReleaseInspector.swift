internal import Diagnostics
internal import FleetAccess
internal import FleetModel
internal import NodeConnections
internal import RolloutPlanning

/// Asks Nix and the nodes what the next releases are, and what activating them would change.
struct ReleaseInspector: Sendable {
  let fleet: ConnectedFleet
  let flake: FleetFlake
  let options: DeploymentOptions
  let progress: ProgressLog

  private enum SystemResult {
    case preview(SystemPreview)
    case buildError(FlakeError)
    case nodeError(Report)
  }

  private var nixJobs: Int { FleetFlake.concurrencyLimit(jobs: options.jobs) }

  /// Evaluates the system of each NixOS node that has answered, and stores it as the node's release.
  func evaluateSystems(of nodes: inout [FleetNode], snapshot: FleetSnapshot) async -> Report {
    let pendingNodes = nodes.filter { $0.hasRelease && $0.release == nil && snapshot[$0.name] != nil }
    let results = await pendingNodes.mapConcurrently(maxConcurrent: nixJobs) {
      node -> Result<BuiltRelease?, FlakeError> in
      do throws(FlakeError) {
        return .success(try await node.driver.evaluateRelease(of: node.name, in: flake))
      } catch {
        return .failure(error)
      }
    }
    var errors: [Name: FlakeError] = [:]
    for index in nodes.indices {
      switch results[nodes[index].name] {
      case nil: break
      case .success(let release): nodes[index].release = release
      case .failure(let error): errors[nodes[index].name] = error
      }
    }
    var report = FlakeError.report(for: errors, suggestions: fleet.suggestions)
    if pendingNodes.contains(where: { $0.system.output == .nixos }), let warning = flake.unpinnedInputsWarning
    {
      report.add(warning)
    }
    return report
  }

  /// Asks the nodes for a dry run of the bundles that they would get. A machine that is not the node is
  /// skipped.
  func previewBundles(for steps: [Name: DeploymentStep]) async -> [Name: NodePreview] {
    let nodes = steps.values.filter { step in
      step.action == .install && step.answer.map(step.node.identityFindings)?.hasErrors == false
    }.map(\.node)
    let prerequisites = NodePrerequisites.load(for: nodes, store: fleet.secrets)
    return await nodes.mapConcurrently { node -> NodePreview? in
      guard let step = steps[node.name] else { return nil }
      return await progress.whileWaiting(on: node.name, for: "its check of the release") {
        () -> NodePreview? in
        // A plan can do without the installer.
        await node.driver.fetchPreview(
          of: step, options: options, prerequisites: try? prerequisites[node.name]?.get(), shell: fleet.shell)
      }
    }.compactMapValues(\.self)
  }

  /// Reports the nodes whose next firewall would close ssh to the connection of this rollout.
  func findLockouts(in steps: [Name: DeploymentStep]) async -> Report {
    let nodes = steps.values.filter { $0.action == .install && $0.answer != nil }.map(\.node)
    let findings = await nodes.filter { LockoutCheck(node: $0).isNeeded }.mapConcurrently { node -> Report in
      do throws(ConnectionFailure) {
        return LockoutCheck(node: node).report(
          onLoginFrom: try await fleet.shell.fetchLoginAddresses(on: node.host))
      } catch {
        return node.finding(for: error, suggestions: fleet.suggestions)
      }
    }
    return Report(findings)
  }

  /// Dry-runs the activation of each new NixOS system on its node.
  func previewSystems(for steps: [Name: DeploymentStep]) async -> (
    previews: [Name: SystemPreview], findings: Report
  ) {
    let nodes = fleet.nodes.filter { steps[$0.name]?.changesSystem == true }
    let results = await nodes.mapConcurrently(maxConcurrent: nixJobs) { node -> SystemResult? in
      guard let step = steps[node.name] else { return nil }
      return await progress.whileWaiting(on: node.name, for: "a dry run") { () -> SystemResult in
        do throws(ConnectionFailure) {
          return try await previewSystem(for: step)
        } catch {
          return .nodeError(node.finding(for: error, suggestions: fleet.suggestions))
        }
      }
    }
    var previews: [Name: SystemPreview] = [:]
    var buildErrors: [Name: FlakeError] = [:]
    var nodeErrors: [Name: Report] = [:]
    for (name, result) in results.compactMapValues(\.self) {
      switch result {
      case .preview(let preview): previews[name] = preview
      case .buildError(let error): buildErrors[name] = error
      case .nodeError(let report): nodeErrors[name] = report
      }
    }
    var findings = FlakeError.report(for: buildErrors, suggestions: fleet.suggestions)
    findings.merge(Report(nodeErrors))
    return (previews, findings)
  }

  /// Dry-runs the activation of one system. Only the system itself knows what that does, so it is first built
  /// and copied into the node's Nix store if it is not there.
  private func previewSystem(for step: DeploymentStep) async throws(ConnectionFailure) -> SystemResult {
    let node = step.node
    let units = step.action == .install ? node.profile.existingUnits : []
    let files =
      step.action == .install ? node.profile.services.flatMap(\.files).map(\.path.value.description) : []
    if let preview = try await fleet.shell.preview(
      system: step.targetDigest, units: units, files: files, on: node.host)
    {
      return .preview(preview)
    }
    progress.updateWait(on: node.name, reason: "Nix to build its system", logsChange: false)
    do throws(FlakeError) {
      try await flake.buildSystem(of: node.name) { remainingWork in
        progress.updateWait(
          on: node.name, reason: "Nix to build its system: \(remainingWork)", logsChange: false)
      }
    } catch {
      return .buildError(error)
    }
    progress.updateWait(on: node.name, reason: "Nix to copy its system", logsChange: false)
    let silentCaches = try await fleet.shell.findSilentCaches(of: node.host)
    if !silentCaches.isEmpty {
      progress.log(
        "\(node.name): cannot reach the binary cache \(terminalSafe(silentCaches.abridged())), "
          + "so its system is copied from here; `nix.settings.substituters` lists its caches")
    }
    let outcome = try await fleet.shell.copy(
      system: step.targetDigest, to: node.host, usesCaches: silentCaches.isEmpty)
    if outcome.isDone,
      let preview = try await fleet.shell.preview(
        system: step.targetDigest, units: units, files: files, on: node.host)
    {
      return .preview(preview)
    }
    let cause =
      outcome.isDone ? "it has no switch-to-configuration (`system.switch.enable`)" : outcome.message
    return .nodeError(
      node.finding(
        RolloutRules.refused, message: "cannot take the release: \(cause)",
        help: "fix the cause, then run `\(fleet.suggestions.retry)`"))
  }
}
