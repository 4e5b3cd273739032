extension RuleFixture {
  /// The inputs for the LC rules.
  static let lifeCycle: [RuleFixture] = [
    // watchdog-behind-shell
    RuleFixture(
      "LC018",
      nearMisses: [
        "[Service]\nType=notify\nNotifyAccess=all\nExecStart=/bin/sh -c 'prepare; serverd'\nWatchdogSec=30s",
        "[Service]\nType=notify\nExecStart=/bin/serverd -c 'a; b'\nWatchdogSec=30s",
      ]),
    // reboot-loop
    RuleFixture(
      "LC022",
      nearMisses: [
        "[Unit]\nFailureAction=reboot\n[Service]\nExecStart=/bin/serverd",
        "# reboot.target\n[Unit]\nJobTimeoutSec=30min\nJobTimeoutAction=reboot-force",
      ]),
    // exit-status-in-two-lists
    RuleFixture(
      "LC023",
      nearMisses: [
        "[Service]\nExecStart=/bin/serverd\nRestart=always\nRestartPreventExitStatus=3\nRestartForceExitStatus=4"
      ]),
    // runtime-ends-for-good
    RuleFixture(
      "LC025",
      nearMisses: [
        "[Service]\nExecStart=/bin/serverd\nRuntimeMaxSec=1d\nRestart=on-failure\n[Install]\nWantedBy=multi-user.target",
        "[Service]\nExecStart=/bin/serverd\nRuntimeMaxSec=infinity\n[Install]\nWantedBy=multi-user.target",
      ]),
    // failure-is-final
    RuleFixture(
      "LC029",
      nearMisses: [
        "[Service]\nExecStart=/bin/serverd\nRestart=always",
        "[Service]\nType=oneshot\nExecStart=/bin/true\nRestart=on-abnormal",
      ]),
    // failed-requirement-not-retried
    RuleFixture(
      "LC017",
      nearMisses: [
        databaseClient + "# db.service\n[Service]\nType=notify\nExecStart=/bin/db",
        databaseClient.replacing("Requires=", with: "Wants=")
          + "# db.service\n[Service]\nType=notify\nExecStart=/bin/db\nRestart=always",
        databaseClient
          + "# db.service\n[Service]\nExecStartPre=-/bin/check\nExecStart=/bin/db\nRestart=always",
      ],
      fires: [
        databaseClient + "# db.service\n[Service]\nExecStartPre=/bin/check\nExecStart=/bin/db\nRestart=always"
      ]),
    // start-waits-for-later-unit
    RuleFixture(
      "LC026",
      nearMisses: [
        "# a.service\n[Service]\nType=oneshot\nExecStart=/bin/systemctl start b.service\n# b.service\n[Service]\n"
          + "ExecStart=/bin/b",
        "# a.service\n[Service]\nExecStart=/bin/systemctl start b.service\n# b.service\n[Unit]\nAfter=a.service\n"
          + "[Service]\nExecStart=/bin/b",
        "[Service]\nType=oneshot\nExecStart=/bin/systemctl start reboot.target\n[Install]\nWantedBy=multi-user.target",
        "# a.service\n[Service]\nType=oneshot\nExecStart=/bin/systemctl start b.service\n[Install]\n"
          + "WantedBy=multi-user.target\n# b.service\n[Unit]\nAfter=a.service\nConflicts=a.service\n[Service]\n"
          + "ExecStart=/bin/b",
      ]),
    // poll-longer-than-timeout
    RuleFixture(
      "LC006",
      nearMisses: [
        "[Service]\nExecStart=/bin/serverd\nExecStartPost=/bin/sh -c 'for i in {1..30}; do probe && exit 0; sleep 2; done; exit 1'",
        "[Service]\nType=oneshot\nExecStart=/bin/true\nExecStartPre=/bin/sh -c 'for i in $(seq 600); do sleep 1; done'",
      ]),
    // endless-poll
    RuleFixture(
      "LC007",
      nearMisses: [
        "[Service]\nExecStart=/bin/serverd\nTimeoutStartSec=infinity\nExecStartPre=/bin/sh -c 'until probe; do sleep 1; done'",
        "[Service]\nExecStart=/bin/serverd\nExecStartPre=/usr/bin/timeout 30 sh -c 'until probe; do sleep 1; done'",
      ]),
    // clean-exit-is-final
    RuleFixture(
      "LC001",
      nearMisses: ["[Service]\nType=oneshot\nExecStart=/bin/true\nRestart=on-failure"]),
    // no-restart
    RuleFixture(
      "LC002",
      nearMisses: ["[Unit]\nAfter=network.target\n[Service]\nExecStart=/bin/true"]),
    // oneshot-restart
    RuleFixture(
      "LC003",
      nearMisses: ["[Service]\nType=oneshot\nExecStart=/bin/true\nRestart=no"]),
    // start-limit-by-design
    RuleFixture(
      "LC010",
      nearMisses: [
        "[Service]\nExecStart=/bin/serverd\nRestart=on-failure",
        "[Unit]\nStartLimitIntervalSec=0\n[Service]\nExecStart=/bin/serverd\nRestart=always\nRestartSec=2s",
      ]),
    // start-limit-unreachable
    RuleFixture(
      "LC011",
      nearMisses: [
        "[Service]\nExecStart=/bin/serverd\nRestart=always\nRestartSec=10s",
        "[Unit]\nStartLimitIntervalSec=0\n[Service]\nExecStart=/bin/serverd\nRestart=always\nRestartSec=10s",
      ]),
    // step-retried-for-ever
    RuleFixture(
      "LC015",
      nearMisses: [
        "[Service]\nType=oneshot\nExecStart=/bin/join\nRestart=on-failure",
        "[Service]\nType=oneshot\nExecStart=/bin/join",
      ]),
    // restart-storm
    RuleFixture(
      "LC027",
      nearMisses: [
        "[Unit]\nStartLimitIntervalSec=0\n[Service]\nExecStart=/bin/serverd",
        "[Unit]\nStartLimitIntervalSec=0\n[Service]\nExecStart=/bin/serverd\nRestart=always\nRestartSec=1s",
        "[Unit]\nStartLimitIntervalSec=0\n[Service]\nExecStartPre=/bin/sleep 3\nExecStart=/bin/serverd\nRestart=always",
        "[Unit]\nStartLimitIntervalSec=0\n[Service]\nExecStart=/bin/sh -c 'sleep 3; exec a'\nRestart=always",
      ]),
    // failure-never-told
    RuleFixture(
      "LC028",
      nearMisses: [
        "[Unit]\nOnFailure=rescue.target\n[Service]\nExecStart=/bin/serverd\nRestart=always",
        "[Unit]\nOnFailure=rescue.target\nStartLimitIntervalSec=0\n[Service]\nExecStart=/bin/serverd",
      ]),
    // timer-on-unit-that-stays
    RuleFixture(
      "LC004",
      nearMisses: [
        "# a.timer\n[Timer]\nOnBootSec=1min\n[Install]\nWantedBy=timers.target\n# a.service\n[Service]\n"
          + "Type=oneshot\nRemainAfterExit=yes\nExecStart=/bin/true",
        "# a.timer\n[Timer]\nOnBootSec=1min\nOnUnitActiveSec=0\n[Install]\nWantedBy=timers.target\n# a.service\n"
          + "[Service]\nType=oneshot\nRemainAfterExit=yes\nExecStart=/bin/true",
        "# a.timer\n[Timer]\nOnUnitInactiveSec=10min\n[Install]\nWantedBy=timers.target\n# a.service\n[Service]\n"
          + "Type=oneshot\nRemainAfterExit=yes\nRestart=on-failure\nExecStart=/bin/true\n[Install]\nWantedBy=multi-user.target",
        hourlyTimer.replacing("hourly", with: "2030-01-01") + "# a.service\n[Service]\nType=oneshot\n"
          + "RemainAfterExit=yes\nExecStart=/bin/true",
      ]),
    // daemon-remains-after-exit
    RuleFixture(
      "LC005",
      nearMisses: [
        "[Service]\nType=oneshot\nExecStart=/bin/true\nRemainAfterExit=yes",
        "[Service]\nType=forking\nExecStart=/etc/init.d/a start\nRemainAfterExit=yes",
        "[Service]\nType=notify\nExecStart=/bin/serverd\nRemainAfterExit=no",
      ]),
    // endless-oneshot
    RuleFixture(
      "LC008",
      nearMisses: [
        "[Service]\nType=oneshot\nExecStart=/bin/sh -c 'for i in $(seq 9); do sleep 1; done'",
        "[Service]\nExecStart=/bin/sh -c 'while true; do probe; sleep 60; done'",
      ]),
    // processes-left-behind
    RuleFixture(
      "LC012",
      nearMisses: [
        "[Service]\nExecStart=/bin/serverd\nKillMode=mixed",
        "[Service]\nExecStart=/bin/serverd\nKillMode=control-group",
        "[Service]\nExecStart=/bin/serverd\nKillMode=none\nExecStopPost=/bin/serverd --stop",
      ]),
    // stopped-before-it-is-done
    RuleFixture(
      "LC016",
      nearMisses: [
        "[Service]\nExecStart=/bin/serverd\nExecStop=/bin/sh -c 'drain; sleep 20'",
        "[Service]\nExecStart=/bin/serverd\nKillSignal=SIGTERM",
      ]),
    // start-without-limit
    RuleFixture(
      "LC020",
      nearMisses: [
        "[Unit]\nWants=network-online.target\nAfter=network-online.target\n[Service]\nExecStart=/bin/serverd\n"
          + "Restart=always\nTimeoutStartSec=infinity",
        "[Service]\nType=notify\nExecStart=/bin/serverd\nRestart=always\nTimeoutStartSec=infinity",
      ]),
    // timeout-zero-is-infinite
    RuleFixture(
      "LC024",
      nearMisses: [
        "[Service]\nExecStart=/bin/serverd\nTimeoutStopSec=infinity",
        "[Service]\nExecStart=/bin/serverd\nWatchdogSec=0\nTimeoutStopSec=1",
      ]),
    // setting-without-effect
    RuleFixture(
      "LC013",
      nearMisses: [
        "# a.timer\n[Timer]\nOnCalendar=daily\nPersistent=yes\nRandomizedDelaySec=1h\nFixedRandomDelay=yes",
        "[Service]\nExecStart=/bin/serverd\nRestart=always\nRestartSec=1s\nRestartSteps=5\nRestartMaxDelaySec=1min\n"
          + "WatchdogSec=30s\nRuntimeMaxSec=1d",
      ]),
    // marker-never-written
    RuleFixture(
      "LC014",
      nearMisses: [
        "[Unit]\nConditionPathExists=!/var/lib/app/.done\n[Service]\nType=oneshot\nExecStart=/bin/setup-app",
        "[Unit]\nConditionPathExists=!/etc/no-app\n[Service]\nExecStart=/bin/sh -c 'exec app'",
        "[Unit]\nConditionPathExists=!/var/lib/a/.d\n[Service]\nType=oneshot\nStateDirectory=a\n"
          + "ExecStart=/bin/sh -c 'setup'\nExecStartPost=/usr/bin/touch /var/lib/a/.d",
      ]),
    // health-gate-on-quorum
    RuleFixture(
      "LC009",
      nearMisses: [
        "# web.service\n[Service]\nExecStart=/bin/web\n# app.service\n[Unit]\nAfter=web.service\n[Service]\n"
          + "ExecStart=/bin/app\nExecStartPre=/bin/sh -c 'until curl -f http://localhost:80/health; do sleep 5; done'",
        "# kv.service\n[Service]\nExecStart=/bin/kv --initial-cluster a:1,b:1\nExecStartPre=/bin/mkdir -p /run/health",
      ]),
    // restart-delay-skipped
    RuleFixture(
      "LC034",
      nearMisses: [
        databaseWantingClient, databaseWantingClient + "Type=notify\nRestartMode=direct",
        databaseWantingClient.replacing("Requires=", with: "Wants=") + "Type=notify",
        databaseWantingClient.replacing("Restart=always\n", with: "") + "Type=notify",
      ]),
  ]

  private static let databaseClient: String =
    "# app.service\n[Unit]\nRequires=db.service\nAfter=db.service\n[Service]\nExecStart=/bin/app\nRestart=always\n"
    + "[Install]\nWantedBy=multi-user.target\n"

  private static let databaseWantingClient: String =
    databaseClient
    + "# db.service\n[Unit]\nWants=app.service\n[Service]\nExecStart=/bin/db\nRestart=always\n"

  private static let hourlyTimer: String =
    "# a.timer\n[Timer]\nOnCalendar=hourly\n[Install]\nWantedBy=timers.target\n"
}
