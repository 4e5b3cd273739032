import Bundles
import Diagnostics
import FleetModel
import Hardening
import SystemdUnits

/// The template whose instances start a service when the mounts of its data are back.
///
/// systemd cancels or stops a service whose mount fails or stops, and never starts it again. Each start of the service
/// brings up an instance, and each stop ends it, unless the stop comes from a mount.
struct MountWatchUnit {
  static let fileName: String = stem + "@.service"
  private static let stem: String = BundleManifest.Unit.mountWatchStem
  private static let startCommand: String = command(running: Resource.awaitMounts)
  private static let stopCommand: String = "-" + command(running: Resource.noteMountStop)

  private let isNixOS: Bool

  /// Returns `nil` if no service of the node needs it.
  init?(_ node: Node) {
    guard node.services.contains(where: { Self.watches($0, on: node) }) else { return nil }
    isNixOS = node.target.isNixOS
  }

  /// Returns whether a service gets an instance. The unit of a NixOS module has no drop-in that could ask for one.
  static func watches(_ service: Service, on node: Node) -> Bool {
    guard !service.writablePaths.isEmpty || !service.state.isEmpty else { return false }
    return service.isGenerated
      || (service.existingUnit?.value.hasSuffix(".service") == true && !node.target.isNixOS)
  }

  /// Adds the line with which a service asks for its instance.
  static func request(for service: Service, in lines: inout UnitLines) {
    let instance = service.isTemplate ? "\(service.unitName.value)@%i.service" : service.unit
    lines.add("Wants", "\(stem)@\(instance)", service.dataPaths.first?.origin ?? service.name.origin)
  }

  var file: UnitFile {
    let origin = Origin.standard("unit.mount-watch")
    var unit = UnitLines()
    unit.add("Description", "Start of %i when its mounts are back", origin)
    for key in ["PartOf", "After"] { unit.add(key, "%i.service", origin) }
    unit.add("StartLimitIntervalSec", "0", origin)

    var service = UnitLines()
    service.add("Type", "exec", origin)
    service.add("RemainAfterExit", "yes", origin)
    service.add("ExecStart", Self.startCommand, origin)
    service.add("ExecStop", Self.stopCommand, origin)
    service.add("User", "root", origin)
    service.add("RuntimeDirectory", Self.stem, origin)
    service.add("RuntimeDirectoryPreserve", "yes", origin)
    // A switch that restarted the instance would make it forget that its service is waiting.
    if isNixOS { service.add(NodeUnits.restartsIfChanged, "false", origin) }
    // It talks only to systemd.
    service.add("PrivateNetwork", "yes", origin)
    service.add(
      Hardening.directives(of: Hardening.firstBootPreset).map {
        $0.key == "RestrictAddressFamilies" ? UnitFile.Directive($0.key, "AF_UNIX", origin) : $0
      })
    return UnitFile(
      name: Self.fileName,
      comments: [
        NodeUnits.comment, "imagegen: ignore-file[LC031] It stays active to see why its service stops.",
      ],
      sections: [UnitFile.Section("Unit", unit.directives), UnitFile.Section("Service", service.directives)])
  }

  /// Returns the command line that runs a script, after the definitions that both scripts use.
  private static func command(running script: String) -> String {
    UnitQuoting.shellCommand(running: Resource.listMounts + script) + " %n %i.service"
  }
}
