public import FleetModel

extension TargetPath {
  private static let sharedDirectories: Set<String> = [
    "/", "/etc", "/home", "/mnt", "/opt", "/root", "/run", "/srv", "/usr", "/var", "/var/cache", "/var/lib",
    "/var/log", "/var/run", "/var/spool",
  ]

  /// Whether this directory belongs to root and serves many programs, so that no service can have it for itself.
  public var isSharedDirectory: Bool { Self.sharedDirectories.contains(description) }
}
