public import Building
public import Diagnostics
internal import FleetModel
internal import Host
internal import MachineInstallation
internal import Pipeline
internal import Profiles

/// What follows arming, for machines that need secrets to be installed: build the nodes, check the machines, ask, install.
public struct ArmedInstallation {
  /// Fingerprints of the installers' host keys, by node.
  public var pins: [String: String] = [:]
  /// Serial numbers or sizes of disks that may be wiped without an order of a boot server.
  public var wiped: [String] = []
  /// The tarball with NixOS's installer.
  public var kexec: String?
  /// A URL or a file of apt sources, for Debian over a running Linux.
  public var mirror: String?

  public struct Outcome {
    public var report: Report
    public let registry: SourceRegistry
    /// Node, device, serial number and size.
    public var disks: [[String]] = []
    /// Of machines that run a system: node, subject, what the machine has, what the profile says.
    public var comparison: [[String]] = []
    /// Nodes that run now and wait for their secrets and release, as `FLEET/NODE`.
    public var started: [String] = []
    public var isCarriedOut = false
    /// Whether a machine did not answer.
    public var isSilent = false
  }

  public init() {}

  /// - Parameters:
  ///   - compare: Is shown the outcome's `comparison`, unless that is empty.
  ///   - confirm: Is shown the disks, if no machine was refused.
  public nonisolated(nonsending) func run(
    _ nodes: [String], profiles: String, settings: BuildSettings, compare: ([[String]]) -> Void,
    confirm: ([[String]]) -> Bool,
    tell: @escaping @Sendable (String) -> Void
  ) async throws(CommandFailure) -> Outcome {
    let selection = try FleetSelection(profiles: profiles, operands: nodes, takesFleets: true).having(
      .installation)
    var outcome = Outcome(report: selection.report.errors, registry: selection.registry)
    guard let part = selection.parts.first, !outcome.report.hasErrors else { return outcome }
    guard selection.parts.count == 1 else {
      throw .usage("install takes the nodes of one fleet", help: "run it once for each fleet")
    }
    let built = try await FleetBuild(part, registry: selection.registry, settings: settings).run()
    outcome.report = built.report.errors
    guard !outcome.report.hasErrors else { return outcome }
    guard built.secrets.missing == 0 else {
      throw CommandFailure(
        status: .findings, message: "secrets of these nodes are missing",
        help: built.secrets.help)
    }
    var request = InstallRequest(
      out: settings.out, secrets: settings.secrets, pins: pins, wiped: wiped, kexec: kexec)
    (request.mirror, request.jobs) = (mirror, settings.jobs)
    var installation = try await FleetInstallation(part, request)
    outcome.comparison = installation.comparison
    if !outcome.comparison.isEmpty { compare(outcome.comparison) }
    if mirror != nil, !installation.report.hasErrors, installation.takenOver.isEmpty {
      await installation.close()
      throw .usage("--mirror has no effect on machines that wait in an installer", help: "remove --mirror")
    }
    outcome.disks = installation.nodes.flatMap { node in
      node.machineDisks.map {
        ["\(node.name.value)", "\($0.device.value)", $0.serial?.value ?? "-", "\($0.size.value)"]
      }
    }
    if !installation.report.hasErrors {
      if !installation.nixSystems.isEmpty, HostProgram.find("nixos-anywhere") == nil {
        await installation.close()
        throw CommandFailure(
          status: .environment, message: "nixos-anywhere is not installed",
          help: "run this in `nix shell nixpkgs#nixos-anywhere`")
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
