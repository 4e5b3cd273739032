internal import DebianInstallation
internal import Diagnostics
internal import DiskPlanning
internal import Encodings
internal import FleetModel

/// Why a node gets no disk image.
extension Obstacle {
  /// What rules out any image of Debian, before the layout is looked at.
  init?(system subject: ImageRequest.Subject) {
    let node: Node = subject.node
    if let flake = subject.ownFlake {
      let name: String = node.ownConfiguration?.value ?? node.name.value.description
      let target: String = "\(flake)#nixosConfigurations.\(name).config.system.build.diskoImages"
      self.init(
        "it runs NixOS, whose images disko makes", node.target.system.span,
        "run `nix build \(shellWord(target))`")
    } else if node.target.isNixOS {
      // disko's image builder renames the disks, which the disk guard refuses.
      self.init(
        "it runs NixOS, and imagegen makes only images of Debian", node.target.system.span,
        "start the machine with any Linux, and run `\(imagegen: .install, node.identity)`")
    } else {
      self.init(architectureOf: node)
    }
  }

  /// What only a running kernel or root can make. The installer has both.
  static func needingInstaller(_ node: Node, _ request: DiskRequest, _ plan: DiskPlan) -> [Obstacle] {
    var found: [Obstacle] = []
    func add(_ reason: String, _ span: Span?) {
      guard !found.contains(where: { $0.reason == reason }) else { return }
      let help: String = "run `\(imagegen: .image, node.identity, "--format", "iso")`, and install from that"
      found.append(Obstacle(reason, span ?? request.layout.span, help))
    }
    if !plan.arrays.isEmpty { add("only a running kernel can create RAID arrays", nil) }
    if !plan.volumeGroups.isEmpty { add("only a running kernel can create LVM volumes", nil) }
    for content in plan.contents {
      if case .encrypted(let luks) = content {
        add("every copy of it would have the same LUKS key", luks.name.span)
      }
      guard case .fileSystem(let system) = content else { continue }
      let format: String = system.format.value
      guard let kind = ImageFileSystem(rawValue: format) else {
        add("only root can fill \(format)", system.format.span)
        continue
      }
      if let argument = kind.firstRefused(of: system.arguments) {
        add("imagegen does not pass \(argument.value) to mkfs.\(format) on this host", argument.span)
      }
    }
    return found
  }
}
