/// The directories in a node's build output that may hold plain secrets.
public enum SecretDirectories {
  /// Their names.
  public static let names: [String] = ["extra-files", "disk-keys"]
}
