internal import DebianInstallation
internal import Diagnostics
internal import Encodings
internal import FleetModel
internal import NetbootEmission
internal import SystemAssembly

/// Finds the Debian nodes whose own kernel could not open the arrays that their boot image's kernel creates.
struct InstallerKernelCheck {
  let request: PublishRequest
  /// The plan with the nodes published in it.
  let plan: BootPlan
  /// The root file systems that have been built, by `FLEET/NODE`.
  let roots: [String: DebianRoot]

  /// Returns errors for the nodes that are being armed, and warnings for the others.
  func report(on nodes: [Node], arming armedIdentities: Set<String>) throws(CommandFailure) -> Report {
    var report = Report()
    for node in nodes {
      if let finding = try finding(for: node, isBeingArmed: armedIdentities.contains(node.identity)) {
        report.add(finding)
      }
    }
    return report
  }

  private func finding(for node: Node, isBeingArmed: Bool) throws(CommandFailure) -> Diagnostic? {
    guard let installerKernel = plan.machine(node.name.value, in: node.fleet)?.kernelVersion,
      ArrayFormat.isSupported(byKernel: installerKernel),
      let system = DebianSystem.of(node).value, system.hasArrays
    else { return nil }
    let root = roots[node.identity]
    let builtKernel = try root?.kernelRelease()
    guard let installedKernel = builtKernel ?? system.expectedKernelVersion,
      !ArrayFormat.isSupported(byKernel: installedKernel)
    else { return nil }

    let help: String
    if let root, let builtKernel {
      let command = publishCommand(for: node, kernel: try root.cachedKernel(release: builtKernel))
      help = "run `\(command)`, which uses the node's own kernel" + (isBeingArmed ? ", and arm it again" : "")
    } else {
      let kernel = "debian:\(system.kernelPackage(isVirtual: false))/\(system.apt.suite)"
      help = """
        run `\(publishCommand(for: node, kernel: kernel))`; if apt lacks that package here, arming names a file
        """
    }
    // Until the root is built, one of the profile's repositories may still bring a newer kernel.
    let isCertain = builtKernel != nil || node.repositories.isEmpty
    return Diagnostic(
      SystemRules.unreadableArrays,
      """
      the boot image of \(node.name.value) has Linux \(installerKernel), whose RAID arrays the installed \
      Linux \(installedKernel) cannot open
      """,
      at: node.disk?.layout.span ?? node.name.span, help: help,
      severity: isBeingArmed && isCertain ? .error : .warning, node: node.name.value.description)
  }

  private func publishCommand(for node: Node, kernel: String) -> OfferedCommand {
    let server = request.server.map { ["--server", $0] } ?? []
    return OfferedCommand(
      .publish, ([node.identity, "--to", request.root] + server + ["--kernel", kernel]).map(shellWord))
  }
}
