/// Who decides which callers reach a node's ports.
public enum FirewallMode: String, Sendable {
  /// imagegen closes the services' ports to everyone but those in `from`.
  case enabled = "true"
  /// imagegen also closes the ports that no service declares. On NixOS, this is the same as `enabled`.
  case closed
  /// Nothing is closed. On NixOS, the system's firewall is switched off.
  case disabled = "false"
  /// The node's own NixOS modules configure the firewall, and imagegen sets none of its options.
  case modules

  /// Whether imagegen enforces each port's `from`.
  public var isEnforced: Bool { self == .enabled || self == .closed }
}
