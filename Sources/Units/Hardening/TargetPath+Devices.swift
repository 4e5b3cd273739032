internal import FleetModel

extension TargetPath {
  /// The devices and directories in /dev that `PrivateDevices=` and `DevicePolicy=closed` leave to a service.
  private static let standardDevices: [TargetPath] = [
    "full", "hugepages", "mqueue", "null", "ptmx", "pts", "random", "shm", "tty", "urandom", "zero",
  ].compactMap { TargetPath("/dev/" + $0) }

  /// Whether this path is /dev or lies in it, and a sandbox may keep a service from using it.
  var isRestrictableDevice: Bool {
    (description + "/").hasPrefix("/dev/") && !Self.standardDevices.contains(where: isAtOrBelow)
  }
}
