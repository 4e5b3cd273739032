extension RuleFixture {
  /// The inputs for the EX rules.
  static let commands: [RuleFixture] = [
    // bus-name
    RuleFixture(
      "EX013",
      nearMisses: ["[Service]\nBusName=org.example.App\nExecStart=/bin/serverd"]),
    // shared-bus-name
    RuleFixture(
      "EX060",
      nearMisses: [
        "# a.service\n[Unit]\nConflicts=b.service\n[Service]\nBusName=org.a\nExecStart=/a\n# b.service\n[Service]\nBusName=org.a\nExecStart=/b"
      ]),
    // argument-too-long
    RuleFixture(
      "EX018",
      nearMisses: ["[Service]\nExecStart=/bin/serverd --config=" + String(repeating: "a", count: 70_000)],
      fires: ["[Service]\nExecStart=/bin/serverd --config=" + String(repeating: "a", count: 140_000)]),
    // several-commands-in-a-line
    RuleFixture(
      "EX020",
      nearMisses: [
        "[Service]\nType=oneshot\nExecStart=/bin/a ; /bin/b",
        "[Service]\nExecStartPre=/bin/a ; /bin/b\nExecStart=/bin/c ';' d",
      ]),
    // quoted-command-line
    RuleFixture(
      "EX022",
      nearMisses: [
        "[Service]\nExecStart=\"/opt/My App/serverd\" --port 80",
        "[Service]\nExecStart=\"/bin/serverd\" \"a b\"",
        "[Service]\nExecStart=\"/opt/My App/My Server\"",
      ],
      fires: ["[Service]\nExecStart=\"serverd run\""]),
    // shell-builtin
    RuleFixture(
      "EX023",
      nearMisses: [
        "[Service]\nExecStart=/bin/sh -c 'cd /srv && exec ./a'", "[Service]\nExecStart=/usr/bin/test -e /x",
      ]),
    // assignment-as-program
    RuleFixture(
      "EX024",
      nearMisses: ["[Service]\nExecStart=/usr/bin/env PORT=80 /bin/serverd"]),
    // contradicting-prefixes
    RuleFixture(
      "EX025",
      nearMisses: ["[Service]\nExecStart=-!!/bin/a", "[Service]\nExecStart=-@:+/bin/a b"]),
    // name-to-run-under-missing
    RuleFixture(
      "EX026",
      nearMisses: ["[Service]\nExecStart=@/bin/serverd serverd", "[Service]\nExecStart=-/bin/serverd"]),
    // relative-program
    RuleFixture(
      "EX004",
      nearMisses: ["[Service]\nExecStart=-!/bin/true\nExecStop=kill $MAINPID"]),
    // misspelt-program-directory
    RuleFixture(
      "EX059",
      nearMisses: ["[Service]\nExecStartPre=/user/app/setup\nExecStart=/usr/lib64/a\nExecStop=/usr/shared/b"],
      fires: ["[Service]\nExecStart=/usr/usr/share/a", "[Service]\nExecStart=/usr/libecec/a"]),
    // script-without-option
    RuleFixture(
      "EX056",
      nearMisses: [
        "[Service]\nExecStart=/bin/sh '/opt/My App/run' 'a b'",
        "[Service]\nExecStart=/bin/sh '%h/run - it.sh'",
      ]),
    // script-kills-itself
    RuleFixture(
      "EX057",
      nearMisses: [
        "[Service]\nExecStart=/a\nExecStop=/bin/sh -c 'pkill -f \"a|b\" >/dev/null 2>&1; '",
        "[Service]\nExecStart=/a\nExecStop=/bin/sh -c 'pkill -f ^/bin/worker; pkill -x -f a; pkill worker; sleep 1'",
      ]),
    // path-below-var-run
    RuleFixture(
      "EX016",
      nearMisses: [
        "[Service]\nExecStart=/bin/appd --root /srv/var/run/x\nPIDFile=/run/a.pid",
        "[Unit]\nDescription=was in /var/run/x\n[Service]\nExecStart=/a",
      ]),
    // pid-file-without-forking
    RuleFixture(
      "EX035",
      nearMisses: [
        "[Service]\nType=forking\nPIDFile=/run/a.pid\nExecStart=/a", "[Service]\nPIDFile=\nExecStart=/a",
      ]),
    // pid-file-in-shared-folder
    RuleFixture(
      "EX036",
      nearMisses: [
        "[Service]\nType=forking\nPIDFile=/run/tmp/a.pid\nExecStart=/a",
        "[Service]\nPrivateTmp=yes\nPIDFile=/var/tmp/a.pid\nExecStart=/a",
        "[Service]\nUser=app\nPIDFile=/home/app/a.pid\nExecStart=/a",
      ]),
    // pid-file-without-folder
    RuleFixture(
      "EX037",
      nearMisses: [
        "[Service]\nType=forking\nUser=root\nPIDFile=/run/app/a.pid\nExecStart=/a",
        "[Service]\nType=forking\nUser=app\nPIDFile=/run/known/a.pid\nExecStart=/a",
        "[Service]\nType=forking\nUser=app\nRuntimeDirectory=app/x\nPIDFile=/run/app/x/a.pid\nExecStart=/a",
      ]),
    // pid-file-elsewhere
    RuleFixture(
      "EX058",
      nearMisses: [
        "[Service]\nType=forking\nPIDFile=/run/a.pid\nExecStart=/a --pid-file=/var/run//a.pid",
        "[Service]\nType=forking\nPIDFile=/run/a.pid\nExecStart=/a --pid-file=%t/a.pid",
        "[Service]\nType=forking\nPIDFile=/run/a/a.pid\nExecStart=/a --pid /run/a",
        "[Service]\nType=forking\nPIDFile=/run/a.pid\nExecStart=/a --pidfile /run/b.pid --child-pidfile /run/a.pid",
        "[Service]\nType=forking\nPIDFile=/srv/jail/run/a.pid\nExecStart=/a --pid-file=/run/a.pid",
      ]),
    // sleep-as-order
    RuleFixture(
      "EX034",
      nearMisses: ["[Service]\nExecStart=/bin/sleep 30", "[Service]\nExecStart=/a\nExecStop=/bin/sleep 1"]),
    // directory-by-command
    RuleFixture(
      "EX039",
      nearMisses: [
        "[Service]\nExecStartPre=/bin/mkdir -p /srv/app\nExecStart=/a",
        "[Service]\nUser=app\nExecStartPre=/bin/mkdir -p /var/lib/app/x\nStateDirectory=app\nExecStart=/a",
      ]),
    // removal-with-variable
    RuleFixture(
      "EX040",
      nearMisses: [
        "[Service]\nExecStartPre=/bin/rm -f ${CACHE}/x\nExecStart=/a",
        "[Service]\nExecStartPre=/bin/rm -rf /srv/${X}\nExecStart=/a",
        "[Service]\nCacheDirectory=a\nExecStartPre=/bin/rm -rf ${CACHE_DIRECTORY}/x\nExecStart=/a",
      ]),
    // unlimited-files
    RuleFixture(
      "EX043",
      nearMisses: [
        "[Service]\nLimitNOFILE=65536\nExecStart=/a", "[Service]\nLimitNPROC=infinity\nExecStart=/a",
      ]),
    // path-does-not-find-program
    RuleFixture(
      "EX047",
      nearMisses: [
        "[Service]\nEnvironment=PATH=/opt/bin\nExecStart=/opt/bin/a",
        "[Service]\nEnvironment=A=1\nExecStart=serverd",
        "[Service]\nEnvironment=PATH=/opt/bin\nExecSearchPath=/opt/bin\nExecStart=serverd",
      ]),
    // program-missing
    RuleFixture(
      "EX001",
      nearMisses: [
        "[Service]\nExecStart=-/opt/known/missing", "[Service]\nExecStart=/opt/never/looked/at",
        "[Unit]\nConditionFileIsExecutable=/opt/known/missing\n[Service]\nExecStart=/opt/known/missing",
        "# opt-known.mount\n[Mount]\nWhat=/dev/sda1\nWhere=/opt/known\n# a.service\n[Service]\nExecStart=/opt/known/missing",
        "[Service]\nExecStart=known-tool",
      ]),
    // program-not-executable
    RuleFixture(
      "EX002",
      nearMisses: [
        "[Service]\nExecStart=/opt/known/server", "[Service]\nExecStart=/bin/sh /opt/known/plain.txt",
      ]),
    // interpreter-missing
    RuleFixture(
      "EX003",
      nearMisses: ["[Service]\nExecStart=/opt/known/script.sh", "[Service]\nExecStart=-/opt/known/lonely.sh"]),
    // path-through-root-directory
    RuleFixture(
      "EX048",
      nearMisses: [
        "[Service]\nRootDirectory=/srv/jail\nMountAPIVFS=yes\nExecStart=/srv/jailer/x",
        "[Service]\nRootDirectory=/\nExecStart=/bin/x",
      ]),
    // root-without-api-file-systems
    RuleFixture(
      "EX049",
      nearMisses: [
        "[Service]\nRootDirectory=/srv/jail\nBindReadOnlyPaths=/dev/log\nExecStart=/a",
        "[Service]\nRootDirectory=/\nExecStart=/a",
      ]),
    // variable-of-the-script
    RuleFixture(
      "EX017",
      nearMisses: [
        "[Service]\nType=oneshot\nExecStart=/bin/sh -c 'for i in a b; do echo $i $${i}; done'",
        "[Service]\nExecStart=/bin/sh -c 'export PATH=/opt/bin:${PATH}; serverd'",
        "[Service]\nType=oneshot\nExecStart=/bin/sh -c 'echo a role=${role} b{role=${role}} ${role}'",
        "[Service]\nType=oneshot\nEnvironment=D=/srv\nExecStart=/bin/sh -c 'mkdir ${D}/x'",
        "[Service]\nType=oneshot\nExecStart=:/bin/sh -c 'for i in a b; do mkdir /srv/${i}; done'",
      ]),
    // script-in-several-words
    RuleFixture(
      "EX027",
      nearMisses: [
        "[Service]\nExecStart=/bin/sh -c 'echo $0' a", "[Service]\nExecStart=/bin/sh -c ${SCRIPT} a b",
        "[Service]\nExecStart=/bin/bash -lc \"a b\"", "[Service]\nExecStart=/bin/sh -c /srv/run.sh",
      ]),
    // script-in-background
    RuleFixture(
      "EX028",
      nearMisses: [
        "[Service]\nType=forking\nExecStart=/bin/sh -c '/bin/serverd &'",
        "[Service]\nExecStart=/bin/sh -c 'a & b & wait'",
        "[Service]\nExecStart=/bin/sh -c 'true &&'",
      ]),
    // relative-script
    RuleFixture(
      "EX029",
      nearMisses: [
        "[Service]\nWorkingDirectory=/srv\nExecStart=/usr/bin/node app.js",
        "[Service]\nExecStart=/usr/bin/python3 -m app.py",
        "[Service]\nExecStart=/bin/sh -euc 'exec /srv/job.py'",
        "[Service]\nEnvironment=TOP=/srv\nExecStart=/usr/bin/python3 ${TOP}/app.py\nExecStop=/bin/sh %S/stop.sh",
        "[Service]\nExecStart=/usr/bin/python3 /srv/app.py x.py",
        "[Service]\nExecStart=/usr/bin/java -jar /srv/app.jar",
      ],
      fires: ["# job@.service\n[Service]\nExecStart=/usr/bin/python3 %i.py"]),
    // pipeline-as-main-process
    RuleFixture(
      "EX046",
      nearMisses: [
        "[Service]\nExecStart=/bin/sh -c 'set -o pipefail; a | tee b'",
        "[Service]\nExecStart=/bin/sh -c 'a || logger b'",
        "[Service]\nExecStart=/bin/sh -c 'for i in $(a | grep b); do c; done'",
        "[Service]\nType=oneshot\nExecStart=/bin/sh -c 'a | sort'",
      ]),
    // log-overwritten
    RuleFixture(
      "EX050",
      nearMisses: [
        "[Service]\nType=oneshot\nExecStart=/bin/a\nStandardOutput=file:/etc/a.conf",
        "[Service]\nExecStart=/bin/a\nRestart=always\nStandardOutput=file:/dev/kmsg",
        "[Service]\nExecStartPre=/bin/rm -f /a.log\nExecStart=/bin/a\nRestart=always\nStandardOutput=file:/a.log",
      ]),
    // shared-runtime-directory
    RuleFixture(
      "EX051",
      nearMisses: [
        "# a@.service\n[Service]\nRuntimeDirectory=a\nRuntimeDirectoryPreserve=yes\nExecStart=/bin/a /run/a/%i",
        servicesSharingDirectory("Conflicts=b.service\nAfter=b.service"), servicesSharingDirectory(""),
      ],
      fires: [servicesSharingDirectory("Wants=b.service\nAfter=b.service")]),
    // preparation-works-once
    RuleFixture(
      "EX052",
      nearMisses: [
        "[Service]\nExecStartPre=-/bin/mkdir /srv/a\nExecStartPre=/bin/ln -sfn /a /b\nExecStart=/a",
        "[Service]\nExecStartPre=/bin/ln -s /a /srv/b\nExecStart=/a\nExecStopPost=/bin/rm /srv/b",
        "[Service]\nExecStartPre=+/bin/unlink /b\nExecStartPre=/bin/ln -s /a /b\nExecStart=/a",
        "[Service]\nDynamicUser=yes\nExecStartPre=/bin/mkdir /tmp/a\nExecStart=/a",
        "[Service]\nRuntimeDirectory=a\nExecStartPre=/bin/mkdir /run/a/b\nExecStart=/a",
        "[Unit]\nConditionPathExists=!/srv/a\n[Service]\nExecStartPre=/bin/mkdir /srv/a\nExecStart=/a",
      ],
      fires: ["[Service]\nExecStartPre=/bin/ln -s /run/a /dev/a\nExecStart=/a"]),
    // forking-in-foreground
    RuleFixture(
      "EX009",
      nearMisses: [
        "[Service]\nType=forking\nExecStart=/usr/sbin/sshd",
        "[Service]\nType=simple\nExecStart=/usr/sbin/appd --foreground",
        "[Service]\nType=forking\nExecStart=/usr/sbin/appd -f /etc/appd.conf",
      ]),
    // daemonizing-main-process
    RuleFixture(
      "EX010",
      nearMisses: [
        "[Service]\nType=forking\nExecStart=/usr/sbin/appd --daemonize",
        "[Service]\nExecStart=/usr/sbin/appd --daemonize=no",
        "[Service]\nExecStart=/usr/sbin/appd --daemonize no",
        "[Service]\nExecStart=/usr/sbin/appd --daemonize --nofork",
        "[Service]\nExecStart=/usr/bin/rsync --daemon --no-detach",
        "[Service]\nType=oneshot\nRemainAfterExit=yes\nExecStart=/usr/bin/docker compose up -d",
        "[Service]\nExecStart=/usr/bin/docker run --name d -v /d:/d app:1 -d",
        "[Service]\nType=notify\nNotifyAccess=all\nExecStart=/usr/bin/podman run --sdnotify=conmon -d app:1",
      ]),
    // forking-without-pid-file
    RuleFixture(
      "EX011",
      nearMisses: [
        "[Service]\nType=forking\nPIDFile=/run/a.pid\nExecStart=/a",
        "[Service]\nType=forking\nGuessMainPID=no\nExecStart=/a",
      ]),
    // notification-from-a-child
    RuleFixture(
      "EX012",
      nearMisses: [
        "[Service]\nType=notify\nExecStart=/bin/sh -c 'exec /bin/serverd'",
        "[Service]\nType=notify\nExecStart=/bin/sh -c '/bin/serverd --x'",
        "[Service]\nType=notify\nNotifyAccess=all\nExecStart=/bin/sh -c 'a; /bin/serverd'",
        "[Service]\nType=exec\nExecStart=/bin/sh -c 'a; /bin/serverd'",
      ]),
    // shell-syntax
    RuleFixture(
      "EX005",
      nearMisses: [
        "[Service]\nExecStart=/bin/expr 1 '>' 2", "[Service]\nExecStart=/bin/sh -c 'a | b && c $(d)'",
        "[Service]\nExecStart=/bin/serverd --home '~/x' ~ a~b $$(x",
        "[Service]\nExecStart=/usr/bin/ssh host dmesg | logger",
      ],
      fires: ["[Service]\nExecStart=/bin/tar -cf /srv/etc-$(hostname).tar /etc"]),
    // semicolon-without-blank
    RuleFixture(
      "EX019",
      nearMisses: [
        "[Service]\nType=oneshot\nExecStart=/bin/mkdir /srv/a ; /bin/true",
        "[Service]\nExecStart=/usr/sbin/nginx -g 'daemon off;' -x",
        "[Service]\nExecStart=/usr/sbin/nginx -g daemon-off;",
        "[Service]\nExecStart=/usr/bin/find /x -exec rm {} \\; -print",
      ]),
    // glob-in-arguments
    RuleFixture(
      "EX021",
      nearMisses: [
        "[Service]\nExecStart=/bin/sh -c 'rm /srv/cache/*.tmp'",
        "[Service]\nExecStart=/usr/bin/find /srv -name '*.tmp'",
        "[Service]\nExecStart=/bin/serverd --listen=*:80 --allow '/srv/*'",
        "[Service]\nExecStart=/usr/bin/find /srv -path /srv/*/tmp",
      ],
      fires: ["[Service]\nExecStart=/usr/bin/find /srv/*.tmp -delete"]),
    // several-start-commands
    RuleFixture(
      "EX006",
      nearMisses: [
        "[Service]\nType=oneshot\nExecStart=/bin/a\nExecStart=/bin/b",
        "[Service]\nExecStart=/bin/a\nExecStart=\nExecStart=/bin/b",
      ]),
    // no-start-command
    RuleFixture(
      "EX008",
      nearMisses: [
        "[Service]\nType=oneshot\nRemainAfterExit=yes\nExecStop=/bin/true",
        "# a.service.d/x.conf\n[Service]\nUser=a",
        "# a@.service\n[Service]\nUser=a\n# a@1.service.d/x.conf\n[Service]\nExecStart=/bin/a",
      ]),
    // kill-without-pid
    RuleFixture(
      "EX015",
      nearMisses: [
        "[Service]\nExecStart=/a\nExecReload=kill -HUP ${MAINPID}",
        "[Service]\nExecStart=/a\nExecStop=/bin/kill -s QUIT 1",
        "[Service]\nExecStart=/a\nExecReload=/bin/kill -HUP -- $PARENT",
        "[Service]\nExecStart=/a\nExecStop=/bin/kill --list",
      ],
      fires: ["[Service]\nExecStart=/a\nExecReload=/bin/kill -HUP $MAINID"]),
    // stop-signal-as-command
    RuleFixture(
      "EX041",
      nearMisses: [
        "[Service]\nExecStart=/a\nExecStop=/bin/kill -QUIT $MAINPID",
        "[Service]\nExecStart=/a\nExecStop=/bin/flush\nExecStop=/bin/kill $MAINPID",
      ]),
    // stop-command-of-oneshot
    RuleFixture(
      "EX042",
      nearMisses: [
        "[Service]\nType=oneshot\nRemainAfterExit=yes\nExecStart=/a\nExecStop=/b",
        "[Service]\nExecStart=/a\nExecStop=/b",
      ]),
    // condition-that-holds-always
    RuleFixture(
      "EX044",
      nearMisses: [
        "[Service]\nExecCondition=/usr/bin/test -e /x\nExecStart=/a",
        "[Service]\nExecStartPre=-/a\nExecStart=/a",
      ]),
    // failure-ignored-and-restarted
    RuleFixture(
      "EX045",
      nearMisses: [
        "[Service]\nExecStart=-/a\nRestart=always",
        "[Service]\nExecStart=/a\nExecStartPre=-/b\nRestart=on-failure",
      ]),
    // stop-signal-overtaken
    RuleFixture(
      "EX054",
      nearMisses: [
        "[Service]\nExecStart=/a\nExecStop=/bin/kill -QUIT $MAINPID\nKillSignal=SIGQUIT",
        "[Service]\nExecStart=/a\nExecStop=/bin/kill -s INT $MAINPID\nExecStop=/bin/wait-for-exit",
      ]),
    // sudo-in-command
    RuleFixture(
      "EX014",
      nearMisses: [
        "[Service]\nUser=app\nExecStart=/bin/serverd su", "[Service]\nExecStart=/bin/sh -c 'echo sudoers'",
      ]),
    // systemctl-in-command
    RuleFixture(
      "EX030",
      nearMisses: [
        "[Service]\nType=oneshot\nExecStart=/usr/bin/systemctl is-active a.service",
        "[Service]\nType=oneshot\nExecStart=/bin/systemctl --no-block start a.service",
        "[Service]\nType=oneshot\nExecStart=/bin/systemctl daemon-reload",
      ]),
    // kill-by-name
    RuleFixture(
      "EX031",
      nearMisses: [
        "[Service]\nExecStart=/bin/serverd\nExecReload=/bin/kill -HUP $MAINPID",
        "[Service]\nExecStart=/bin/serverd\nExecStop=/usr/bin/pkill --pidfile /run/a.pid",
      ]),
    // wrapped-init-script
    RuleFixture(
      "EX032",
      nearMisses: ["[Service]\nExecStart=/usr/lib/app/init.d/run"]),
    // terminal-for-container
    RuleFixture(
      "EX033",
      nearMisses: [
        "[Service]\nExecStart=/usr/bin/docker run -i app:1",
        "[Service]\nType=forking\nExecStart=/usr/bin/podman run -d -it app:1",
        "[Service]\nStandardInput=tty\nTTYPath=/dev/tty9\nExecStart=/usr/bin/docker run -it app:1",
        "[Service]\nExecStart=/usr/bin/docker run app:1 prog -t x",
      ]),
    // daemonizer
    RuleFixture(
      "EX038",
      nearMisses: [
        "[Service]\nExecStart=/usr/bin/tmuxinator x", "[Service]\nExecStart=/usr/bin/tmux -D",
        "[Service]\nExecStart=/usr/bin/start-stop-daemon-monitor",
      ]),
    // bash-in-sh
    RuleFixture(
      "EX069",
      nearMisses: [
        "[Service]\nExecStart=/bin/bash -c 'source /etc/a'",
        "[Service]\nExecStart=/usr/bin/docker exec a sh -c 'source /etc/a'",
      ],
      fires: ["[Service]\nExecStart=/usr/bin/env A=1 sh -ec 'source /etc/a'"]),
    // reload-stops-service
    RuleFixture(
      "EX053",
      nearMisses: [
        "[Service]\nExecStart=/a\nExecReload=/bin/kill $MAINPID\nRestart=always",
        "# a.service\n[Service]\nExecStart=/a\nExecReload=/bin/systemctl restart b.service",
      ],
      fires: ["# a.service\n[Service]\nExecStart=/a\nExecReload=/bin/systemctl restart a"]),
    // stops-another-container
    RuleFixture(
      "EX055",
      nearMisses: [
        "[Service]\nExecStart=/usr/bin/docker run --rm web:1 --name node\nExecStop=/usr/bin/docker stop web",
        "[Service]\nExecStart=/usr/bin/podman run --name=web web:1\nExecStop=/usr/bin/podman stop -t 10 helper web",
        "# web.service\n[Service]\nExecStart=/usr/bin/podman run --name %N web:1\nExecStop=/usr/bin/podman kill web",
        "[Service]\nExecStart=/usr/bin/podman run --name web web:1\nExecStop=/usr/bin/podman stop --cidfile %t/web",
        "[Service]\nExecStart=/usr/bin/docker run --name a a:1\nExecStop=/usr/bin/docker rm -f /a\nExecStop=/usr/bin/docker stop b",
      ],
      fires: [
        "[Service]\nExecStart=/usr/bin/docker run --rm -p 80:80 $OPTIONS --name a a:1\nExecStop=/usr/bin/docker stop b"
      ]),
  ]

  private static func servicesSharingDirectory(_ lines: String) -> String {
    "# a.service\n[Unit]\n\(lines)\n[Service]\nRuntimeDirectory=app\nExecStart=/bin/a\n"
      + "# b.service\n[Service]\nRuntimeDirectory=app\nExecStart=/bin/b"
  }
}
