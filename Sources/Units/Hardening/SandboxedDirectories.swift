/// The directories that a directive replaces or hides.
public enum SandboxedDirectories {
  public static let all: KeyValuePairs<String, String> = [
    "/home": "ProtectHome", "/root": "ProtectHome", "/run/user": "ProtectHome", "/tmp": "PrivateTmp",
    "/var/tmp": "PrivateTmp",
  ]

  /// Returns the directive that hides a path, if that lies inside one of the directories.
  public static func directive(hiding path: String) -> String? {
    all.first { path.hasPrefix($0.key + "/") }?.value
  }
}
