extension RuleFixture {
  /// The inputs for the SE rules.
  static let security: [RuleFixture] = [
    // account-missing
    RuleFixture(
      "SE007",
      nearMisses: [
        "[Service]\nUser=known\nGroup=known\nExecStart=/bin/true",
        "[Service]\nDynamicUser=yes\nUser=app\nExecStart=/bin/true",
        "[Service]\nUser=%i\nExecStart=/bin/true", "[Service]\nUser=1234\nGroup=5\nExecStart=/bin/true",
      ]),
    // user-nobody
    RuleFixture(
      "SE008",
      nearMisses: ["[Service]\nUser=nobody-app\nExecStart=/bin/true"]),
    // dynamic-user-in-vain
    RuleFixture(
      "SE018",
      nearMisses: [
        "[Service]\nDynamicUser=yes\nUser=fresh\nExecStart=/bin/true",
        "[Service]\nUser=root\nExecStart=/bin/true",
      ]),
    // group-as-good-as-root
    RuleFixture(
      "SE033",
      nearMisses: [
        "[Service]\nUser=app\nGroup=app\nSupplementaryGroups=video audio\nExecStart=/a",
        "[Service]\nGroup=docker\nExecStart=/a",
      ]),
    // low-port-without-capability
    RuleFixture(
      "SE012",
      nearMisses: [
        "[Service]\nExecStart=/bin/serverd --port 80",
        "[Service]\nUser=app\nExecStart=/bin/serverd --port 8080 --peer-port 80",
        "[Service]\nUser=app\nExecStart=+/bin/serverd --port 80",
        "[Service]\nUser=app\nAmbientCapabilities=cap_net_bind_service\nExecStart=/bin/serverd --listen :80",
        "# a.service\n[Service]\nUser=app\nExecStart=/bin/serverd --port 80\n# a.socket\n[Socket]\nListenStream=80",
      ],
      fires: ["[Service]\nDynamicUser=yes\nExecStart=/bin/serverd --listen=0.0.0.0:443"]),
    // ambient-outside-of-bounding-set
    RuleFixture(
      "SE017",
      nearMisses: [
        "[Service]\nUser=a\nCapabilityBoundingSet=CAP_NET_RAW\nCapabilityBoundingSet=CAP_CHOWN\nAmbientCapabilities=CAP_CHOWN\nExecStart=/a",
        "[Service]\nUser=a\nCapabilityBoundingSet=~CAP_SYS_ADMIN\nAmbientCapabilities=CAP_CHOWN\nExecStart=/a",
      ],
      fires: [
        "[Service]\nUser=a\nCapabilityBoundingSet=~CAP_CHOWN\nAmbientCapabilities=CAP_CHOWN\nExecStart=/a"
      ]),
    // bounding-set-gives-nothing
    RuleFixture(
      "SE020",
      nearMisses: [
        "[Service]\nCapabilityBoundingSet=CAP_CHOWN\nExecStart=/a",
        "[Service]\nUser=a\nCapabilityBoundingSet=\nExecStart=/a",
        "[Service]\nUser=a\nCapabilityBoundingSet=CAP_CHOWN\nExecStartPre=+/b\nExecStart=/a",
      ]),
    // capabilities-in-private-users
    RuleFixture(
      "SE021",
      nearMisses: ["[Service]\nUser=a\nPrivateUsers=no\nAmbientCapabilities=CAP_CHOWN\nExecStart=/a"]),
    // all-capabilities
    RuleFixture(
      "SE029",
      nearMisses: [
        "[Service]\nCapabilityBoundingSet=\nExecStart=/a",
        "[Service]\nCapabilityBoundingSet=~CAP_SYS_ADMIN\nExecStart=/a",
      ]),
    // command-against-sandbox
    RuleFixture(
      "SE030",
      nearMisses: [
        "[Service]\nProtectKernelModules=no\nExecStartPre=/sbin/modprobe tun\nExecStart=/a",
        "[Service]\nProtectKernelModules=yes\nExecStartPre=-/sbin/modprobe tun\nExecStart=/a",
        "[Service]\nProtectKernelTunables=yes\nExecStartPre=/sbin/sysctl net.x\nExecStart=/a",
      ],
      fires: ["[Service]\nProtectKernelTunables=yes\nExecStartPre=/sbin/sysctl -w net.x=1\nExecStart=/a"]),
    // mode-for-everybody
    RuleFixture(
      "SE032",
      nearMisses: [
        "[Service]\nExecStartPre=/bin/chmod 1777 /srv/tmp\nExecStart=/a",
        "[Service]\nExecStartPre=/bin/chmod 0755 777\nExecStart=/a",
      ],
      fires: ["[Service]\nExecStartPre=/bin/chmod a+w /srv/x\nExecStart=/a"]),
    // unchecked-download
    RuleFixture(
      "SE035",
      nearMisses: [
        "[Service]\nExecStart=/bin/sh -c 'curl -fs https://a/b -o /x'",
        "[Service]\nExecStart=/usr/bin/curl -fsS https://a/health",
        "[Service]\nExecStart=/bin/sh -c 'curl -s http://localhost/x | grep sh'",
      ],
      fires: [
        "[Service]\nExecStart=/usr/bin/curl --insecure https://a.example/x",
        "[Service]\nExecStart=/usr/bin/wget --no-check-certificate https://a/b",
      ]),
    // container-that-is-the-host
    RuleFixture(
      "SE036",
      nearMisses: [
        "[Service]\nExecStart=/usr/bin/docker run -v /srv/a:/a app:1",
        "[Service]\nExecStart=/usr/bin/docker ps --privileged",
      ],
      fires: ["[Service]\nExecStart=/usr/bin/docker run -v /var/run/docker.sock:/var/run/docker.sock app:1"]),
    // protection-switched-off
    RuleFixture(
      "SE037",
      nearMisses: [
        "[Service]\nExecStart=/bin/serverd --insecure=false --auth none",
        "[Service]\nExecStart=/usr/bin/curl --insecure https://localhost/",
      ]),
    // readable-secrets
    RuleFixture(
      "SE004",
      nearMisses: ["[Service]\nEnvironmentFile=/etc/app/known.env\nExecStart=/bin/true"]),
    // program-others-may-change
    RuleFixture(
      "SE006",
      nearMisses: [
        "[Service]\nExecStart=/opt/known/server", "[Service]\nUser=app\nExecStart=/home/app/bin/x",
        "[Service]\nExecStart=/opt/never/looked/at",
        "[Service]\nPrivateTmp=yes\nExecStartPre=/bin/fetch /tmp/x\nExecStart=/tmp/x",
      ],
      fires: [
        "[Service]\nExecStart=/tmp/x", "[Service]\nExecStart=/home/app/bin/x",
        "[Service]\nExecStart=/opt/known/shared/x",
      ]),
    // sandbox-path-missing
    RuleFixture(
      "SE010",
      nearMisses: [
        "[Service]\nReadWritePaths=/opt/known/data /run/app\nExecStart=/bin/true",
        "[Service]\nReadWritePaths=/opt/never/looked\nExecStart=/a",
        "[Service]\nStateDirectory=made\nReadWritePaths=/var/lib/made\nExecStart=/bin/true",
        "[Service]\nWorkingDirectory=-/opt/known/missing\nExecStart=/bin/true",
      ],
      fires: ["[Service]\nWorkingDirectory=/opt/known/missing\nExecStart=/bin/true"]),
    // allow-list-without-deny
    RuleFixture(
      "SE022",
      nearMisses: [
        "[Service]\nIPAddressDeny=any\nIPAddressAllow=localhost\nExecStart=/a",
        "[Service]\nSlice=closed.slice\nIPAddressAllow=localhost\nExecStart=/a",
      ],
      fires: ["[Service]\nSocketBindAllow=80\nExecStart=/a"]),
    // filter-of-one-architecture
    RuleFixture(
      "SE023",
      nearMisses: [
        "[Service]\nSystemCallFilter=@mount\nSystemCallArchitectures=native\nExecStart=/a",
        "[Service]\nSystemCallFilter=\nExecStart=/a",
      ]),
    // allowing-in-a-deny-list
    RuleFixture(
      "SE024",
      nearMisses: [
        "[Service]\nSystemCallFilter=@system-service\nSystemCallFilter=~@mount\nExecStart=/a",
        "[Service]\nSystemCallFilter=~@mount\nSystemCallFilter=\nSystemCallFilter=@system-service\nExecStart=/a",
        "[Service]\nSystemCallFilter=~@mount\nSystemCallFilter=umount2\nExecStart=/a",
        "[Service]\nSystemCallFilter=~@privileged\nSystemCallFilter=@chown\nExecStart=/a",
      ]),
    // writable-paths-without-protection
    RuleFixture(
      "SE025",
      nearMisses: [
        "[Service]\nProtectSystem=full\nReadWritePaths=/etc/a\nExecStart=/a",
        "[Service]\nDynamicUser=yes\nReadWritePaths=/srv/a\nExecStart=/a",
        "[Service]\nReadOnlyPaths=/srv\nReadWritePaths=/srv/a\nExecStart=/a",
      ]),
    // exec-paths-without-protection
    RuleFixture(
      "SE026",
      nearMisses: [
        "[Service]\nNoExecPaths=/srv\nExecPaths=/srv/a\nExecStart=/a",
        "[Service]\nDynamicUser=yes\nStateDirectory=a\nExecPaths=/var/lib/a\nExecStart=/a",
      ]),
    // program-on-no-exec-path
    RuleFixture(
      "SE027",
      nearMisses: [
        "[Service]\nNoExecPaths=/\nExecPaths=/usr /bin\nExecStart=/usr/bin/a",
        "[Service]\nNoExecPaths=/srv\nExecStart=+/srv/a\nExecStartPre=/bin/x",
        "[Service]\nInaccessiblePaths=-/srv/data\nExecStart=/srv/app/a",
      ],
      fires: ["[Service]\nInaccessiblePaths=/opt\nExecStart=/opt/app/a"]),
    // protection-undone
    RuleFixture(
      "SE028",
      nearMisses: [
        "[Service]\nProtectSystem=strict\nReadWritePaths=/etc/app /usr/local/x\nExecStart=/a",
        "[Service]\nProtectSystem=yes\nReadWritePaths=/etc\nExecStart=/a",
        "[Service]\nProtectSystem=strict\nReadWritePaths=/etc\nExecStart=/a",
      ]),
    // nothing-to-share
    RuleFixture(
      "SE038",
      nearMisses: ["[Unit]\nJoinsNamespaceOf=a.service\n[Service]\nPrivateNetwork=yes\nExecStart=/a"]),
    // read-only-path-in-use
    RuleFixture(
      "SE009",
      nearMisses: [
        "[Service]\nProtectSystem=strict\nStateDirectory=app\nExecStart=/bin/serverd --data-dir=/var/lib/app",
        "[Service]\nProtectSystem=full\nExecStart=/bin/serverd --data-dir /srv/app",
        "[Service]\nProtectSystem=strict\nExecStart=/bin/serverd --data-dir /tmp/x --data-dir /run",
        "[Service]\nProtectSystem=strict\nBindPaths=/big:/srv\nExecStart=+/bin/serverd --data-dir /opt",
      ]),
    // sandbox-against-use
    RuleFixture(
      "SE011",
      nearMisses: [
        "[Service]\nProtectHome=read-only\nExecStart=/home/app/bin/serverd",
        "[Service]\nProtectHome=yes\nExecStart=/opt/home/x\nExecStartPre=+/home/a/x",
        "[Service]\nPrivateDevices=yes\nDeviceAllow=/dev/null rw\nExecStart=/a",
        "[Service]\nPrivateTmp=no\nListenStream=/tmp/x\nExecStart=/a",
        "[Service]\nNoNewPrivileges=no\nExecStart=/usr/bin/sudo /a",
      ],
      fires: [
        "[Service]\nPrivateDevices=yes\nDeviceAllow=/dev/sda rw\nExecStart=/a",
        "[Service]\nNoNewPrivileges=yes\nExecStart=/usr/bin/sudo /a",
        "[Service]\nProtectHome=tmpfs\nWorkingDirectory=/home/app\nExecStart=/a",
        "[Service]\nPrivateNetwork=yes\nExecStart=/bin/serverd --listen 0.0.0.0:80",
        "[Service]\nPrivateTmp=yes\nExecStart=/bin/serverd --socket /tmp/app.sock",
      ]),
    // memory-protection-against-compiler
    RuleFixture(
      "SE016",
      nearMisses: [
        "[Service]\nMemoryDenyWriteExecute=yes\nExecStart=/usr/bin/python3 /srv/a.py",
        "[Service]\nMemoryDenyWriteExecute=no\nExecStart=/usr/bin/java -jar /a.jar",
        "[Service]\nMemoryDenyWriteExecute=yes\nExecStart=/usr/bin/node --jitless /srv/a.js",
      ]),
    // no-unix-sockets
    RuleFixture(
      "SE019",
      nearMisses: [
        "[Service]\nType=notify\nRestrictAddressFamilies=AF_INET\nRestrictAddressFamilies=AF_UNIX\nExecStart=/a",
        "[Service]\nType=notify\nRestrictAddressFamilies=~AF_PACKET\nExecStart=/a",
        "[Service]\nRestrictAddressFamilies=AF_INET\nExecStart=/a",
      ],
      fires: [
        "[Service]\nType=notify\nRestrictAddressFamilies=~AF_UNIX\nExecStart=/a",
        "[Service]\nType=notify\nRestrictAddressFamilies=none\nExecStart=/a",
      ]),
    // secret-in-arguments
    RuleFixture(
      "SE001",
      nearMisses: [
        "[Service]\nExecStart=/bin/serverd --token-file /run/token --password-file=/x --secret=${SECRET_FILE} --key %d/key",
        "[Service]\nExecStart=/bin/serverd --initial-cluster-token a --keyspace a --token-ttl 5m --password-policy strict",
        "[Service]\nExecStart=/bin/systemctl --no-ask-password stop a.service",
        "[Service]\nExecStart=/bin/serverd --private-key key.pem --token=env:TOKEN",
        "[Service]\nExecStart=/usr/bin/podman run --secret db,type=env -e DB_PASSWORD -e TOKEN_FILE=/run/a app:1",
        "[Service]\nExecStart=/usr/bin/env TOKEN=${A} /bin/serverd --network-passphrase ${NETWORK}",
        "[Service]\nExecStart=/bin/sh -c 'TOKEN=$(cat /run/a) exec a'\nExecStop=/bin/sh -c 'TOKEN=$A exec b'",
        "[Service]\nExecStart=/bin/serverd --tls-private-key ${A} --es.client-private-key ${B}",
        "[Service]\nExecStart=/bin/serverd --token $TOKEN_FILE --jwt-secret ${DATA}/jwt --password a.enc --max-token 512",
      ],
      fires: [
        "[Service]\nExecStart=/usr/bin/docker run -e DB_PASSWORD=${DB_PASSWORD} app:1",
        "[Service]\nExecStart=/bin/serverd --token ${APP_FILES_TOKEN}",
      ]),
    // credentials-in-url
    RuleFixture(
      "SE002",
      nearMisses: [
        "[Service]\nExecStart=/bin/serverd --db postgres://app@db:5432/app --other nats://${NODE}:4222@x",
        "[Service]\nExecStart=/bin/serverd --api http://@host@:@port@/v1",
      ],
      fires: ["[Service]\nExecStart=/bin/serverd --db postgres://app:p@ss@db/app"]),
    // secret-in-environment
    RuleFixture(
      "SE003",
      nearMisses: [
        "[Service]\nEnvironment=DB_PASSWORD_FILE=/run/pw TOKEN_TTL=5 S3_ACCESS_KEY=app PUBLIC_API_KEY=a SECRET=\nExecStart=/bin/true",
        "[Service]\nEnvironment=USE_TOKEN=a PASSWORD=none PROXY_PASS=http://127.0.0.1\nExecStart=/bin/true",
        "[Service]\nEnvironment=API_KEY=op://Team/db/key DB_SECRET=arn:aws:ssm:db TOKEN=${TOKEN}\nExecStart=/bin/true",
      ],
      fires: [
        "[Service]\nEnvironment=PASSWORD=$ecret\nExecStart=/bin/true",
        "[Service]\nEnvironment=WG_CLIENT_PRIVATE_KEY=c2VjcmV0\nExecStart=/bin/true",
      ]),
    // secret-in-unit-file
    RuleFixture(
      "SE031",
      nearMisses: [
        "[Service]\nSetCredential=mode:fast\nExecStart=/a",
        "[Service]\nSetCredential=db-password:\nExecStart=/a",
      ]),
    // socket-in-shared-folder
    RuleFixture(
      "SE039",
      nearMisses: [
        "# a.socket\n[Socket]\nListenStream=/tmp/.X11-unix/X0\n# a.service\n[Service]\nExecStart=/a",
        "# a.socket\n[Socket]\nListenStream=/run/tmp/a\n# a.service\n[Service]\nExecStart=/a",
      ]),
    // log-in-shared-folder
    RuleFixture(
      "SE040",
      nearMisses: [
        "[Service]\nStandardOutput=file:/var/log/a.log\nExecStart=/a",
        "[Service]\nStandardOutput=journal\nExecStart=/a",
      ]),
    // socket-open-to-all
    RuleFixture(
      "SE041",
      nearMisses: [
        "# a.socket\n[Socket]\nListenStream=80\nSocketMode=0777\n# a.service\n[Service]\nExecStart=/a",
        "# a.socket\n[Socket]\nListenStream=/run/a\nSocketMode=0660\n# a.service\n[Service]\nExecStart=/a",
      ]),
    // open-umask
    RuleFixture(
      "SE014",
      nearMisses: ["[Service]\nUMask=0022\nExecStart=/a", "[Service]\nUMask=077\nExecStart=/a"]),
    // mode-as-umask
    RuleFixture(
      "SE015",
      nearMisses: [
        "[Service]\nUMask=0137\nExecStart=/a", "[Service]\nUMask=0077\nExecStart=/a",
        "[Service]\nUMask=0777\nProtectSystem=strict\nExecStart=/a",
      ]),
    // directory-mode
    RuleFixture(
      "SE034",
      nearMisses: [
        "[Service]\nStateDirectory=a\nStateDirectoryMode=0700\nExecStart=/a",
        "[Service]\nRuntimeDirectory=a\nRuntimeDirectoryMode=01777\nExecStart=/a",
      ],
      fires: ["[Service]\nRuntimeDirectory=a\nRuntimeDirectoryMode=0600\nExecStart=/a"]),
  ]
}
