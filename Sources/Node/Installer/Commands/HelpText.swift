internal import Bundles

/// The text that `--help` prints.
enum HelpText {
  private static let synopsisWidth: Int = 20

  static var lines: [String] {
    let commandLines = CommandName.allCases.map { line(for: $0) }
    return ["Usage: imagegen-install COMMAND [BUNDLE|STEP] [OPTION]...", ""] + commandLines + [""]
      + optionLines
  }

  /// Returns a command's line in the help: its name and operands, and its summary in a second column.
  private static func line(for command: CommandName) -> String {
    let placeholder = command.operands.placeholder
    let synopsis = placeholder.isEmpty ? command.rawValue : "\(command.rawValue) \(placeholder)"
    let padding = String(repeating: " ", count: max(2, synopsisWidth - synopsis.utf8.count))
    return "  " + synopsis + padding + command.summary
  }

  private static var optionLines: [String] {
    [
      "  --root DIR             work on this root file system; default: /",
      "  --keys DIR             trusted keys; default: ROOT/etc/imagegen/keys.d",
      "  --secrets DIR          secrets to install with the bundle, at their paths on the node",
      "  --no-start             do not start, stop or reload any unit",
      "  --only UNIT            install, secrets, recover: start only these units, and leave the others to `recover`",
      "  --fail-fast UNIT       install: roll back once this unit has answered its probe with 500 for 10 seconds",
      "  --start-first UNIT     install, rollback: this new unit is ready before others reload or restart",
      "  --reload-first UNIT    install, rollback: this unit reloads before removed units stop",
      "  --overwrite-kept TEXT  install: overwrite the lines that this entry of `keep` preserves, once",
      "  --restore              stage, install: the data that this node lacks will be restored",
      "  --start-empty          stage, install: continue without that data",
      "  --set-aside DIR        with --restore: move the files of this directory out of the way",
      "  --adopt DIR            stage, install: give this copy of a data directory to its service",
      "  --dry-run              remove, eject: only show what would happen",
      "  --skip RULE            skip a check; can be any of "
        + NodeRule.waivable.joined(separator: " "),
      "  --allow-downgrade SEQ  install sequence SEQ although a higher one was active",
      "  --confirm-within TIME  install, secrets, rollback --to: roll back unless `confirm` follows within TIME, such as 90s or 5m",
      "  --run RUN              act for the rollout that holds this node",
      "  --to RELEASE           rollback: the version of a kept release, or at least 12 digits of its digest",
      "  --for-good             rollback: ignore health checks, and delete the abandoned release",
      "  --unless-confirmed     rollback: wait until the time to confirm is up, and stay if somebody has confirmed",
      "  --if-unconfirmed       rollback: do nothing unless the active release is unconfirmed",
      "  --manifest FILE        check, plan: use the beginning of a bundle; - is standard input",
      "  --partial              verify, stage, install: take what the bundle leaves out from the node's releases",
      "  --release DIGEST       verify, stage, install: refuse the bundle unless its manifest has this digest",
      "  --attested-at TIME     plan, stage: skip reading files that are unchanged since `attest` passed at this `date +%s%N`",
      "  --check                plan: also run `check`",
      "  --from DIR             secrets: the new files, at their paths on the node",
      "  --layers DIR           view: leave its layers in DIR, and show the files of DIR/files in place of the release's",
      "  --for TIME             hold: how long; ends by itself",
      "  --end RUN              hold: end the lease of RUN",
      "  --timeout SECONDS      timeout for health and cluster-health, and for the services of install and secrets",
      "  --steady TIME          health, install, secrets, rollback --to: how long services have to stay ready",
      "  --live                 health: wait until the service is live instead of ready",
      "  --new                  health: also fail if the unconfirmed release listens on a private port that it drops",
      "  --except-held          health: do not wait for the units that a one-way task keeps stopped",
      "  --leader-srv NAME      join: ask the leaders in these DNS SRV records",
      "  --json                 print JSON lines; blank: read those of journalctl",
      "  --help, --version",
    ]
  }
}
