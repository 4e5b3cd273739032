extension RuleFixture {
  /// The inputs for the EN rules.
  static let variables: [RuleFixture] = [
    // expansion-in-environment
    RuleFixture(
      "EN005",
      nearMisses: [
        "[Service]\nEnvironment=PRICE=5$ A=a$1 B=~ 'C=${lower}x$'\nExecStart=/bin/true",
        "[Service]\nEnvironment=HOME=%h\nExecStart=/bin/sh -c 'echo $HOME $(date)'",
      ]),
    // variable-of-the-manager
    RuleFixture(
      "EN012",
      nearMisses: [
        "[Service]\nEnvironment=LISTEN_ADDRESS=a NOTIFY=1 NOTIFY_SOCKET= STATE_DIRECTORY=/x\nExecStart=/bin/true",
        "[Service]\nEnvironment=CREDENTIALS_DIRECTORY=/run/a WATCHDOG_USEC=5\nExecStart=/bin/true",
      ],
      fires: ["[Service]\nLoadCredential=a:/a\nEnvironment=CREDENTIALS_DIRECTORY=/run/a\nExecStart=/bin/true"]
    ),
    // separator-in-environment
    RuleFixture(
      "EN016",
      nearMisses: [
        "[Service]\nEnvironment=A=1,2 B=2;\nExecStart=/bin/true",
        "[Service]\nEnvironment=\"A=1,\" B=2\nExecStart=/bin/true",
      ]),
    // variable-set-twice
    RuleFixture(
      "EN017",
      nearMisses: [
        "[Service]\nEnvironment=PORT=80\nEnvironment=\nEnvironment=PORT=8080\nExecStart=/bin/true",
        "[Service]\nEnvironment=A=1 A=1\nExecStart=/bin/true",
      ]),
    // relative-search-path
    RuleFixture(
      "EN020",
      nearMisses: ["[Service]\nEnvironment=PATH=/a:/usr/bin LIBS=:a PYTHONPATH=%S/x\nExecStart=/bin/true"]),
    // narrow-path
    RuleFixture(
      "EN021",
      nearMisses: [
        "[Service]\nEnvironment=PATH=/a:/bin\nExecStart=/bin/true",
        "[Service]\nEnvironment=PATH=$PATH:/a\nExecStart=/bin/true",
      ]),
    // credential
    RuleFixture(
      "EN007",
      nearMisses: [
        "[Service]\nLoadCredential=key:/etc/app/a\nSetCredential=key:standard\nExecStart=/bin/serverd",
        "[Service]\nLoadCredential=key\nExecStart=/a",
        "[Service]\nLoadCredential=key:/run/secrets/key\nExecStart=/bin/serverd",
      ],
      fires: [
        "[Service]\nLoadCredential=a/b:/etc/app/a\nExecStart=/bin/serverd",
        "[Service]\nLoadCredential=key:/opt/known/missing\nExecStart=/a",
      ]),
    // unset-own-variable
    RuleFixture(
      "EN010",
      nearMisses: ["[Service]\nEnvironment=A=1\nUnsetEnvironment=LANG A=2\nExecStart=/bin/true"]),
    // invalid-name-to-pass
    RuleFixture(
      "EN014",
      nearMisses: ["[Service]\nPassEnvironment=LANG LC_ALL\nUnsetEnvironment=A=1\nExecStart=/bin/true"]),
    // unquoted-blank
    RuleFixture(
      "EN003",
      nearMisses: ["[Service]\nEnvironment=A=1 B=2 'C=3 4'\nExecStart=/bin/true"]),
    // invalid-variable-name
    RuleFixture(
      "EN004",
      nearMisses: ["[Service]\nEnvironment=_A1=x.y-z\nExecStart=/bin/true"]),
    // ignored-line-in-environment-file
    RuleFixture(
      "EN008",
      nearMisses: ["[Service]\nEnvironmentFile=/etc/app/known.env\nExecStart=/bin/true"]),
    // environment-overridden-by-file
    RuleFixture(
      "EN009",
      nearMisses: [
        "[Service]\nEnvironment=PORT=1\nEnvironmentFile=/etc/app/known.env\nExecStart=/bin/true",
        "[Service]\nEnvironment=OTHER=1\nEnvironmentFile=/etc/app/known.env\nExecStart=/bin/true",
      ]),
    // comment-behind-value-in-file
    RuleFixture(
      "EN011",
      nearMisses: ["[Service]\nEnvironmentFile=/etc/app/known.env\nExecStart=/bin/true"]),
    // several-environment-files
    RuleFixture(
      "EN015",
      nearMisses: ["[Service]\nEnvironmentFile=-/etc/my app.env\nExecStart=/bin/true"]),
    // expansion-in-environment-file
    RuleFixture(
      "EN022",
      nearMisses: ["[Service]\nEnvironmentFile=/etc/app/known.env\nExecStart=/bin/true"]),
    // environment-file-missing
    RuleFixture(
      "EN001",
      nearMisses: ["[Service]\nEnvironmentFile=/etc/app/known.env\nExecStart=/bin/true"]),
    // undefined-variable
    RuleFixture(
      "EN002",
      nearMisses: [
        "[Service]\nEnvironmentFile=/etc/app/known.env\nExecStart=/bin/serverd --port ${PORT} $MAINPID",
        "[Service]\nExecStart=/bin/sh -c 'echo $$HOME'", "[Service]\nExecStart=:/bin/serverd ${PORT}",
        "[Service]\nEnvironmentFile=/etc/elsewhere.env\nExecStart=/bin/serverd ${PORT}",
        "[Service]\nExecStartPre=systemctl set-environment PORT=80\nExecStart=/bin/serverd ${PORT}",
      ]),
    // variable-split-or-not
    RuleFixture(
      "EN006",
      nearMisses: [
        "[Service]\nEnvironment=\"OPTS=--a --b\"\nExecStart=/bin/serverd $OPTS",
        "[Service]\nEnvironment=\"NAME=My App\"\nExecStart=/bin/serverd --name ${NAME}",
        "[Service]\nEnvironment=\"OPTS=--a --b\"\nExecStart=/bin/sh -c 'serverd ${OPTS}'",
      ],
      fires: ["[Service]\nEnvironment=\"NAME=My App\"\nExecStart=/bin/serverd --name $NAME"]),
    // login-variable-without-user
    RuleFixture(
      "EN013",
      nearMisses: [
        "[Service]\nUser=app\nExecStart=/bin/serverd ${HOME}",
        "[Service]\nEnvironment=HOME=/x\nExecStart=/bin/serverd ${HOME}",
        "[Service]\nExecStart=/bin/serverd $HOME\n[Install]\nWantedBy=default.target",
        "[Service]\nEnvironmentFile=/x\nExecStart=/bin/a ${USER}",
      ]),
    // credentials-directory-without-credentials
    RuleFixture(
      "EN018",
      nearMisses: [
        "[Service]\nSetCredential=a:b\nExecStart=/bin/a %d/a",
        "[Service]\nImportCredential=a.*\nExecStart=/bin/a ${CREDENTIALS_DIRECTORY}/a",
        "[Service]\nExecStart=/bin/a %%d",
      ]),
    // variable-of-several-directories
    RuleFixture(
      "EN019",
      nearMisses: [
        "[Service]\nStateDirectory=app\nExecStart=/bin/a ${STATE_DIRECTORY}/db",
        "[Service]\nStateDirectory=a b\nExecStart=/bin/a --dirs ${STATE_DIRECTORY}",
      ]),
    // options-in-braces
    RuleFixture(
      "EN023",
      nearMisses: [
        "[Service]\nEnvironmentFile=/etc/app/known.env\nExecStart=/bin/mount -o ${MOUNT_OPTIONS} /a --x ${ARGS}",
        "[Service]\nEnvironmentFile=/etc/app/known.env\nExecStart=/bin/sh -c 'a ${OPTIONS}' \"${ARGS}\"",
      ]),
    // variable-inside-word
    RuleFixture(
      "EN024",
      nearMisses: [
        "[Service]\nEnvironment=A=1\nExecStart=/bin/serverd $A --a=$$A '--b=$A' --c=$OTHER --d=${A}",
        "[Service]\nEnvironment=A=1\nExecStart=/bin/sh -c /bin/$A",
        "[Service]\nEnvironmentFile=/a\nExecStartPre=/usr/bin/ssh host ls /$A\nExecStart=/bin/serverd --hash=$2$10",
      ],
      fires: [
        "[Service]\nEnvironment=A=1 B=2\nExecStart=/bin/chown $A:$B /srv",
        "[Service]\nUser=a\nExecStart=/a $HOME/b",
      ]),
  ]
}
