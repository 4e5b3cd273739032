internal import BundleReading
internal import Bundles
internal import InstallerCalls

extension IncomingBundle {
  private static let nixOSHelp: String =
    "run `imagegen deploy` to update this node; its bundle is for `verify` and `check`"

  /// Throws if the bundle is for NixOS, and the system already provides one of its files from the Nix store.
  func refuseFilesManagedByNixOS() throws(InstallerError) {
    guard bundle.manifest.isForNixOS else { return }
    for file in bundle.manifest.files {
      guard try context.tree.resolved(file.path)?.hasPrefix("nix/store/") == true else { continue }
      throw InstallerError(
        rule: .managedByNixOS, "NixOS provides this file from the Nix store", subject: file.path,
        help: Self.nixOSHelp)
    }
  }

  /// Warns that installing the bundle of a NixOS node has no effect on its services.
  func warnIfForNixOS() {
    guard bundle.manifest.isForNixOS else { return }
    context.console.log(.warning, "installing a bundle changes no service of NixOS; " + Self.nixOSHelp)
  }
}
