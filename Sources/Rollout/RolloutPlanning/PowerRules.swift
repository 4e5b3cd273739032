public import Diagnostics

/// What is said of BMCs.
public enum PowerRules {
  public static let silent: Rule = Rule(
    "RO180", "bmc-silent", finds: "A BMC that does not answer, or whose answer to a reset was lost.",
    why: "imagegen cannot tell what the machine does. A second reset could hit it while it starts.",
    example: "power: {address: 10.0.9.11}  # in a network that this machine does not reach",
    instead: "power: {address: 10.0.9.11, via: operator@bastion.my.example}")

  public static let key: Rule = Rule(
    "RO181", "bmc-key", finds: "A Redfish BMC whose key is not the one in `secrets/FLEET/bmc_keys`.",
    why: "Whoever answers at that address would get the password.",
    example: "imagegen power status node01", instead: "imagegen power status node01 --pin node01=sha256//…")

  public static let login: Rule = Rule(
    "RO182", "bmc-login", finds: "A password that the secret store lacks, or that the BMC refuses.",
    why: "A BMC locks an account after a few wrong passwords, so imagegen tries only once.",
    example: "imagegen power status node01", instead: "imagegen secrets set bmc --node node01")

  public static let identity: Rule = Rule(
    "RO183", "bmc-identity", finds: "A BMC that does not prove to have the node's machine.",
    why: "With a wrong address, the command would switch another machine.",
    example: "power: {address: 10.0.9.12}  # the BMC of the next machine",
    instead: "power: {address: 10.0.9.11}")

  public static let failed: Rule = Rule(
    "RO184", "bmc-failed",
    finds: "A BMC that refuses a request, answers in an unknown way, or does not reach the state in time.",
    why: "The machine may not be in the state that the operator asked for.",
    example: "imagegen power off node01  # whose system hangs", instead: "imagegen power off node01 --hard")

  public static let absent: Rule = Rule(
    "RO185", "no-bmc", finds: "A node without `power.address` in a command that needs its BMC.",
    why: "imagegen can neither ask nor switch that machine.", example: "power: {protocol: redfish}",
    instead: "power: {protocol: redfish, address: 10.0.9.11, user: admin, secret: bmc}")

  public static let boot: Rule = Rule(
    "RO186", "boot-override", .warning, finds: "A `--boot` that does not apply to exactly one start.",
    why: "A machine that is on already does not start, and some BMCs keep the device for later starts.",
    example: "imagegen power on node01 --boot disk  # which is on",
    instead: "imagegen power reset node01 --boot disk")

  /// All of them, in order of code.
  public static let all: [Rule] = [silent, key, login, identity, failed, absent, boot]
}
