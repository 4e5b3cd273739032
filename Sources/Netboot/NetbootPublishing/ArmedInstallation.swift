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
  /// Serial numbers of disks that may be wiped without an order of a boot server.
  public var wiped: [String] = []
  /// The tarball with NixOS's installer.
  public var kexec: String?

  public struct Outcome {
    public var report: Report
    public let registry: SourceRegistry
    /// Node, device, serial number and size.
    public var disks: [[String]] = []
    public var isCarriedOut = false
    /// Whether a machine did not answer.
    public var isSilent = false
  }

  public init() {}

  /// - Parameter confirm: Is shown the disks, if no machine was refused.
  public nonisolated(nonsending) func run(
    _ nodes: [String], profiles: String, settings: BuildSettings, confirm: ([[String]]) -> Bool,
    tell: @escaping @Sendable (String) -> Void
  ) async throws(CommandFailure) -> Outcome {
    let selection = try FleetSelection(profiles: profiles, operands: nodes, takesFleets: true).having(
      .installation)
    var outcome = Outcome(report: selection.report.errors, registry: selection.registry)
    guard let part = selection.parts.first, !outcome.report.hasErrors else { return outcome }
    guard selection.parts.count == 1 else {
      throw .usage("--install takes the nodes of one fleet", help: "run it once for each fleet")
    }
    let built = try await FleetBuild(part, registry: selection.registry, settings: settings).run()
    outcome.report = built.report.errors
    guard !outcome.report.hasErrors else { return outcome }
    guard built.secrets.missing == 0 else {
      throw CommandFailure(
        status: .findings, message: "secrets of these nodes are missing",
        help: built.secrets.help)
    }
    var installation = try await FleetInstallation(
      part,
      InstallRequest(out: settings.out, secrets: settings.secrets, pins: pins, wiped: wiped, kexec: kexec))
    outcome.disks = installation.nodes.flatMap { node in
      node.machineDisks.map {
        ["\(node.name.value)", "\($0.device.value)", $0.serial?.value ?? "-", "\($0.size.value)"]
      }
    }
    if !installation.report.hasErrors {
      if installation.nodes.contains(where: \.target.isNixOS), HostProgram.find("nixos-anywhere") == nil {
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
    if outcome.isCarriedOut { await installation.carryOut(tell: tell) }
    await installation.close()
    (outcome.report, outcome.isSilent) = (installation.report, installation.isSilent)
    return outcome
  }
}
