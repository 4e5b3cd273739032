internal import CommandLineKit

/// The options of all jobs on running nodes.
enum RolloutOptions {
  static let all: OptionSpec = OptionSpec("all", short: "a", help: "all nodes of all fleets")
  static let fleet: OptionSpec = OptionSpec("fleet", .one("FLEET"), help: "all nodes of this fleet")

  /// Those that a job reads.
  static func of(_ job: RolloutJob) -> [OptionSpec] {
    let names: Set<String> = Set(job.options)
    return read.filter { names.contains($0.long) }
  }

  /// Those of every job, as `deploy` has them. It hides what belongs to another command.
  static var ofDeploy: [OptionSpec] {
    let own: [String] = RolloutJob.allCases.filter { $0.verb == RolloutJob.release.verb }
      .flatMap { $0.options + [$0.selector].compactMap(\.self) }
    let taken: Set<String> = Set(own + RolloutJob.allCases.filter { $0.selector != nil }.flatMap(\.options))
    return [all]
      + (read.filter { taken.contains($0.long) } + selectors).map { option in
        var option: OptionSpec = option
        option.isHidden = option.isHidden || !own.contains(option.long)
        return option
      }
  }

  static let rebuild: OptionSpec = OptionSpec(
    "rebuild", help: "run the build steps although their sources have not changed")

  private static let read: [OptionSpec] = [
    OptionSpec("yes", short: "y", help: "carry out the plan without asking"),
    OptionSpec("dry-run", help: "only show what would happen, without asking"),
    OptionSpec("canary", .one("NODE"), help: "change this node first"),
    OptionSpec(
      "at-once", .one("N|P%"),
      help:
        "maximum number of nodes of one service that restart together; default: rollout.at-once of the fleet, or a third"
    ),
    OptionSpec("without", .many("NODE"), help: "leave out this node, for example because it is down"),
    OptionSpec(
      "interrupt", .many("GROUP"), help: "allow this quorum group to lose its majority during the update"),
    OptionSpec(
      "together", .many("GROUP"),
      help: "update all voters of this group in one step, for changes that old and new nodes cannot share"),
    OptionSpec("skip", .many("RULE"), help: "skip a check on the nodes, such as ND041"),
    OptionSpec(
      "pin", .many("NODE=FINGERPRINT"),
      help: "trust this SSH host key, after you have compared the fingerprint"),
    OptionSpec("offline", help: "plan without asking the nodes, from what was built last"),
    OptionSpec(
      "allow-failed", .many("UNIT"), help: "keep a release under which this unit fails or keeps restarting"),
    OptionSpec(
      "reboot", .choice(["never", "needed", "always"]), standard: "never",
      help:
        "reboot the nodes, in the same order; needed: those with a new kernel, /run/reboot-required or an inhibited switch"
    ),
    OptionSpec(
      "confirm-within", .one("TIME"),
      help:
        "time for a node to become ready before it rolls back; default: the longest start timeout plus 30s, at least 2min"
    ),
    OptionSpec("restore", help: "first restore the data that a node lacks, with its restore task"),
    // ND066 offers it with its value wherever it has an effect.
    OptionSpec(
      "set-aside", .many("DIR"), help: "with --restore: move the files of this directory out of the way",
      isHidden: true),
    OptionSpec("start-empty", help: "let services start without their data"),
    OptionSpec("allow-downgrade", help: "install the release although the nodes have run a later one"),
    OptionSpec(
      "replace-key", .many("NAME"),
      help:
        "allow this key32 to change, although data may be encrypted with it; or a secret that was generated twice"
    ),
    // The plan offers it with its value wherever it has an effect.
    OptionSpec(
      "overwrite-kept", .many("BEGINNING"),
      help: "replace the lines that this entry of `keep` leaves to a daemon with the profile's, once",
      isHidden: true),
    OptionSpec(
      "discard-secret", .many("NAME"),
      help: "delete this secret from the node although the secret store lacks its value"),
    // A node that demands more signatures has the plan offer it.
    OptionSpec(ToolTable.signatures.long, .one("DIR"), help: ToolTable.signatures.help, isHidden: true),
    OptionSpec(rebuild.long, help: rebuild.help, isHidden: true),
    OptionSpec("variation", .one("NAME"), help: "in a lab: the release of a drill", isHidden: true),
    OptionSpec(
      "wipe", .many("DISK"),
      help:
        "allow wiping this disk on a node that is not armed; its serial number, or its size if it has none"),
    OptionSpec("kexec", .one("FILE"), help: "tarball of NixOS's kexec installer"),
    OptionSpec("mirror", .one("URL"), help: "Debian mirror, or file of apt sources"),
    ToolTable.allowKey,
  ]

  private static let selectors: [OptionSpec] = [
    OptionSpec(
      "secrets-only", help: "keep the releases, and send the secrets and certificates that exist now"),
    OptionSpec("resume", help: "continue the last rollout"),
    OptionSpec("rollback", help: "the same as `imagegen rollback --last`"),
    OptionSpec("install", help: "the same as `imagegen install`"),
    OptionSpec("upgrade", help: "the same as `imagegen upgrade`"),
    OptionSpec("restart", .many("SERVICE"), help: "the same as `imagegen restart SERVICE`"),
    OptionSpec(
      "remove", .one("NODE"), help: "take this node out of its clusters, and leave its release on it",
      isHidden: true),
    OptionSpec("restore-secret", .many("NAME"), help: "the same as `imagegen secrets restore NAME`"),
    OptionSpec("recover-secret", .many("NAME"), help: "the same as `imagegen secrets recover NAME`"),
    OptionSpec("start-anew", help: "the same as `imagegen secrets adopt`"),
  ]
}
