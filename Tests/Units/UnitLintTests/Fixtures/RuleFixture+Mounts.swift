extension RuleFixture {
  /// The inputs for the MT rules.
  static let mounts: [RuleFixture] = [
    // mount-without-what
    RuleFixture(
      "MT002",
      nearMisses: [
        "# srv.mount\n[Mount]\nWhat=tmpfs\nType=tmpfs",
        "# srv.mount\n[Mount]\nWhat=/dev/vdb\n# srv.mount.d/x.conf\n[Mount]\nOptions=ro",
      ]),
    // mount-holds-up-the-boot
    RuleFixture(
      "MT003",
      nearMisses: [
        "# srv.mount\n[Mount]\nWhat=/dev/vdb1\nWhere=/srv\n[Install]\nWantedBy=local-fs.target",
        "# usr.mount\n[Mount]\nWhat=/dev/vdb1\nWhere=/usr\n[Install]\nRequiredBy=local-fs.target",
      ]),
    // mount-on-kernel-interface
    RuleFixture(
      "MT006",
      nearMisses: [
        "# srv-dev.mount\n[Mount]\nWhat=/dev/vdb1\nWhere=/srv/dev",
        "# dev-hugepages.mount\n[Mount]\nWhat=hugetlbfs\nWhere=/dev/hugepages\nType=hugetlbfs",
      ]),
    // fstab-option-in-unit
    RuleFixture(
      "MT007",
      nearMisses: [
        "# srv.mount\n[Mount]\nWhat=/dev/vdb1\nWhere=/srv\nOptions=nofail,_netdev,noatime",
        "# srv.mount\n[Mount]\nWhat=/dev/vdb1\nWhere=/srv\nOptions=x-gvfs-show",
        "# srv.mount\n[Mount]\nWhat=/dev/vdb1\nWhere=/srv\nOptions=x-systemd.device-bound,x-systemd.graceful-option=usrquota",
      ]),
    // nofail-but-required
    RuleFixture(
      "MT008",
      nearMisses: [
        "# srv.mount\n[Mount]\nWhat=/dev/vdb1\nWhere=/srv\nOptions=nofail\n[Install]\nWantedBy=local-fs.target",
        "# srv.mount\n[Mount]\nWhat=/dev/vdb1\nWhere=/srv\n[Install]\nRequiredBy=local-fs.target",
      ]),
    // path-below-unordered-mount
    RuleFixture(
      "MT004",
      nearMisses: [
        dataMount("noatime") + "# a.service\n[Service]\nExecStart=/bin/a --data /srv/data/a\n[Install]\n"
          + "WantedBy=multi-user.target",
        dataMount("nofail") + "# a.service\n[Service]\nExecStart=/bin/a --data /srv/database\n[Install]\n"
          + "WantedBy=multi-user.target",
        dataMount("nofail")
          + "# a.service\n[Service]\nWorkingDirectory=/srv/data/a\nExecStart=/bin/a /srv/data/a\n"
          + "[Install]\nWantedBy=multi-user.target",
      ]),
    // mount-that-nobody-mounts
    RuleFixture(
      "MT005",
      nearMisses: [
        "# srv-data.mount\n[Mount]\nWhat=/dev/vdb1\nWhere=/srv/data\n# srv-data.automount\n[Automount]\n"
          + "Where=/srv/data\n[Install]\nWantedBy=local-fs.target",
        "# srv-data.mount\n[Mount]\nWhat=/dev/vdb1\nWhere=/srv/data\n# a.service\n[Unit]\n"
          + "RequiresMountsFor=/srv/data/a\n[Service]\nExecStart=/bin/a",
      ]),
    // mount-name
    RuleFixture(
      "MT001",
      nearMisses: [
        "# dev-vdb1.swap\n[Swap]\nWhat=/dev/vdb1",
        "# srv-my\\x2ddata.mount\n[Mount]\nWhat=/dev/vdb1\nWhere=/srv/my-data/",
      ]),
  ]

  private static func dataMount(_ options: String) -> String {
    "# srv-data.mount\n[Mount]\nWhat=/dev/vdb1\nWhere=/srv/data\nOptions=\(options)\n[Install]\n"
      + "WantedBy=multi-user.target\n"
  }
}
