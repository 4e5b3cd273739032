extension RuleFixture {
  /// The inputs for the TI rules.
  static let triggers: [RuleFixture] = [
    // uneven-repetition
    RuleFixture(
      "TI009",
      nearMisses: [
        timerWithService("OnCalendar=*:0/15"), timerWithService("OnCalendar=*:5/20"),
        timerWithService("OnCalendar=*:0..20/7"),
        timerWithService("OnCalendar=*-*-1/3"),
      ]),
    // day-that-months-lack
    RuleFixture(
      "TI010",
      nearMisses: [
        timerWithService("OnCalendar=*-*-28"), timerWithService("OnCalendar=*-01,03-31"),
        timerWithService("OnCalendar=*-*-1..31"),
        timerWithService("OnCalendar=Mon *-*-1/7"),
      ]),
    // accept-and-template
    RuleFixture(
      "TI002",
      nearMisses: [
        socketWithService("a", address: "80"),
        "# a.socket\n[Socket]\nListenStream=80\nService=b.service\n[Install]\nWantedBy=sockets.target\n"
          + "# b.service\n[Service]\nExecStart=/bin/a",
      ]),
    // address-in-use
    RuleFixture(
      "TI007",
      nearMisses: [
        socketWithService("a", address: "127.0.0.1:80") + socketWithService("b", address: "127.0.0.2:80"),
        socketWithService("a", address: "80") + socketWithService("b", address: "81"),
        socketWithService("a", address: "/run/a") + socketWithService("b", address: "/run/b"),
        "# a.socket\n[Socket]\nListenStream=53\nListenDatagram=53\n# a.service\n[Service]\nExecStart=/bin/a",
      ]),
    // calendar-event
    RuleFixture(
      "TI004",
      nearMisses: [
        timer("OnCalendar=Mon..Fri *-*-1..7 08:00 Europe/Berlin") + oneshotService,
        timer("OnCalendar=*-02-29") + oneshotService,
      ]),
    // timer-never-starts
    RuleFixture(
      "TI005",
      nearMisses: [
        timer("OnUnitActiveSec=1h\nOnCalendar=daily") + oneshotService,
        timer("OnUnitActiveSec=1h") + oneshotService + "[Install]\nWantedBy=multi-user.target",
      ]),
    // timer-fires-once
    RuleFixture(
      "TI014",
      nearMisses: [
        timer("OnBootSec=15min") + oneshotService,
        timer("OnBootSec=15min\nOnCalendar=weekly") + oneshotService,
        "# a.timer\n[Unit]\nDescription=Every boot\n"
          + timer("OnBootSec=5min\nOnUnitActiveSec=1d").dropFirst(10) + oneshotService,
      ]),
    // timer-and-enablement
    RuleFixture(
      "TI006",
      nearMisses: [
        timer("OnCalendar=daily") + oneshotService,
        "# a.timer\n[Timer]\nOnCalendar=daily\n" + oneshotService
          + "# b.service\n[Unit]\nWants=a.timer\n[Service]\n"
          + "ExecStart=/bin/b",
      ]),
    // timer-finer-than-accuracy
    RuleFixture(
      "TI008",
      nearMisses: [
        timer("OnBootSec=10s\nOnUnitActiveSec=5min") + oneshotService,
        timer("OnCalendar=*:0/5") + oneshotService,
        timer("OnCalendar=*:*:0/10\nAccuracySec=1s") + oneshotService,
      ]),
    // timer-on-daemon
    RuleFixture(
      "TI012",
      nearMisses: [
        timer("OnBootSec=1h") + "# a.service\n[Service]\nExecStart=/bin/job\nRestart=always",
        timer("OnCalendar=hourly") + "# a.service\n[Service]\nExecStart=/bin/job\nRestart=on-failure",
      ]),
    // delay-longer-than-period
    RuleFixture(
      "TI013",
      nearMisses: [
        timer("OnCalendar=daily\nRandomizedDelaySec=2h") + oneshotService,
        timer("OnBootSec=5min\nRandomizedDelaySec=1h") + oneshotService,
      ]),
    // nothing-to-trigger
    RuleFixture(
      "TI001",
      nearMisses: [
        "# a.socket\n[Socket]\nListenStream=80\nAccept=yes\n[Install]\nWantedBy=sockets.target\n# a@.service\n[Service]\nExecStart=/bin/true"
      ]),
    // path-triggers-for-ever
    RuleFixture(
      "TI011",
      nearMisses: [
        "# a.path\n[Path]\nDirectoryNotEmpty=/var/spool/in\n[Install]\nWantedBy=paths.target\n"
          + "# a.service\n[Service]\nType=oneshot\nExecStart=/bin/take --all /var/spool/in",
        "# a.path\n[Path]\nPathExists=/run/go\n[Install]\nWantedBy=paths.target\n"
          + "# a.service\n[Service]\nExecStart=/bin/serverd",
      ]),
    // socket-in-runtime-directory
    RuleFixture(
      "TI019",
      nearMisses: [
        socketWithRuntimeDirectory("/run/app.sock"), socketWithRuntimeDirectory("/run/apple/a"),
        socketWithRuntimeDirectory("/run/app/a", unit: "[Unit]\nPartOf=a.service\n"),
      ],
      fires: [
        socketWithRuntimeDirectory("%t/app/a"),
        socketWithRuntimeDirectory("/var/run/app/a", line: "RuntimeDirectoryPreserve=restart"),
      ]),
    // timer-pulls-in-its-service
    RuleFixture(
      "TI015",
      nearMisses: [
        "# a.timer\n[Unit]\nRequires=a.service\n" + timerSectionWithService("OnUnitActiveSec=1h"),
        "# a.timer\n[Unit]\nRequires=a.service\n"
          + timerSectionWithService("OnCalendar=weekly\nOnBootSec=1min"),
        "# a.timer\n[Unit]\nWants=network-online.target\n" + timerSectionWithService("OnCalendar=weekly"),
      ]),
  ]

  private static func timerWithService(_ lines: String) -> String {
    "# a.timer\n[Timer]\n\(lines)\n[Install]\nWantedBy=timers.target\n"
      + "# a.service\n[Service]\nType=oneshot\nExecStart=/bin/job\n"
  }

  private static func socketWithRuntimeDirectory(_ path: String, line: String = "", unit: String = "")
    -> String
  {
    "# a.socket\n\(unit)[Socket]\nListenStream=\(path)\n[Install]\nWantedBy=sockets.target\n"
      + "# a.service\n[Service]\nExecStart=/bin/a\nRuntimeDirectory=app\n" + line
  }

  private static func socketWithService(_ name: String, address: String) -> String {
    "# \(name).socket\n[Socket]\nListenStream=\(address)\n[Install]\nWantedBy=sockets.target\n"
      + "# \(name).service\n[Service]\nExecStart=/bin/\(name)\n"
  }

  private static func timerSectionWithService(_ lines: String) -> String {
    "[Timer]\n\(lines)\n[Install]\nWantedBy=timers.target\n# a.service\n[Service]\nType=oneshot\nExecStart=/bin/job"
  }

  private static let oneshotService: String = "# a.service\n[Service]\nType=oneshot\nExecStart=/bin/job\n"

  private static func timer(_ lines: String) -> String {
    "# a.timer\n[Timer]\n\(lines)\n[Install]\nWantedBy=timers.target\n"
  }
}
