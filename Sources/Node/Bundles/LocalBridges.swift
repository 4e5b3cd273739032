/// The names of the bridges through which containers and guests reach their own host.
public enum LocalBridges {
  /// How container engines and hypervisors begin these names.
  public static let prefixes: [String] = ["docker", "podman", "cni", "virbr", "lxcbr", "lxdbr", "incusbr"]

  /// How Docker begins the names of further networks. The hexadecimal digit tells them from uplinks such as `br-lan`.
  public static let dockerNetworkPrefixes: [String] = (0..<16).map { "br-" + String($0, radix: 16) }

  public static func contains(_ interface: String) -> Bool {
    (prefixes + dockerNetworkPrefixes).contains { interface.hasPrefix($0) }
  }
}
