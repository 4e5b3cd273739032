extension RuleFixture {
  /// The inputs for the IN rules.
  static let install: [RuleFixture] = [
    // alias-to-nothing
    RuleFixture(
      "IN001",
      nearMisses: [
        "# web.service -> /dev/null", "# web.service -> getty@.service",
        "# dbus.service -> /opt/web/dbus.service",
        "# tty.service -> getty@tty1.service",
      ]),
    // enabled-unit-missing
    RuleFixture(
      "IN002",
      nearMisses: [
        "# multi-user.target.wants/getty@tty1.service -> /lib/systemd/system/getty@.service",
        "# multi-user.target.wants/web.service -> /dev/null",
      ]),
    // file-for-link
    RuleFixture(
      "IN003",
      nearMisses: [
        "# a.target.wants/getty@tty1.service -> getty@.service\n# a.target\n[Unit]\nDescription=a"
      ]),
    // link-named-otherwise
    RuleFixture(
      "IN004",
      nearMisses: [
        "# a.target.wants/web@1.service -> ../web@.service\n# web@.service\n[Service]\nExecStart=/bin/w %i",
        "# a.target.wants/http.service -> ../web.service\n# http.service -> web.service\n# web.service\n[Service]\n"
          + "ExecStart=/bin/w",
      ]),
    // alias-of-another-kind
    RuleFixture(
      "IN005",
      nearMisses: [
        "# web@.service\n[Service]\nExecStart=/bin/web %i\n[Install]\nAlias=http@.service",
        "# web@.service\n[Service]\nExecStart=/bin/web %i\n# http@1.service -> web@.service",
      ]),
    // wanted-by-nothing
    RuleFixture(
      "IN006",
      nearMisses: [
        "[Service]\nExecStart=/bin/a\n[Install]\nWantedBy=multi-user.target dev-vda.device",
        "# a@.service\n[Service]\nExecStart=/bin/a %i\n[Install]\nWantedBy=b@%i.target\n# b@.target\n[Unit]\n"
          + "Description=b",
      ]),
    // wanted-by-unusual-target
    RuleFixture(
      "IN007",
      nearMisses: [
        "[Unit]\nBefore=network-online.target\n[Service]\nType=oneshot\nExecStart=/bin/wait-online\n[Install]\n"
          + "WantedBy=network-online.target",
        "[Unit]\nAfter=systemd-networkd-wait-online.service\n[Service]\nType=oneshot\nExecStart=/bin/tell\n[Install]\n"
          + "WantedBy=network-online.target",
        "# a.target\n[Unit]\nDescription=a\n[Install]\nWantedBy=default.target",
      ]),
    // template-without-instance
    RuleFixture(
      "IN008",
      nearMisses: [
        "# a@b.service\n[Service]\nExecStart=/bin/a %i\n[Install]\nWantedBy=multi-user.target",
        "# a@.service\n[Service]\nExecStart=/bin/a %i\n[Install]\nAlias=b@.service",
      ]),
    // install-says-nothing
    RuleFixture(
      "IN013",
      nearMisses: [
        "[Service]\nExecStart=/bin/a\n[Install]\nAlias=b.service", "[Service]\nExecStart=/bin/a",
      ]),
    // started-at-shutdown
    RuleFixture(
      "IN014",
      nearMisses: [
        "[Unit]\nDefaultDependencies=no\nBefore=shutdown.target\n[Service]\nType=oneshot\nExecStart=/bin/a\n[Install]\n"
          + "WantedBy=shutdown.target",
        "[Service]\nType=oneshot\nRemainAfterExit=yes\nExecStop=/bin/a\n[Install]\nWantedBy=multi-user.target",
      ]),
    // boot-requires-service
    RuleFixture(
      "IN015",
      nearMisses: [
        "# a.service\n[Service]\nExecStart=/bin/a\n[Install]\nRequiredBy=b.service\n# b.service\n[Service]\n"
          + "ExecStart=/bin/b",
        "# srv.mount\n[Mount]\nWhat=/dev/vdb\n[Install]\nRequiredBy=local-fs.target",
      ]),
    // preset-for-missing-unit
    RuleFixture(
      "IN009",
      nearMisses: [
        "# 90-site.preset\nenable web.service\ndisable *\nenable getty@.service tty1\n# web.service\n[Service]\n"
          + "ExecStart=/bin/web",
        "# 90-site.preset\n; enable nothing.service\n\ndisable foo-*.service",
      ]),
    // also-names-missing-unit
    RuleFixture(
      "IN010",
      nearMisses: [
        "# a.service\n[Service]\nExecStart=/bin/a\n[Install]\nAlso=a.socket\n# a.socket\n[Socket]\nListenStream=80",
        "[Service]\nExecStart=/bin/a\n[Install]\nAlso=systemd-networkd.socket",
      ]),
    // alias-is-taken
    RuleFixture(
      "IN011",
      nearMisses: [
        "# a.service\n[Service]\nExecStart=/bin/a\n[Install]\nAlias=b.service",
        "# a.service\n[Service]\nExecStart=/bin/a\n[Install]\nAlias=b.service\n# b.service -> a.service",
      ]),
    // alias-of-two-units
    RuleFixture(
      "IN012",
      nearMisses: ["# a.service\n[Service]\nExecStart=/bin/a\n[Install]\nAlias=b.service c.service"]),
    // user-unit-with-system-target
    RuleFixture(
      "IN018",
      nearMisses: [
        "[Service]\nExecStart=%h/bin/a\n[Install]\nWantedBy=default.target",
        "[Service]\nExecStart=%h/bin/a\n[Install]\nWantedBy=default.target multi-user.target",
        "[Service]\nExecStart=/bin/a %h\n[Install]\nWantedBy=multi-user.target",
      ],
      fires: ["[Service]\nExecStart=%h/bin/a\n[Install]\nWantedBy=graphical.target"]),
  ]
}
