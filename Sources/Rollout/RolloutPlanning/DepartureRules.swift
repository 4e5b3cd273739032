public import Diagnostics

/// What is said when imagegen leaves a host.
public enum DepartureRules {
  /// A host that `remove` or `eject` does not change.
  public static let hostStays: Rule = Rule(
    "RO132", "host-stays",
    finds:
      "A host that `remove` or `eject` cannot take imagegen off, because it runs NixOS or does not answer.",
    why: """
      Its services, its secrets and its logins stay. That is a warning if `remove` can still take the node out of a \
      cluster.
      """,
    example: "imagegen remove shop/web2  # while it is switched off",
    instead: "start the machine and run that again, or erase its disks and replace its secrets")

  /// A secret that would be lost.
  public static let lastCopy: Rule = Rule(
    "RO133", "last-copy-of-secret",
    finds: "The removal of a node that has a secret which the secret store lacks.",
    why: "The node may have the only copy, and the data that stays may be encrypted with it.",
    example: "imagegen remove shop/db1  # with a secret store that lacks data-key",
    instead: "imagegen secrets recover shop/data-key")

  /// Half a departure.
  public static let unfinished: Rule = Rule(
    "RO134", "unfinished-departure",
    finds: "A node on which `remove` or `eject` was interrupted.",
    why: "It has only a part of its release, so nothing else changes it until that command has ended.",
    example: "imagegen deploy shop  # after a power cut during `imagegen eject web1`",
    instead: "imagegen eject shop/web1")

  /// All of them, in order of code.
  public static let all: [Rule] = [hostStays, lastCopy, unfinished]
}
