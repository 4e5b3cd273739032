public import FleetModel

/// One change to a service's profile that lets its program do more.
public enum Relaxation: Hashable, Sendable {
  /// Chooses the preset with this name.
  case preset(String)
  /// Turns off a directive, or gives it the value that restricts least.
  case lifting(Restriction)
  /// Allows one more item in a directive that is a list.
  case adding(String, to: String)
  /// Takes one item out of a directive that is a list.
  case removing(String, from: String)
  /// Drops the exception with this key, by which the profile has tightened its preset.
  case droppingException(String)
  /// Runs the service as a static user.
  case user(AccountName)
  /// Adds a directory to `writes`.
  case writes(TargetPath)
  /// Gives the service a directory with this name in /run.
  case runtimeDirectory(String)
  /// Sets HOME to the first state directory, and declares one if there is none.
  case home

  /// Allows a system call, or a group of them.
  public static func systemCalls(_ name: String) -> Self { .adding(name, to: "SystemCallFilter") }

  /// Allows sockets of one family.
  public static func addressFamily(_ name: String) -> Self { .adding(name, to: "RestrictAddressFamilies") }

  /// Grants a capability, with all that it needs to take effect.
  public static func capability(_ name: String) -> Self { .adding(name, to: "AmbientCapabilities") }
}
