public import Diagnostics

/// What is said when a service gets another node, or a node another address.
public enum MoveRules {
  public static let twoCopies: Rule = Rule(
    "RO160", "data-service-runs-twice",
    finds: "A service with data that would start on its new node while it still runs on the old one.",
    why: "Both copies accept writes, and those that reach the old node are missing on the new one.",
    example: "imagegen deploy web2  # after the service has moved from web1 to web2",
    instead: "imagegen deploy web1 web2")

  public static let missingAddress: Rule = Rule(
    "RO161", "address-not-on-machine",
    finds: "A new address of a node that its machine does not have.",
    why: """
      Other nodes would send their requests there, and still pass their own health checks. This is only a warning where \
      the machine may be behind NAT, or is about to get the address. `--skip ND019` waives it, and the nodes remember that.
      """,
    example: "addresses: {lan: 10.0.0.21}  # while the machine has only 10.0.0.11",
    instead: "ip address add 10.0.0.21/24 dev eth0  # on the node, before the rollout")

  public static let all: [Rule] = [twoCopies, missingAddress]
}
