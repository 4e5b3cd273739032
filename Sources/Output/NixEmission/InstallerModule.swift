internal import Diagnostics
internal import FleetModel

/// `installer.nix`: what a node's own netboot installer has besides the node's network.
struct InstallerModule {
  static let fileName: String = "installer.nix"

  let node: Node

  var expression: NixExpression {
    let origin = Origin.standard("nixos.installer")
    let architecture = node.target.architecture
    var module = NixSet()
    module.add(["nixpkgs", "hostPlatform"], to: .literal(architecture.value.nixSystem), architecture.origin)
    module.add(["system", "name"], to: .literal(node.installerName), origin)
    module.explain("`imagegen publish` recognises the image by this name.")
    module.add("boot", "kernelModules", list: node.bootModules + node.kernelModules)
    if let firmware = node.netboot.firmwareFiles.first {
      module.add(
        ["hardware", "enableRedistributableFirmware"],
        to: .apply(.reference("lib", "mkForce"), [.boolean(true)]), firmware.origin)
    }
    if let ports = node.access.listeningPorts {
      module.add(
        ["services", "openssh", "ports"], to: .list(ports.value.map(NixExpression.integer)), ports.origin)
    }
    module.add("users", "users", "root", "openssh", "authorizedKeys", "keys", list: node.access.allKeys)
    guard !node.netboot.firmwareFiles.isEmpty else { return .set(module) }
    return .function(.attributes(["lib"], isOpen: true), .set(module))
  }
}
