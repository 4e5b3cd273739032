/// The name of each command, in the order of the help. `InstallerCommand` adds the options and runs it.
enum CommandName: String, CaseIterable {
  case verify, check, plan, missing, stage, install, confirm, secrets, rollback, releases
  case upgrade, restart, restore, restored, fill, view, probe, hold, status, attest, blank
  case recover, gc, remove, eject, kexec
  case detect, health, join, bootstrap, setup
  case clusterHealth = "cluster-health"

  /// The operands that a command takes.
  struct Operands {
    /// Their name in the help.
    let placeholder: String
    let allowedCount: ClosedRange<Int>
    /// The end of the error message "COMMAND takes ...".
    let description: String
  }

  private static let operandLimit: Int = 4096

  var operands: Operands {
    let oneOrMore = 1...Self.operandLimit
    return switch self {
    case .missing, .secrets, .rollback, .releases, .upgrade, .status, .attest, .recover, .gc, .remove, .eject,
      .detect, .clusterHealth:
      Operands(placeholder: "", allowedCount: 0...0, description: "no operand")
    case .verify, .stage, .install:
      Operands(placeholder: "BUNDLE", allowedCount: 1...1, description: "one bundle")
    case .check, .plan: Operands(placeholder: "BUNDLE", allowedCount: 0...1, description: "one bundle")
    case .confirm, .view: Operands(placeholder: "RELEASE", allowedCount: 1...1, description: "one release")
    case .restart: Operands(placeholder: "UNIT...", allowedCount: oneOrMore, description: "units")
    case .restore, .restored:
      Operands(placeholder: "DATA...", allowedCount: oneOrMore, description: "directories or units")
    case .fill: Operands(placeholder: "PATH...", allowedCount: oneOrMore, description: "paths")
    case .probe: Operands(placeholder: "JSON...", allowedCount: 1...64, description: "probes")
    case .hold: Operands(placeholder: "RUN", allowedCount: 0...1, description: "one run")
    case .blank:
      Operands(
        placeholder: "PATH...", allowedCount: 0...Self.operandLimit,
        description: "up to \(Self.operandLimit) paths")
    case .kexec:
      Operands(
        placeholder: "FILE...", allowedCount: 1...3,
        description: "a kernel, an initrd and a command line, or `start`")
    case .health: Operands(placeholder: "STEP", allowedCount: 0...1, description: "one step")
    case .join, .bootstrap, .setup:
      Operands(placeholder: "STEP", allowedCount: 1...1, description: "one step")
    }
  }

  /// The command's description in the help.
  var summary: String {
    switch self {
    case .verify: "check signature, manifest and all digests; writes nothing"
    case .check: "check whether this node can run the bundle; writes nothing"
    case .plan: "show what `install` would change; writes nothing"
    case .missing: "print those digests of standard input whose content no kept release has"
    case .stage: "verify, check and write the release, and do not switch to it"
    case .install: "verify, check, install and start the release; roll back if a service fails"
    case .confirm: "keep the release that `install --confirm-within` installed"
    case .secrets: "replace secrets of the active release with those in --from DIR"
    case .rollback: "return to the previous release, or --to another one; secrets stay"
    case .releases: "list the releases that this node keeps for a rollback"
    case .upgrade: "upgrade the node's packages, and restart nothing"
    case .restart: "restart units of the active release, and wait for their liveness checks"
    case .restore: "print which of these wait for a restore, and empty their directories"
    case .restored: "give restored data to its services, and let them start"
    case .fill: "render files of the active release that have secrets or kept lines"
    case .view: "show the staged release at its paths, in a mount namespace of your own"
    case .probe: "run these health checks once; print why one fails, and exit with 1"
    case .hold: "take or renew the lease of this node for --for TIME; --end RUN ends it"
    case .status: "show the active release"
    case .attest: "show what differs from the signed release"
    case .blank: "copy standard input without the secrets that the node keeps, or has at PATH"
    case .recover: "finish or undo an interrupted run, and start services that should run"
    case .gc: "delete releases other than the active and the previous one"
    case .remove: "stop the services, and delete releases, secrets and this program"
    case .eject: "turn the active release into plain files, and uninstall this program"
    case .kexec: "load KERNEL INITRD COMMAND-LINE; `kexec start` starts it without a shutdown"
    case .detect: "first boot: exit with 0 to bootstrap, 1 to join, 2 if misconfigured"
    case .health: "wait until a service is healthy, or all without STEP; exits with 0, or 1 on timeout"
    case .join: "join the cluster; exits with 0 if joined, 1 if not, 2 if already a member"
    case .bootstrap: "wait for the cluster that this node forms; same exit status as join"
    case .setup: "create first accounts and tokens, once"
    case .clusterHealth: "check every endpoint, membership and quorum"
    }
  }

  /// Whether `status` reports the command's outcome as that of the last run.
  var isRecordedAsLastRun: Bool {
    switch self {
    case .stage, .install, .confirm, .secrets, .rollback, .upgrade, .restart, .restore, .restored, .recover:
      true
    default: false
    }
  }
}
