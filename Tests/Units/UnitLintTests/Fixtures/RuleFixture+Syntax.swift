extension RuleFixture {
  /// The inputs for the SY rules.
  static let syntax: [RuleFixture] = [
    // invalid-file-name
    RuleFixture(
      "SY017",
      nearMisses: [
        "# a@b@c.service\n[Service]\nExecStart=/bin/true",
        "# a:b_c.d\\x2de.service\n[Service]\nExecStart=/bin/true",
      ]),
    // unread-file
    RuleFixture(
      "SY035",
      nearMisses: [
        "# app.service\n[Service]\nExecStart=/bin/true", "# app.service.d/override\n[Service]\nNice=1",
      ]),
    // invalid-directive-value
    RuleFixture(
      "SY013",
      nearMisses: [
        "[Service]\nExecStart=/bin/true\nRemainAfterExit=on\nTimeoutStopSec=infinity\nRestartSec=1min 30s",
        "[Service]\nExecStart=/bin/true\nMemoryMax=50%\nMemoryHigh=1.5G\nTasksMax=10%\nCPUQuota=12.5%\nUMask=077",
        "[Service]\nExecStart=/bin/true\nLimitNOFILE=1024:infinity\nLimitAS=4G\nKillSignal=RTMIN+3\nNice=-20",
        "# a.socket\n[Socket]\nListenStream=[::1]:80\nListenStream=127.0.0.1:80\nListenStream=@a\nListenStream=8080\n# a.service\n[Service]\nExecStart=/a",
        "[Service]\nExecStart=/bin/true\nProtectSystem=yes\nProtectHome=tmpfs\nPrivateTmp=1",
      ],
      fires: ["[Service]\nExecStart=/bin/true\nUMask=0899", "[Service]\nExecStart=/bin/true\nKillSignal=FOO"]),
    // incompatible-settings
    RuleFixture(
      "SY050",
      nearMisses: [
        "[Service]\nExecStart=/bin/true\nPAMName=login\nKillMode=mixed",
        "[Service]\nExecStart=/bin/true\nPAMName=login\nKillMode=process\nPAMName=",
        "[Service]\nType=oneshot\nExitType=main\nExecStart=/bin/true",
      ],
      fires: ["[Service]\nExecStart=/bin/true\nPAMName=login\nKillMode=process"]),
    // invalid-program-path
    RuleFixture(
      "SY051",
      nearMisses: [
        "[Service]\nExecStart=%h/bin/serverd $OPTIONS 'a b' /srv/", "[Service]\nExecStart=\"/opt/a b/c\"",
      ],
      fires: ["[Service]\nExecStart=/opt/${NAME}/serverd", "[Service]\nExecStart=/opt/serverd/"]),
    // newer-value
    RuleFixture(
      "SY034",
      nearMisses: ["[Service]\nType=notify\nExecStart=/a\nPrivateTmp=yes"]),
    // repeated-line
    RuleFixture(
      "SY030",
      nearMisses: [
        "[Service]\nType=oneshot\nExecStart=/bin/true a\nExecStart=\nExecStart=/bin/true a",
        "[Service]\nType=oneshot\nExecStart=/bin/true a\nExecStartPre=/bin/true a",
      ]),
    // repeated-section
    RuleFixture(
      "SY031",
      nearMisses: ["[Service]\nExecStart=/bin/true\n[Install]\nWantedBy=a.target"]),
    // specifier-in-format
    RuleFixture(
      "SY019",
      nearMisses: [
        "[Service]\nExecStart=/bin/sh -c 'date +%%Y; printf \"%%s\" a'",
        "[Service]\nExecStart=/bin/serverd --name %H --id %m",
        "[Service]\nExecStart=/bin/curl -w %{http_code} http://a/b%20c",
        "[Service]\nExecStart=/bin/printf 'started %%s' %n",
        "[Service]\nExecStart=/bin/sh -c 'date +%%F > /var/log/%n-%H.log'",
      ],
      fires: [
        "[Service]\nExecStart=/bin/tar cf /srv/%Y-%m-%d.tar /etc",
        "[Service]\nExecStart=/bin/sh -c 'echo \"$(date -d yesterday \"+%a %b\")\"'",
      ]),
    // specifier-of-the-manager
    RuleFixture(
      "SY032",
      nearMisses: [
        "[Service]\nExecStart=/bin/serverd --home %h",
        "[Service]\nUser=app\nExecStart=/bin/serverd --name %n %%h",
        "[Service]\nUser=root\nExecStart=/bin/serverd --home %h",
      ]),
    // quoted-value
    RuleFixture(
      "SY024",
      nearMisses: [
        "[Service]\nExecStart=/bin/true\nCPUAffinity=\"0\"\nRestrictAddressFamilies=\"AF_UNIX\"\n[Install]\n"
          + "WantedBy=\"multi-user.target\"",
        "[Unit]\nDescription=the \"best\" app\n[Service]\nExecStart=/bin/true",
        "[Service]\nEnvironment=\"A=b c\"\nExecStart=\"/bin/true\"\nReadWritePaths=\"/a b\"",
      ]),
    // comma-in-list
    RuleFixture(
      "SY026",
      nearMisses: [
        "[Service]\nExecStart=/bin/true\nReadWritePaths=/srv/a,b /srv/c",
        "[Service]\nExecStart=/bin/serverd a, b",
        "[Service]\nExecStart=/bin/true\nRestrictAddressFamilies=AF_INET AF_UNIX",
      ]),
    // empty-choice
    RuleFixture(
      "SY027",
      nearMisses: ["[Service]\nExecStart=\nExecStart=/bin/true\nEnvironment="]),
    // typographic-character
    RuleFixture(
      "SY029",
      nearMisses: [
        "[Unit]\nDescription=The \u{201c}best\u{201d} app \u{2013} ever\n[Service]\nExecStart=/bin/echo M\u{fc}nchen \u{2014} ready"
      ]),
    // bare-number-of-seconds
    RuleFixture(
      "SY033",
      nearMisses: [
        "[Service]\nExecStart=/bin/true\nTimeoutStartSec=86400\nRestartSec=30",
        "[Service]\nExecStart=/bin/true\nTimeoutStartSec=30000s",
      ]),
    // wrong-case
    RuleFixture(
      "SY005",
      nearMisses: ["[Service]\nExecStart=/bin/true\nUMask=0077"],
      fires: ["[Service]\nExecStart=/bin/true\nUmask=0077"]),
    // absolute-directory
    RuleFixture(
      "SY025",
      nearMisses: ["[Service]\nExecStart=/bin/true\nStateDirectory=app app/data\nLogsDirectory=%N"]),
    // blank-after-backslash
    RuleFixture(
      "SY007",
      nearMisses: ["[Service]\nExecStart=/bin/echo one \\\n  two"]),
    // unbalanced-quotes
    RuleFixture(
      "SY012",
      nearMisses: [
        "[Service]\nExecStart=/bin/echo \"a\\tb\" 'c\"d'",
        "[Service]\nType=oneshot\nExecStart=/usr/bin/find /srv/x -exec rm {} \\; -print",
      ],
      fires: ["[Service]\nExecStart=/bin/a\nReadWritePaths=/srv/a \"/srv/b c"]),
    // several-paths-in-condition
    RuleFixture(
      "SY036",
      nearMisses: ["[Unit]\nConditionPathExists=| ! /srv/My Data - old\n[Service]\nExecStart=/bin/true"],
      fires: ["[Unit]\nAssertFileIsExecutable=/bin/check --quiet\n[Service]\nExecStart=/bin/true"]),
    // dangling-continuation
    RuleFixture(
      "SY028",
      nearMisses: ["[Service]\nExecStart=/bin/serverd \\\n  --port 80\n\nRestart=always"]),
    // deprecated-directive
    RuleFixture(
      "SY020",
      nearMisses: [
        "[Unit]\nStartLimitIntervalSec=5\n[Service]\nExecStart=/bin/true\nStandardOutput=journal",
        "[Service]\nExecStart=/bin/true\nIOWeight=100\nReadOnlyPaths=/etc",
      ],
      fires: ["[Service]\nExecStart=/bin/true\nReadOnlyDirectories=/etc"]),
    // documentation-uri
    RuleFixture(
      "SY023",
      nearMisses: [
        "[Unit]\nDocumentation=man:a(8) https://example.org file:///usr/share/doc/a file:/usr/a info:a\n[Service]\nExecStart=/bin/true",
        "[Unit]\nDocumentation=\n[Service]\nExecStart=/bin/true",
      ]),
    // inline-comment
    RuleFixture(
      "SY006",
      nearMisses: [
        "[Unit]\nDescription=Worker # 3\n[Service]\nExecStart=/bin/sh -c 'echo a # b'",
        "[Service]\nExecStart=/bin/true a ; /bin/true b\nType=oneshot",
        "[Service]\nExecStart=/bin/echo --color #fff",
      ]),
    // line-without-equals
    RuleFixture(
      "SY011",
      nearMisses: ["[Service]\n; two\n\nExecStart=/bin/true"]),
    // moved-directive
    RuleFixture(
      "SY004",
      nearMisses: ["[Unit]\nStartLimitBurst=3\n[Service]\nExecStart=/bin/true"]),
    // parent-in-path
    RuleFixture(
      "SY049",
      nearMisses: [
        "[Service]\nExecStart=/opt/a/../bin/b /srv/../c\nEnvironment=DATA=/srv/../c",
        "[Service]\nExecStart=/bin/true\nReadWritePaths=/srv/./a /srv//b /srv/..c\nWorkingDirectory=/srv/.. d",
        "# srv.mount\n[Mount]\nWhat=/data/../b\nWhere=/srv\nOptions=bind",
      ],
      fires: [
        "[Service]\nExecStart=/bin/true\nWorkingDirectory=-%h/../b",
        "[Service]\nExecStart=/bin/true\nBindPaths=/a \"-/b:/c d/..:rbind\"",
        "[Service]\nExecStart=/bin/true\nStandardOutput=append:/var/log/../b",
        "[Service]\nExecStart=/bin/true\nLoadCredential=key:/etc/a/../b",
        "[Unit]\nConditionPathExists=|!/srv/a/..\n[Service]\nExecStart=/bin/true",
      ]),
    // relative-path
    RuleFixture(
      "SY015",
      nearMisses: [
        "[Service]\nExecStart=/bin/true\nWorkingDirectory=-/srv/app\nReadWritePaths=-/a +/b \"/c d\" %h/x",
        "[Service]\nExecStart=/bin/true\nWorkingDirectory=~\nBindPaths=/a:/b -/c\nEnvironmentFile=-/etc/default/x",
        "# a.swap\n[Swap]\nWhat=UUID=1234",
      ]),
    // removed-directive
    RuleFixture(
      "SY089",
      nearMisses: [
        "[Service]\nMemoryMax=1G\nExecStart=/bin/true", "[Service]\nCPUWeight=10\nExecStart=/bin/true",
      ]),
    // repeated-setting
    RuleFixture(
      "SY016",
      nearMisses: [
        "# a.path\n[Path]\nPathChanged=/a\nPathChanged=/b\n[Install]\nWantedBy=paths.target\n"
          + "# a.service\n[Service]\nExecStart=/bin/true",
        "[Service]\nType=oneshot\nExecStart=/bin/true\nExecStart=/bin/true x\nUser=a\nUser=a",
        "[Service]\nExecStart=/bin/true\nRestrictRealtime=yes\nRestrictRealtime=true\nRestartSec=60\nRestartSec=1min",
        "[Service]\nExecStart=/bin/true\nUMask=027\nUMask=0027\nKillSignal=INT\nKillSignal=SIGINT",
      ],
      fires: ["[Service]\nExecStart=/bin/true\nRestrictRealtime=yes\nRestrictRealtime=false"]),
    // setting-before-section
    RuleFixture(
      "SY010",
      nearMisses: [
        "# comment\n\n[Service]\nExecStart=/bin/true", "[Unit\nDescription=a\n[Service]\nExecStart=/bin/true",
      ],
      fires: ["Description=a\n[Service\nExecStart=/bin/true"]),
    // swallowed-setting
    RuleFixture(
      "SY008",
      nearMisses: [
        "[Service]\nExecStart=/bin/serverd \\\n  --restart=always \\\n  Restarts=3",
        "[Service]\nExecStart=/bin/serverd Restart=always",
        "[Service]\nExecStart=/usr/bin/ssh -o \\\n  User=a host",
        "[Service]\nEnvironment=A=1 \\\n  B=2\nExecStart=/bin/true",
      ]),
    // unknown-architecture
    RuleFixture(
      "SY048",
      nearMisses: [
        "[Unit]\nConditionArchitecture=|!arm64-be\nConditionArchitecture=\n[Service]\nExecStart=/bin/true"
      ]),
    // unknown-directive
    RuleFixture(
      "SY001",
      nearMisses: [
        "[Service]\nExecStart=/bin/true\nX-Owner=ops", "[X-Own]\nAnything=1\n[Unit]\nDescription=a",
      ]),
    // unknown-name
    RuleFixture(
      "SY014",
      nearMisses: [
        "[Service]\nExecStart=/bin/true\nCapabilityBoundingSet=~cap_sys_admin CAP_NET_RAW 12",
        "[Service]\nExecStart=/bin/true\nSystemCallFilter=~@mount:EPERM @obsolete open:ENOSYS",
        "[Service]\nExecStart=/bin/true\nRestrictAddressFamilies=none\nRestrictNamespaces=~user mnt time",
        "[Service]\nExecStart=/bin/true\nRestrictNamespaces=yes\nSystemCallArchitectures=native x86-64",
      ]),
    // unknown-section
    RuleFixture(
      "SY002",
      nearMisses: ["[Unit]\nDescription=a\n[X-Own]\nKey=1\n[Service]\nExecStart=/bin/true"]),
    // unknown-specifier
    RuleFixture(
      "SY018",
      nearMisses: [
        "[Service]\nExecStart=/bin/echo %n 100%% %%Q\nCPUQuota=50%",
        "[Service]\nExecStart=/bin/echo 5% off\nMemoryMax=80%", "[Service]\nExecStart=/bin/cat %D/web/motd",
      ],
      fires: [
        "[Service]\nExecStart=/bin/curl http://a/b%20c",
        "[Service]\nExecStart=/bin/a\nWorkingDirectory=/srv/%Q",
      ]),
    // wrong-section
    RuleFixture(
      "SY003",
      nearMisses: ["[Unit]\nDescription=a\n[Service]\nExecStart=/bin/true\nType=simple\nDelegate=yes"],
      fires: [
        "# a.slice\n[Slice]\nDelegate=yes", "# a.slice\n[Slice]\nDelegateSubgroup=main",
        "[Unit]\nNice=5\n[Service]\nExecStart=/bin/true",
      ]),
  ]
}
