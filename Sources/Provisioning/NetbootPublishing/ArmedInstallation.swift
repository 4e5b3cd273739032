public import Building
public import DebianInstallation
public import Diagnostics
public import DiskGuard
internal import FleetModel
internal import Host
public import MachineInstallation
package import Pipeline
internal import Profiles

/// What follows arming, for machines that need secrets to be installed: build the nodes, check the machines, ask, install.
public struct ArmedInstallation {
  /// Fingerprints of the installers' host keys, by node.
  public var pins: [String: String] = [:]
  /// Serial numbers or sizes of disks that may be wiped without an order of a boot server.
  public var wiped: [String] = []
  /// The tarball with NixOS's installer.
  public var kexec: String?
  /// For Debian over a running Linux.
  public var root = RootOptions()
  /// For the nodes of a fleet with `flake`.
  public var files: PassedFiles = .init()

  public struct Outcome {
    public var report: Report
    public let registry: SourceRegistry
    public var disks: [OrderedDisk] = []
    /// Of machines that run a system: node, subject, what the machine has, what the profile says.
    public var comparison: [[String]] = []
    /// Nodes that run now and wait for their secrets and release, as `FLEET/NODE`.
    public var started: [String] = []
    public var isCarriedOut = false
    /// Whether a machine did not answer.
    public var isSilent = false
  }

  package static let noNixosAnywhere: CommandFailure = CommandFailure(
    status: .environment, message: "nixos-anywhere is not installed",
    help: "run this in `nix shell nixpkgs#nixos-anywhere`")

  public init() {}

  /// Builds the nodes of the only fleet, with all of their secrets, and returns the errors.
  package nonisolated(nonsending) static func build(
    _ part: FleetSelection.Part, of selection: FleetSelection, _ settings: BuildSettings
  ) async throws(CommandFailure) -> Report {
    guard selection.parts.count == 1 else {
      throw .usage("install takes the nodes of one fleet", help: "run it once for each fleet")
    }
    guard !part.context.fleet.hasOwnFlake else {
      return FleetChecking.report(on: part.nodes, in: part.context).errors
    }
    let built = try await FleetBuild(part, registry: selection.registry, settings: settings).run()
    // The command has shown the warnings about the profiles. The others are about the output and the store.
    for finding in built.report.only(.warning).sorted where finding.span == nil {
      settings.tell("warning: " + finding.message)
    }
    guard built.report.hasErrors || built.secrets.missing == 0 else {
      throw CommandFailure(
        status: .findings, message: "secrets of these nodes are missing", help: built.secrets.help)
    }
    return built.report.errors
  }

  /// - Parameters:
  ///   - compare: Is shown the outcome's `comparison`, unless that is empty.
  ///   - confirm: Is shown the disks, if no machine was refused.
  public nonisolated(nonsending) func run(
    _ nodes: [String], profiles: String, settings: BuildSettings, compare: ([[String]]) -> Void,
    confirm: ([OrderedDisk]) -> Bool,
    tell: @escaping @Sendable (String) -> Void
  ) async throws(CommandFailure) -> Outcome {
    let selection = try FleetSelection(profiles: profiles, operands: nodes, takesFleets: true)
    var outcome = Outcome(report: selection.report.errors, registry: selection.registry)
    guard let part = selection.parts.first, !outcome.report.hasErrors else { return outcome }
    let ownSystems = try OwnSystems(of: part, files: files, secrets: settings.secrets, out: settings.out)
    outcome.report = try await Self.build(part, of: selection, settings)
    if let ownSystems, !outcome.report.hasErrors {
      let nodes = part.nodes.compactMap { FleetLoading.node($0, in: part.context).value?.node }
      outcome.report = await ownSystems.check(nodes, tell: tell)
    }
    guard !outcome.report.hasErrors else { return outcome }
    var request = InstallRequest(
      out: settings.out, secrets: settings.secrets, pins: pins, wiped: wiped, kexec: kexec)
    (request.root, request.jobs, request.ownSystems) = (root, settings.jobs, ownSystems)
    var installation = try await FleetInstallation(part, request)
    outcome.comparison = installation.comparison
    if !outcome.comparison.isEmpty { compare(outcome.comparison) }
    if root != RootOptions(), !installation.report.hasErrors, installation.takenOver.isEmpty {
      await installation.close()
      let option: String = root.mirror == nil ? "--allow-key" : "--mirror"
      throw .usage("\(option) has no effect on machines that wait in an installer", help: "remove \(option)")
    }
    outcome.disks = installation.disks
    if !installation.report.hasErrors {
      if !installation.nixSystems.isEmpty, HostProgram.find("nixos-anywhere") == nil {
        await installation.close()
        throw Self.noNixosAnywhere
      }
      await installation.evaluate(part.context.fleet)
    }
    if !installation.report.hasErrors {
      // The report is shown only after the installation.
      for warning in installation.report.diagnostics { tell(warning.message) }
      outcome.isCarriedOut = confirm(outcome.disks)
    }
    do throws(CommandFailure) {
      if outcome.isCarriedOut { outcome.isCarriedOut = try await installation.carryOut(tell: tell) }
    } catch {
      await installation.close()
      throw error
    }
    if outcome.isCarriedOut, !installation.report.hasErrors {
      outcome.started = installation.takenOver.map(\.identity)
    }
    await installation.close()
    (outcome.report, outcome.isSilent) = (installation.report, installation.isSilent)
    return outcome
  }
}
