extension RuleFixture {
  /// The inputs for the DR rules.
  static let dropIns: [RuleFixture] = [
    // drop-in-for-no-unit
    RuleFixture(
      "DR001",
      nearMisses: [
        "# a-b.service\n[Service]\nExecStart=/bin/a\n# a-.service.d/x.conf\n[Service]\nNice=5",
        "# service.d/x.conf\n[Service]\nNice=5", "# getty@tty1.service.d/x.conf\n[Service]\nNice=5",
      ]),
    // drop-in-without-conf
    RuleFixture(
      "DR002",
      nearMisses: ["# a.service\n[Service]\nExecStart=/bin/a\n# a.service.d/x.conf\n[Service]\nNice=5"]),
    // drop-in-hidden
    RuleFixture(
      "DR003",
      nearMisses: [
        "# a.service\n[Service]\nExecStart=/bin/a\n# a.service.d/1.conf\n[Service]\nNice=5\n"
          + "# service.d/2.conf\n[Service]\nNice=5"
      ]),
    // unit-file-shadowed
    RuleFixture(
      "DR005",
      nearMisses: [
        "# /etc/systemd/system/a.service\n[Service]\nExecStart=/bin/a\n"
          + "# /usr/lib/systemd/system/b.service\n[Service]\nExecStart=/bin/b"
      ]),
    // drop-in-order
    RuleFixture(
      "DR008",
      nearMisses: [
        "# a.service\n[Service]\nExecStart=/bin/a\n# a.service.d/10-a.conf\n[Service]\nNice=5\n"
          + "# a.service.d/90-b.conf\n[Service]\nNice=1"
      ]),
    // drop-in-adds-schedule
    RuleFixture(
      "DR009",
      nearMisses: [
        "# a.timer.d/x.conf\n[Timer]\nOnCalendar=monthly", timerWithDropIn + "OnBootSec=\nOnCalendar=monthly",
      ],
      fires: ["# fstrim.timer.d/x.conf\n[Timer]\nOnCalendar=monthly"]),
    // dependency-reset
    RuleFixture(
      "DR004",
      nearMisses: [
        "# a.service\n[Service]\nExecStart=/bin/a\n# a.service.d/x.conf\n[Service]\nExecStart=\nExecStart=/bin/b"
      ]),
    // drop-in-for-masked-unit
    RuleFixture(
      "DR006",
      nearMisses: ["# a.service\n[Service]\nExecStart=/bin/a\n# a.service.d/x.conf\n[Service]\nNice=5"]),
    // drop-ins-contradict
    RuleFixture(
      "DR007",
      nearMisses: [
        "# a.service\n[Service]\nExecStart=/bin/a\nNice=1\n# a.service.d/cpu.conf\n[Service]\nNice=5",
        "# a.service\n[Service]\nExecStart=/bin/a\n# a.service.d/a.conf\n[Service]\nEnvironment=A=1\n"
          + "# a.service.d/b.conf\n[Service]\nEnvironment=B=1",
        "# a.service\n[Service]\nExecStart=/bin/a\n# service.d/a.conf\n[Service]\nNice=1\n"
          + "# a.service.d/b.conf\n[Service]\nNice=5",
      ]),
  ]

  private static let timerWithDropIn: String =
    "# a.timer\n[Timer]\nOnCalendar=weekly\n# a.timer.d/x.conf\n[Timer]\n"
}
