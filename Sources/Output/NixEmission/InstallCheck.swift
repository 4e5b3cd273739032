internal import Diagnostics
internal import DiskPlanning
internal import FleetModel

/// What would stop an installation that nobody watches, or leave a node that does not start, and is neither of the
/// layout nor of the configuration.
enum InstallCheck {
  /// The netboot image and the kexec image of NixOS unpack into memory; field reports have them killed below this.
  private static let memory = ByteCount(bytes: 2 << 30)
  /// A kernel, its modules, firmware and systemd take about as much.
  private static let system = ByteCount(bytes: 2 << 30)

  static func report(on node: Node) -> Report {
    var report = Report()
    let name = node.name.value.description
    if !node.outputs.contains(.extraFiles), let first = node.deliveries.first {
      let count = node.deliveries.count == 1 ? "a secret" : "\(node.deliveries.count) secrets"
      report.add(
        Diagnostic(
          .undeliveredSecrets, "\(name) needs \(count) that no output delivers", at: node.name.span,
          related: first.path.span.map { [Label("one of them is \(first.path.value)", at: $0)] } ?? [],
          help: "add extra-files to its outputs", node: name))
    }
    let memory = node.machine.memory
    if node.outputs.contains(.vm), memory.value < Self.memory {
      report.add(
        Diagnostic(
          .installerMemory, "\(memory.value) of memory is not enough for the installer",
          at: memory.span ?? node.name.span,
          help: "set the machine's memory to at least 2GiB", node: name))
    }
    if let firmware = node.disk?.firmware, firmware.value.hasBIOS,
      node.target.architecture.value.rawValue != "x86_64"
    {
      report.add(
        Diagnostic(
          .systemDoesNotFit, "\(node.target.architecture.value.rawValue) machines have no BIOS",
          at: firmware.span,
          help: "set `firmware: uefi`", node: name))
    }
    report.merge(store(of: node))
    return report
  }

  private static func store(of node: Node) -> Report {
    let holder = SystemMounts.holder(of: "/nix/store", among: node.disk?.mountedVolumes ?? [])
    guard let size = holder?.size, case .bytes(let bytes) = size.value, bytes < system else {
      return Report()
    }
    return Report(
      Diagnostic(
        .systemDoesNotFit, "\(bytes) is too small for the Nix store", at: size.span,
        help: "give the volume 10GiB or more: each update adds a system", severity: .warning,
        node: node.name.value.description))
  }
}
