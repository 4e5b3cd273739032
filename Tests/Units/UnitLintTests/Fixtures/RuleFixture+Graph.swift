extension RuleFixture {
  /// The inputs for the GR rules.
  static let graph: [RuleFixture] = [
    // session-started-at-login
    RuleFixture(
      "GR059",
      nearMisses: [
        "[Unit]\nBindsTo=graphical-session.target\nBefore=graphical-session.target\n[Service]\nExecStart=/bin/sway\n"
          + "[Install]\nWantedBy=default.target",
        "[Unit]\nWants=graphical-session.target\n[Service]\nExecStart=/bin/sway",
      ]),
    // required-and-conflicting
    RuleFixture(
      "GR030",
      nearMisses: [
        "# a.service\n[Unit]\nRequires=c.service\nAfter=c.service\n[Service]\nExecStart=/bin/true\n"
          + "# b.service\n[Unit]\nConflicts=c.service\nAfter=c.service\n[Service]\nExecStart=/bin/true\n"
          + "# c.service\n[Service]\nExecStart=/bin/true",
        "# a.service\n[Unit]\nRequires=sysinit.target\nConflicts=shutdown.target\n[Service]\nExecStart=/bin/true",
      ]),
    // enabled-units-conflict
    RuleFixture(
      "GR031",
      nearMisses: [
        "# a.service\n[Unit]\nConflicts=rescue.service\n[Service]\nExecStart=/bin/true\n" + installSection,
        "# a.service\n[Unit]\nConflicts=a@main.service\n[Service]\nExecStart=/bin/true\n" + installSection
          + "# a@.service\n[Service]\nExecStart=/bin/true\n" + installSection,
      ]),
    // wanted-and-conflicting
    RuleFixture(
      "GR043",
      nearMisses: [
        "# a.service\n[Unit]\nWants=b.service\nAfter=b.service\nConflicts=c.service\nBefore=c.service\n[Service]\n"
          + "ExecStart=/bin/true\n# b.service\n[Service]\nExecStart=/bin/true\n# c.service\n[Service]\n"
          + "ExecStart=/bin/true"
      ]),
    // conflict-without-order
    RuleFixture(
      "GR044",
      nearMisses: [
        "# a.service\n[Unit]\nConflicts=b.service\n[Service]\nExecStart=/bin/true\n"
          + "# b.service\n[Unit]\nAfter=a.service\n[Service]\nExecStart=/bin/true",
        "# a.service\n[Unit]\nConflicts=rescue.target\n[Service]\nExecStart=/bin/true",
      ]),
    // network-pre-not-pulled-in
    RuleFixture(
      "GR050",
      nearMisses: ["[Unit]\nBefore=network.target\n" + setupService("Type=oneshot")]),
    // setup-is-not-waited-for
    RuleFixture(
      "GR051",
      nearMisses: [
        "# appd.service\n[Unit]\nBefore=b.service\n[Service]\nExecStart=/bin/appd",
        "# app-setup.service\n[Unit]\nBefore=multi-user.target\n" + setupService("Type=simple"),
        "# app-setup.service\n[Unit]\nBefore=app.service\n" + setupService("Restart=always"),
      ],
      fires: ["[Unit]\nBefore=app.service\n" + setupService("RemainAfterExit=yes")]),
    // required-unit-missing
    RuleFixture(
      "GR010",
      nearMisses: [
        "[Unit]\nRequires=getty@tty1.service dev-vda.device a-b.slice\nAfter=getty@tty1.service dev-vda.device a-b.slice\n[Service]\nExecStart=/bin/true"
      ]),
    // wanted-unit-missing
    RuleFixture(
      "GR011",
      nearMisses: [
        "[Unit]\nWants=network-online.target\nAfter=network-online.target\n[Service]\nExecStart=/bin/true"
      ]),
    // order-on-misspelt-unit
    RuleFixture(
      "GR012",
      nearMisses: ["[Unit]\nAfter=postgresql.service\n[Service]\nExecStart=/bin/true"]),
    // network-online-not-pulled-in
    RuleFixture(
      "GR024",
      nearMisses: ["[Unit]\nAfter=network.target\n[Service]\nExecStart=/bin/true"]),
    // network-online-not-ordered
    RuleFixture(
      "GR025",
      nearMisses: [
        "# a.target\n[Unit]\nWants=network-online.target",
        "[Unit]\nWants=network-online.target\nBefore=network-online.target\n[Service]\nExecStart=/bin/true",
      ]),
    // after-unit-that-nobody-starts
    RuleFixture(
      "GR023",
      nearMisses: [
        "# a.service\n[Unit]\nAfter=b.service\n[Service]\nExecStart=/bin/true\n# b.service\n[Service]\n"
          + "ExecStart=/bin/true\n[Install]\nWantedBy=multi-user.target",
        "# a.service\n[Unit]\nAfter=b.service\n[Service]\nExecStart=/bin/true\n# b.service\n[Service]\n"
          + "Type=dbus\nBusName=org.b\nExecStart=/bin/true",
        "# a.service\n[Unit]\nAfter=b.target\n[Service]\nExecStart=/bin/true\n# b.target\n[Unit]\nDescription=b",
      ]),
    // network-target-is-not-online
    RuleFixture(
      "GR026",
      nearMisses: [
        "[Unit]\nAfter=network.target\n[Service]\nExecStart=/bin/server --listen 0.0.0.0:80",
        "[Unit]\nAfter=network.target\n[Service]\nExecStart=/bin/agent --server http://127.0.0.1:80",
      ]),
    // obsolete-unit
    RuleFixture(
      "GR027",
      nearMisses: ["[Unit]\nAfter=network.target syslog.socket\n[Service]\nExecStart=/bin/true"]),
    // ordering-cycle-unbreakable
    RuleFixture(
      "GR001",
      nearMisses: [
        "# a.service\n[Unit]\nRequires=b.service\nAfter=b.service\n[Service]\nExecStart=/bin/true\n"
          + "# b.service\n[Unit]\nPartOf=a.service\n[Service]\nExecStart=/bin/true",
        "# a.service\n[Unit]\nWants=b.service\nAfter=b.service\n[Service]\nExecStart=/bin/true\n"
          + "# b.service\n[Unit]\nWants=a.service\nAfter=a.service\n[Service]\nExecStart=/bin/true",
      ]),
    // ordering-cycle
    RuleFixture(
      "GR002",
      nearMisses: [
        "# t.target\n[Unit]\nDescription=target\n# a.service\n[Unit]\nAfter=t.target\n[Service]\n"
          + "ExecStart=/bin/true\n[Install]\nWantedBy=t.target"
      ]),
    // ordering-cycle-by-default
    RuleFixture(
      "GR003",
      nearMisses: [
        "[Unit]\nBefore=multi-user.target\n[Service]\nExecStart=/bin/true\n[Install]\nWantedBy=multi-user.target",
        "# a.socket\n[Unit]\nBefore=sockets.target\n[Socket]\nListenStream=80\n[Install]\n"
          + "WantedBy=sockets.target\n# a.service\n[Service]\nExecStart=/bin/true",
      ]),
    // ordering-cycle-implied
    RuleFixture(
      "GR004",
      nearMisses: [
        "# a.socket\n[Unit]\nBefore=a.service\n[Socket]\nListenStream=80\n[Install]\nWantedBy=sockets.target\n"
          + "# a.service\n[Unit]\nAfter=a.socket\n[Service]\nExecStart=/bin/true",
        "[Service]\nExecStart=/bin/true\nPrivateTmp=yes\nStateDirectory=a\n[Install]\nWantedBy=multi-user.target",
      ]),
    // early-unit-after-network
    RuleFixture(
      "GR005",
      nearMisses: [
        "# seed.service\n[Unit]\nDefaultDependencies=no\nConflicts=shutdown.target\nBefore=network-pre.target "
          + "sysinit.target shutdown.target\nWants=network-pre.target\n[Service]\nType=oneshot\n"
          + "ExecStart=/bin/true\n[Install]\nWantedBy=sysinit.target"
      ]),
    // ordering-cycle-latent
    RuleFixture(
      "GR006",
      nearMisses: [
        "# a.service\n[Unit]\nAfter=b.service\nConflicts=b.service\n[Service]\nExecStart=/bin/true\n"
          + "# b.service\n[Unit]\nAfter=a.service\n[Service]\nExecStart=/bin/true"
      ]),
    // ordering-cycle-after-boot
    RuleFixture(
      "GR058",
      nearMisses: [
        "# a.socket\n[Unit]\nAfter=b.service\n[Socket]\nListenStream=80\n# a.service\n[Service]\nExecStart=/bin/true\n"
          + "# b.service\n[Service]\nType=oneshot\nExecStart=/bin/true\n[Install]\nWantedBy=multi-user.target"
      ]),
    // order-without-readiness
    RuleFixture(
      "GR028",
      nearMisses: [
        databaseClient + "# db.service\n[Service]\nExecStart=/bin/worker",
        databaseClient
          + "# db.service\n[Service]\nExecStart=/bin/db --listen 1\n# db.socket\n[Socket]\nListenStream=1",
      ]),
    // required-unit-with-condition
    RuleFixture(
      "GR038",
      nearMisses: [
        databaseClient
          + "# db.service\n[Unit]\nConditionPathExists=!/var/lib/db/done\n[Service]\nExecStart=/bin/db",
        databaseClient.replacing("Requires=", with: "Wants=")
          + "# db.service\n[Unit]\nConditionPathExists=/srv/db\n[Service]\nExecStart=/bin/db",
      ]),
    // restart-cascade
    RuleFixture(
      "GR039",
      nearMisses: ["# a.service\n[Service]\nType=notify\nExecStart=/bin/a\n" + dependencyChain("Requires")]),
    // boot-waits-without-end
    RuleFixture(
      "GR040",
      nearMisses: [
        "[Unit]\nBefore=multi-user.target\n[Service]\nExecStart=/bin/fetch\n[Install]\nWantedBy=multi-user.target",
        "[Unit]\nBefore=app.service\n[Service]\nType=oneshot\nExecStart=/bin/fetch\n[Install]\n"
          + "WantedBy=multi-user.target",
      ]),
    // requires-without-order
    RuleFixture(
      "GR020",
      nearMisses: [
        "[Unit]\nRequires=b.target\nPartOf=b.target\n[Service]\nExecStart=/bin/true\n# b.target\n[Unit]\nDescription=b",
        "[Unit]\nRequires=basic.target dbus.socket\n[Service]\nExecStart=/bin/true",
        "# a.target\n[Unit]\nRequires=b.service\n# b.service\n[Service]\nExecStart=/bin/true",
        "[Unit]\nRequires=b.service\nBefore=b.service\n[Service]\nExecStart=/bin/true\n# b.service\n[Service]\nExecStart=/bin/true",
        "# a.target\n[Unit]\nDefaultDependencies=no\nRequires=b.target\nBefore=c.target\n# b.target\n[Unit]\n"
          + "DefaultDependencies=no\nBefore=c.target\n# c.target\n[Unit]\nWants=a.target",
      ],
      fires: [
        "# a.target\n[Unit]\nDefaultDependencies=no\nRequires=b.target\nBefore=c.target\n# b.target\n[Unit]\n"
          + "DefaultDependencies=no\n# c.target\n[Unit]\nWants=a.target"
      ]),
    // binds-without-order
    RuleFixture(
      "GR021",
      nearMisses: [
        "[Unit]\nBindsTo=dev-vda.device\nAfter=dev-vda.device\n[Service]\nExecStart=/bin/true",
        "# a.service\n[Unit]\nBindsTo=b.service\n[Service]\nExecStart=/bin/a\n"
          + "# b.service\n[Unit]\nRequires=a.service\nAfter=a.service\n[Service]\nExecStart=/bin/b",
        // Part of the other one's start, and of no other.
        "# a.service\n[Unit]\nRequisite=b.target\nBefore=b.target\n[Service]\nExecStart=/bin/a\n"
          + "# b.target\n[Unit]\nWants=a.service",
      ],
      fires: [
        "# a.service\n[Unit]\nRequisite=b.service\n[Service]\nExecStart=/bin/a\n# b.service\n[Service]\nExecStart=/bin/b"
      ]),
    // bound-to-short-lived-unit
    RuleFixture(
      "GR032",
      nearMisses: [
        "# a.service\n[Unit]\nBindsTo=b.service\nAfter=b.service\n[Service]\nExecStart=/bin/true\n"
          + "# b.service\n[Service]\nType=notify\nExecStart=/bin/true",
        "# a.service\n[Unit]\nBindsTo=b.mount\nAfter=b.mount\n[Service]\nExecStart=/bin/true",
      ]),
    // oneshot-required-by-several
    RuleFixture(
      "GR033",
      nearMisses: [
        "# a.service\n[Unit]\nRequires=setup.service\nAfter=setup.service\n[Service]\nExecStart=/bin/true\n"
          + "# setup.service\n[Service]\nType=oneshot\nExecStart=/bin/true",
        servicesRequiringSetup.replacing("Requires=", with: "Wants=")
          + "# setup.service\n[Service]\nType=oneshot\nExecStart=/bin/true",
        servicesRequiringSetup
          + "# setup.service\n[Unit]\nConditionPathExists=!/etc/key\n[Service]\nType=oneshot\nExecStart=/bin/true",
      ]),
    // nobody-may-start
    RuleFixture(
      "GR041",
      nearMisses: [
        "# a.service\n[Unit]\nRefuseManualStart=yes\n[Service]\nExecStart=/bin/true\n# b.service\n[Unit]\n"
          + "OnFailure=a.service\n[Service]\nExecStart=/bin/true",
        "# a.target\n[Unit]\nRefuseManualStart=yes",
      ]),
    // joins-no-namespace
    RuleFixture(
      "GR045",
      nearMisses: [
        "# a.service\n[Unit]\nJoinsNamespaceOf=b.service\n[Service]\nExecStart=/bin/true\nPrivateNetwork=yes\n"
          + serviceWithPrivateTmp
      ]),
    // stops-when-started
    RuleFixture(
      "GR046",
      nearMisses: [
        "# a.service\n[Unit]\nStopWhenUnneeded=yes\n[Service]\nExecStart=/bin/true\n# b.service\n[Unit]\n"
          + "Requires=a.service\nAfter=a.service\n[Service]\nExecStart=/bin/true",
        "# a.service\n[Unit]\nStopWhenUnneeded=yes\n[Service]\nType=oneshot\nExecStart=/bin/true",
      ]),
    // deep-slice
    RuleFixture(
      "GR048",
      nearMisses: ["[Service]\nExecStart=/bin/true\nSlice=a-b-c-d.slice"]),
    // wanted-without-order
    RuleFixture(
      "GR022",
      nearMisses: [
        appService("Wants=a.service b.service") + enabledServices,
        appService("Wants=a.service b.service\nAfter=a.service\nBefore=b.service") + enabledServices,
      ]),
    // part-of-starts-nothing
    RuleFixture(
      "GR034",
      nearMisses: [
        "# app.target\n[Unit]\nWants=a.service\n[Install]\nWantedBy=multi-user.target\n# a.service\n[Unit]\n"
          + "PartOf=app.target\n[Service]\nExecStart=/bin/true",
        "# a@.service\n[Unit]\nPartOf=app.target\n[Service]\nExecStart=/bin/true",
      ]),
    // ordered-not-wanted
    RuleFixture(
      "GR047",
      nearMisses: [
        appService("After=a.service b.service") + servicesWithRareTarget,
        appService("Wants=a.service\nAfter=a.service b.service") + enabledServices,
        appService("Wants=a.service\nAfter=a.service b.service")
          + "# a.service\n[Service]\nExecStart=/bin/true",
      ]),
    // no-shutdown-order
    RuleFixture(
      "GR037",
      nearMisses: [
        "[Unit]\nDefaultDependencies=no\n[Service]\nType=oneshot\nExecStart=/bin/true",
        "[Unit]\nDefaultDependencies=no\n[Service]\nType=oneshot\nRemainAfterExit=yes\nExecStart=/bin/true",
        "# a.service\n[Unit]\nDefaultDependencies=no\nPartOf=b.service\n[Service]\nExecStart=/bin/a\n# b.service\n[Unit]\n"
          + "DefaultDependencies=no\nRequires=network.target\n[Service]\nExecStart=/bin/b",
        "[Unit]\nDefaultDependencies=no\nAssertPathExists=/etc/initrd-release\n[Service]\nExecStart=/bin/a",
        "[Unit]\nDefaultDependencies=no\n[Service]\nType=oneshot\nRemainAfterExit=yes\nExecStart=/bin/a\n"
          + "ExecStop=/bin/b\n[Install]\nWantedBy=reboot.target",
      ]),
    // failure-handler-loop
    RuleFixture(
      "GR036",
      nearMisses: [
        "# a.service\n[Unit]\nOnFailure=alert@%n.service\n[Service]\nExecStart=/bin/true\n[Install]\n"
          + "WantedBy=multi-user.target\n# alert@.service\n[Service]\nType=oneshot\nExecStart=/bin/mail %i",
        "# a.service\n[Unit]\nOnFailure=b.service\n[Service]\nExecStart=/bin/true\n# b.service\n[Unit]\n"
          + "OnFailure=c.service\n[Service]\nExecStart=/bin/true\n# c.service\n[Service]\nExecStart=/bin/true",
      ]),
    // malformed-dependency
    RuleFixture(
      "GR013",
      nearMisses: ["[Unit]\nAfter=srv-my\\x20data.mount %i.service\n[Service]\nExecStart=/bin/true"],
      fires: ["[Unit]\nAfter=network.targt\n[Service]\nExecStart=/bin/true"]),
    // misnamed-unit
    RuleFixture(
      "GR049",
      nearMisses: [
        "[Unit]\nAfter=postgresql.target syslog.target zfs.target systemd-homed.service\n[Service]\nExecStart=/bin/true",
        "# a.service\n[Unit]\nAfter=b.target\n[Service]\nExecStart=/bin/true\n"
          + "# b.service\n[Unit]\nPartOf=b.target\n[Service]\nExecStart=/bin/true",
      ],
      fires: [
        "# a.service\n[Unit]\nAfter=b.target\n[Service]\nExecStart=/bin/true\n# b.service\n[Service]\nExecStart=/bin/true",
        "[Unit]\nAfter=time.target\n[Service]\nExecStart=/bin/true",
      ]),
    // self-dependency
    RuleFixture(
      "GR015",
      nearMisses: ["# a@.service\n[Unit]\nAfter=a@0.service\n[Service]\nExecStart=/bin/true"]),
    // unreachable-unit
    RuleFixture(
      "GR035",
      nearMisses: [
        "# a.service\n[Service]\nExecStart=/bin/true\n# a.timer\n[Timer]\nOnBootSec=5\n[Install]\nWantedBy=timers.target",
        "# b@.service\n[Service]\nExecStart=/bin/true",
        "# a.service\n[Service]\nExecStart=/bin/true\n# b.service\n[Unit]\nOnFailure=a.service\n[Service]\nExecStart=/bin/true\n"
          + "[Install]\nWantedBy=multi-user.target",
        "# all.service\n[Service]\nType=oneshot\nExecStart=/bin/true\n# a.service\n[Unit]\nPartOf=all.service\n[Service]\n"
          + "ExecStart=/bin/a\n[Install]\nWantedBy=multi-user.target",
      ]),
    // daemon-without-install
    RuleFixture(
      "GR056",
      nearMisses: [
        "[Service]\nExecStart=/bin/serverd",
        "[Service]\nType=oneshot\nExecStart=/bin/job\nRestart=on-failure",
        "# a.service\n[Service]\nExecStart=/bin/a\nRestart=always\n# a.socket\n[Socket]\nListenStream=80",
      ]),
  ]

  private static let installSection: String = "[Install]\nWantedBy=multi-user.target\n"

  private static func setupService(_ type: String) -> String {
    "[Service]\n\(type)\nExecStart=/bin/setup\n[Install]\nWantedBy=multi-user.target"
  }

  private static func dependencyChain(_ key: String) -> String {
    zip(["b", "c", "d", "e"], ["a", "b", "c", "d"]).map {
      "# \($0).service\n[Unit]\n\(key)=\($1).service\nAfter=\($1).service\n[Service]\nExecStart=/bin/true\n"
    }.joined()
  }

  private static let databaseClient: String =
    "# app.service\n[Unit]\nRequires=db.service\nAfter=db.service\n[Service]\nExecStart=/bin/app\n"

  private static let servicesRequiringSetup: String = ["a", "b"].map {
    "# \($0).service\n[Unit]\nRequires=setup.service\nAfter=setup.service\n[Service]\nExecStart=/bin/true\n"
  }.joined()

  private static let serviceWithPrivateTmp: String =
    "# b.service\n[Service]\nExecStart=/bin/true\nPrivateTmp=yes"

  private static let enabledServices: String = ["a", "b"].map {
    "# \($0).service\n[Service]\nExecStart=/bin/true\n[Install]\nWantedBy=multi-user.target\n"
  }.joined()

  private static let servicesWithRareTarget: String =
    "# a.service\n[Service]\nExecStart=/bin/true\n# b.service\n[Service]\nExecStart=/bin/true\n"
    + "# rare.target\n[Unit]\nWants=b.service\n"

  private static func appService(_ lines: String) -> String {
    "# app.service\n[Unit]\n\(lines)\n[Service]\nExecStart=/bin/true\n"
  }
}
