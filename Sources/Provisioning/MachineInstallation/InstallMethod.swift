internal import FleetModel

/// What installs a node's system on a machine.
enum InstallMethod {
  /// nixos-anywhere, from the operator's machine. It needs an installer that runs already, and brings the store's host key.
  case nixosAnywhere
  /// The Debian installer of imagegen's boot image, on the machine. ssh can bring it to any running Linux, whose host key
  /// and account then let the operator in.
  case ownInstaller

  var takesOverRunningSystems: Bool { self == .ownInstaller }
}

extension Node {
  var installMethod: InstallMethod { target.isNixOS ? .nixosAnywhere : .ownInstaller }
}
