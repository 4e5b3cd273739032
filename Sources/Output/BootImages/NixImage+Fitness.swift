internal import Diagnostics
internal import FleetModel
internal import NetbootEmission
internal import NixOSAnywhere

extension NixImage {
  /// Warns if the node cannot be installed with the flake's common installer, and this image is not the node's own.
  func report(on node: Node, directory: String) -> Report {
    guard node.hasOwnInstaller, !words[0].contains("-nixos-system-\(node.installerName)-") else {
      return Report()
    }
    let link = node.virtualInstallationLink.map { "the \($0.virtualKind ?? "link") \($0.name.value)" }
    guard let need = link ?? node.netboot.firmwareFiles.first?.value else { return Report() }
    return Report(
      Diagnostic(
        NetbootRules.otherInstaller,
        "\(node.name.value) needs \(need), but \(directory) is not its own installer",
        at: node.netboot.image?.span,
        help: "give it a directory that no other node uses; "
          + Self.buildAdvice(for: node, directory: directory),
        node: node.name.value.description))
  }
}
