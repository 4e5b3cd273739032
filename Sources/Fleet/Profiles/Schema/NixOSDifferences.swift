internal import Diagnostics
internal import FleetModel
internal import YAMLSources

/// The differences themselves. A key that has no effect at all on one of the systems says so in its row, as an `Effect`.
extension NixOSDifference {
  /// Those that a service's file shows.
  static let checked: [NixOSDifference] = refusals + tasks + partial

  /// The differences that depend on all services of the node.
  static let probes: [NixOSDifference] = [probe("health.live"), probe("health.ready")]

  static let container: NixOSDifference = NixOSDifference(
    key: "container",
    reason: "images come with a bundle",
    outcome: .refused(
      instead: "use `virtualisation.oci-containers` in a module, and name its unit in `existing-unit`"))

  /// Only the evaluation of a file finds this one.
  static let secretInFile: NixOSDifference = NixOSDifference(
    key: "files", subject: "{secret-value: …} in a file",
    reason: "every user can read the Nix store",
    outcome: .refused(instead: "move it to `environment`"))

  private static let refusals: [NixOSDifference] = [
    NixOSDifference(
      key: "validate",
      reason: "a rollout does not run it",
      outcome: .refused(
        instead:
          "remove it, and check the file in ExecStartPre= below `unit`, or with `system.checks` in a module")),
    NixOSDifference(
      key: "health.leader",
      reason: "a rollout does not ask who leads",
      outcome: .refused(instead: "remove it, and name the node that should go last in the group's `leader`")),
    NixOSDifference(
      key: "start.attempts",
      reason: "the node does not count starts",
      outcome: .refused(instead: "remove it; `start.timeout` says how long the node waits")),
    NixOSDifference(
      key: "try-first",
      reason: "no service of the next system starts before the switch",
      outcome: .refused(
        instead: "remove it; `socket: true` on a port keeps connections waiting during a restart"),
      applies: { $0.value.scalarText.flatMap(Grammar.truth) == true }),
    NixOSDifference(
      key: "program.NAME.build", subject: "build",
      reason: "Nix builds the programs",
      outcome: .refused(instead: "make the program a package of a flake, and name that with `nix`")),
    NixOSDifference(
      key: "files.NAME", subject: "a directory as the source of a file",
      reason: "each file is a text of the flake",
      outcome: .refused(instead: "put it into the `source` of a program"),
      applies: { use in use.service.directories.contains { $0.name.value.description == use.name } }),
    NixOSDifference(
      key: "files.NAME.absent", subject: "absent",
      reason: "a system has only the files that its options ask for",
      outcome: .refused(instead: #"set `environment.etc."NAME".enable = false` in a module"#),
      applies: { $0.value.scalarText.flatMap(Grammar.truth) == true }),
    NixOSDifference(
      key: "files.NAME.after-change", subject: "after-change",
      reason: "a switch runs no command for a file",
      outcome: .refused(
        instead: "run it in ExecStartPre= below `unit`, or in `system.activationScripts` of a module")),
    NixOSDifference(
      key: "repositories", reason: "it has no apt",
      outcome: .refused(instead: "add a flake to the fleet's `inputs`, and name its package with `nix`")),
    NixOSDifference(
      key: "files.NAME.keep", subject: "keep",
      reason: "each switch replaces the whole file",
      outcome: .refused(
        instead:
          "let ExecStartPre= below `unit` copy the file to a state directory, or use the daemon's module")),
    NixOSDifference(
      key: "credentials.NAME", subject: "a credential of an existing unit without a path or a user",
      reason: "the unit gets no LoadCredential=",
      outcome: .refused(
        instead:
          "set its `path`, or the `paths` of a certificate, and name these files in the module's options"),
      applies: { (use: Use) -> Bool in
        let path: YAMLNode? = use.value[written: CredentialKeys.path] ?? use.value[CredentialKeys.paths]
        return use.service.existingUnit != nil && use.service.user == nil && path == nil
      }),
  ]

  private static let tasks: [NixOSDifference] = [
    triggerInOwnFlake(
      .beforeRollout, instead: "run the migration in a unit of your flake that the service requires"),
    triggerInOwnFlake(
      .restore, instead: "remove `when`, and start the task with `imagegen run` on a new node"),
    trigger(
      .stepDown, "a rollout does not ask who leads",
      instead: "use `when: before-update`, with a script that asks who leads"),
    NixOSDifference(
      key: "tasks.NAME.schedule", subject: "schedule",
      reason: "imagegen adds no timer to a flake of your own",
      outcome: .refused(instead: "define a timer in your flake"),
      applies: { $0.node.ownConfiguration != nil }),
  ]

  private static let partial: [NixOSDifference] = [
    timeout("start.timeout", "TimeoutStartSec"), timeout("start.stop-timeout", "TimeoutStopSec"),
  ]

  static let translations: [NixOSDifference] = [
    NixOSDifference(
      key: "state.NAME.size",
      reason: "it is compared with `disk`, but not with the free space of a running node"),
    NixOSDifference(
      key: "state", subject: "of an existing unit",
      reason: "it only names the module's data for backups and moves, and creates nothing"),
    NixOSDifference(
      key: "writes", subject: "of an existing unit",
      reason: "it only names the module's data for backups and moves, and creates nothing"),
    NixOSDifference(
      key: "target.systemd",
      reason: "it follows `nixpkgs` by default, and a node does not compare it with its own"),
    NixOSDifference(
      key: "access.admins",
      reason: "they are in the group `wheel`, and their keys change with the system"),
    NixOSDifference(
      key: "access.users",
      reason: "NixOS removes the account with its entry, and keeps the home"),
    NixOSDifference(
      key: "files.NAME.link",
      reason: "outside /etc, it does not replace what is at its path"),
    NixOSDifference(
      key: "files.NAME.url",
      reason: "Nix downloads and verifies it, on the machine that builds the system"),
    NixOSDifference(
      key: "files.NAME.directory",
      reason: "the directory keeps its owner and mode when the entry goes"),
    NixOSDifference(
      key: "access.authorized-keys",
      reason: "root has them too if `access.user` is another account"),
    NixOSDifference(
      key: "access.password-hash.secret",
      reason: "the secret has to be a hash, of the kind `given`"),
    NixOSDifference(
      key: "existing-unit",
      reason:
        "the unit gets no drop-in, so its module decides whether it waits for the network"),
    NixOSDifference(
      key: "firewall",
      reason:
        "it is on by default, and `true` is the same as `closed`; `modules` works only there"),
    NixOSDifference(
      key: "packages",
      reason: "they are attributes of nixpkgs, and roll back with the system"),
    NixOSDifference(
      key: "program.NAME.source",
      reason:
        "it becomes a package of the flake unless `nix` names another one, and needs ASCII file names without spaces"
    ),
    NixOSDifference(
      key: "reload",
      reason: "the service's files become `reloadTriggers`, and those with `restart` become `restartTriggers`"
    ),
    NixOSDifference(
      key: "tasks.NAME.also-before",
      reason: "`upgrade` never happens, as new packages come with a release"),
  ]

  private static func trigger(_ trigger: ServiceTask.Trigger, _ reason: String, instead: String)
    -> NixOSDifference
  {
    NixOSDifference(
      key: "tasks.NAME.when", subject: "when: \(trigger.rawValue)", reason: reason,
      outcome: .refused(instead: instead),
      applies: { $0.value.scalarText == trigger.rawValue })
  }

  private static func triggerInOwnFlake(_ trigger: ServiceTask.Trigger, instead: String) -> NixOSDifference {
    NixOSDifference(
      key: "tasks.NAME.when", subject: "when: \(trigger.rawValue)",
      reason: "imagegen adds no task to a flake of your own", outcome: .refused(instead: instead),
      applies: { $0.value.scalarText == trigger.rawValue && $0.node.ownConfiguration != nil })
  }

  /// A system has its checks in the file of the first-boot steps.
  private static func probe(_ key: String) -> NixOSDifference {
    NixOSDifference(
      key: key, subject: "\(key) without first-boot units",
      reason: "a rollout only sees whether the unit is active",
      outcome: .partial(
        .warning, instead: "set `first-boot: {enable: true}`, and keep `files` among the `outputs`"),
      applies: { $0.service.isGenerated })
  }

  /// In a fleet with `flake`, no key promises to change a unit.
  private static func timeout(_ key: String, _ directive: String) -> NixOSDifference {
    NixOSDifference(
      key: key, subject: "\(key) of an existing unit",
      reason: "a rollout waits that long, but the unit keeps its own limit",
      outcome: .partial(
        .note, instead: "to change that too, set the unit's `serviceConfig.\(directive)` in a module"),
      applies: { $0.service.existingUnit != nil && $0.node.ownConfiguration == nil })
  }
}
