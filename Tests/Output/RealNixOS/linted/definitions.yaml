# What the module must say about definitions.nix, machine.nix and the inline module in flake.nix.
- {manager: system, unit: -.mount, option: fileSystems."/", file: machine.nix, directives: []}
- {manager: system, unit: crypttab, option: environment.etc.crypttab, file: definitions.nix, directives: []}
- {manager: system, unit: dev-disk-by\x2dlabel-swap.swap, option: swapDevices, file: definitions.nix, directives: []}
- {manager: system, unit: extended.service, option: systemd.services.extended.script, file: definitions.nix,
   directives: [ExecStart]}
- {manager: system, unit: function.service, option: systemd.services.function.before, file: definitions.nix,
   directives: [Before], words: [function.target]}
- {manager: system, unit: function.service, option: systemd.services.function, file: definitions.nix, directives: []}
- {manager: system, unit: inline.target, option: systemd.targets.inline.wants, file: an inline module,
   directives: [Wants], words: [network.target]}
- {manager: system, unit: inline.target, option: systemd.targets.inline, file: an inline module, directives: []}
- {manager: system, unit: nightly.service, option: systemd.services.nightly, file: definitions.nix, directives: []}
- {manager: system, unit: nightly.timer, option: systemd.services.nightly.startAt, file: definitions.nix,
   directives: [OnCalendar]}
- {manager: system, unit: plain.service, option: systemd.units."plain.service".text, file: definitions.nix, directives: []}
- {manager: system, unit: replaced.service, option: systemd.services.replaced.environment, file: definitions.nix,
   directives: [Environment]}
- {manager: system, unit: replaced.service, option: systemd.services.replaced, file: definitions.nix, directives: []}
- {manager: user, unit: session.target, option: systemd.user.targets.session.description, file: definitions.nix,
   directives: [Description]}
- {manager: user, unit: session.target, option: systemd.user.targets.session, file: definitions.nix, directives: []}
- {manager: system, unit: shared.service, option: systemd.services.shared.after, file: definitions.nix,
   directives: [After], words: [own.service]}
- {manager: system, unit: shared.service, option: systemd.services.shared.before, file: definitions.nix,
   directives: [Before], words: [own.target]}
- {manager: system, unit: shared.service, option: systemd.services.shared.serviceConfig.User, file: definitions.nix,
   directives: [User]}
- {manager: system, unit: shared.service, option: systemd.services.shared.unitConfig.Wants, file: definitions.nix,
   directives: [Wants], words: [one.service, two.service]}
- {manager: system, unit: srv-it\x27s\x20\x24HOME.automount, option: fileSystems.share, file: definitions.nix, directives: []}
- {manager: system, unit: srv-it\x27s\x20\x24HOME.mount, option: fileSystems.share, file: definitions.nix, directives: []}
- {manager: system, unit: srv-my\x2ddisk.automount, option: systemd.automounts.where, file: definitions.nix,
   directives: [Where]}
- {manager: system, unit: srv-my\x2ddisk.automount, option: systemd.automounts, file: definitions.nix, directives: []}
- {manager: system, unit: srv-my\x2ddisk.mount, option: systemd.mounts.what, file: definitions.nix,
   directives: [What]}
- {manager: system, unit: srv-my\x2ddisk.mount, option: systemd.mounts.where, file: definitions.nix,
   directives: [Where]}
- {manager: system, unit: srv-my\x2ddisk.mount, option: systemd.mounts, file: definitions.nix, directives: []}
- {manager: system, unit: systemd-remount-fs.service, option: systemd.services.systemd-remount-fs.after, file: definitions.nix,
   directives: [After], words: [own.service]}
