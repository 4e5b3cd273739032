"""Files that every tested version of their program takes, put together at random. § is a name of its own in each file."""
from dataclasses import dataclass, field


@dataclass
class Form:
    suffix: str
    # What every such file has.
    least: str
    # Paragraphs of which a file gets a few. Settings are separated by | and join the section before them.
    more: list[str] = field(default_factory=list)
    # The same, for only some versions.
    versioned: list[str] = field(default_factory=list)


def each(section: str, settings: str) -> list[str]:
    return [f"[{section}]|{setting.strip()}" for setting in settings.replace("\n", ";").split(";") if setting.strip()]


UNIT = each("Unit", """Documentation=man:a(1) https://example.org; After=network.target; Wants=network.target
    Before=multi-user.target; ConditionPathExists=/etc/a.conf; ConditionVirtualization=!container; StartLimitBurst=5
    StartLimitIntervalSec=60; RequiresMountsFor=/srv/data; FailureAction=none; JobTimeoutSec=2min; StopWhenUnneeded=no
    CollectMode=inactive-or-failed; AssertPathIsDirectory=/srv; RefuseManualStop=no; ConditionACPower=true""")
SERVICE = each("Service", """User=daemon; Group=daemon; Restart=on-failure; RestartSec=5s; TimeoutStartSec=90; TimeoutStopSec=1min
    WorkingDirectory=/srv; Environment=MODE=live PORT=80; Environment="TITLE=a b"; EnvironmentFile=-/etc/default/a
    ExecStartPre=/bin/echo starting; ExecReload=/bin/kill -HUP $MAINPID; ExecStopPost=-/bin/rm -f /run/a.pid
    ExecStartPost=/bin/sh -c 'echo up'; KillMode=mixed; KillSignal=SIGINT; LimitNOFILE=65536; LimitCORE=infinity
    LimitMEMLOCK=64M; MemoryMax=512M; MemoryHigh=80%; CPUQuota=50%; CPUWeight=100; TasksMax=512; IOWeight=50; Nice=5
    OOMScoreAdjust=-500; OOMPolicy=stop; UMask=0027; StateDirectory=a; StateDirectoryMode=0750; RuntimeDirectory=a
    RuntimeDirectoryPreserve=restart; LogsDirectory=a; CacheDirectory=a/b; StandardOutput=journal; StandardInput=null
    StandardError=append:/var/log/a.log; SyslogIdentifier=a; SyslogFacility=daemon; LogLevelMax=info; PrivateTmp=yes
    PrivateDevices=true; ProtectSystem=strict; ProtectHome=read-only; ProtectProc=invisible; NoNewPrivileges=yes
    ReadWritePaths=/var/lib/a -/srv/b; ReadOnlyPaths=/etc; BindReadOnlyPaths=/etc/a:/mnt; TemporaryFileSystem=/var:ro
    CapabilityBoundingSet=CAP_NET_BIND_SERVICE; RestrictAddressFamilies=AF_INET AF_UNIX; RestrictNamespaces=yes
    SystemCallFilter=@system-service; SystemCallArchitectures=native; SystemCallErrorNumber=EPERM; DevicePolicy=closed
    DeviceAllow=/dev/null rw; IPAddressAllow=localhost 10.0.0.0/8; IPAddressDeny=any; SuccessExitStatus=143 SIGTERM
    RestartPreventExitStatus=2; PIDFile=/run/a.pid; NotifyAccess=main; WatchdogSec=30; Slice=system.slice; Delegate=yes
    LoadCredential=key:/etc/a.key; SetCredential=mode:live; SupplementaryGroups=adm; PassEnvironment=LANG; CPUAffinity=0-1
    IOSchedulingClass=idle; CPUSchedulingPolicy=batch; RemainAfterExit=no; KeyringMode=private; RuntimeMaxSec=1d
    IOReadBandwidthMax=/dev/null 10M; SocketBindDeny=any; LogRateLimitBurst=100; DynamicUser=no; TTYPath=/dev/tty1""")
VERSIONED = each("Service", """Type=notify-reload; PrivateTmp=disconnected; PrivateUsers=identity; PrivateUsers=managed
    ProtectControlGroups=private; ProtectHostname=private; RestartMode=direct; RestartMode=debug; RestartSteps=3
    PrivatePIDs=yes; PrivateBPF=yes; MemoryPressureWatch=auto; MemoryZSwapMax=1G; FileDescriptorStorePreserve=restart
    FileDescriptorStorePreserve=on-success; StateDirectoryQuota=10G; OpenFile=/etc/a.conf; ReloadSignal=SIGHUP
    NUMAPolicy=preferred-many; Delegate=bpf-bind-network-interface; CPUShares=512; MemoryLimit=1G; ImportCredential=a
    SetLoginEnvironment=yes; MemoryKSM=yes; CPUSchedulingPolicy=ext; ExecStartPre=!!/bin/true; CPUAccounting=yes
    WorkingDirectory=%D/a""") + each("Unit", "WantsMountsFor=/srv; FailureAction=soft-reboot; SuccessAction=kexec")

UNITS = [
    *(Form("service", f"[Unit]|Description=A service|[Service]|Type={kind}|ExecStart=/bin/echo --port 80 /srv/a.csv|"
           "[Install]|WantedBy=multi-user.target", UNIT + SERVICE * 2, VERSIONED)
      for kind in ("simple", "exec", "notify", "oneshot", "forking", "simple")),
    Form("socket", "[Unit]|Description=A socket|[Socket]|ListenStream=127.0.0.1:8080|Service=helper.service|"
         "[Install]|WantedBy=sockets.target",
         UNIT + 2 * each("Socket", """ListenStream=/run/§.sock; ListenDatagram=5353; ListenStream=[::1]:81; SocketMode=0660
            SocketUser=daemon; Backlog=128; Accept=no; BindIPv6Only=both; NoDelay=true; KeepAliveTimeSec=60; ReceiveBuffer=8M
            MaxConnections=64; FileDescriptorName=web; ReusePort=yes; IPTOS=low-delay; ListenFIFO=/run/§.fifo"""),
         each("Socket", "PollLimitBurst=10; SocketProtocol=mptcp; PassPIDFD=yes; DeferTrigger=patient")),
    Form("timer", "[Unit]|Description=A timer|[Timer]|OnCalendar=Mon *-*-* 03:30:00|Unit=helper.service|"
         "[Install]|WantedBy=timers.target",
         UNIT + 4 * each("Timer", """OnCalendar=daily; OnCalendar=*:0/15; OnBootSec=5min; OnUnitActiveSec=1h; Persistent=true
            RandomizedDelaySec=30m; AccuracySec=1s; WakeSystem=no"""),
         each("Timer", "DeferReactivation=yes; RandomizedOffsetSec=1h")),
    Form("mount", "[Unit]|Description=A mount|[Mount]|What=/dev/vdb1|Where=/§|[Install]|WantedBy=multi-user.target",
         4 * each("Mount", "Type=ext4; Options=noatime,nofail; TimeoutSec=30; DirectoryMode=0755; LazyUnmount=yes"),
         each("Unit", "WantsMountsFor=/srv")),
    Form("path", "[Unit]|Description=A path|[Path]|PathChanged=/srv/in|Unit=helper.service|[Install]|WantedBy=paths.target",
         UNIT + 4 * each("Path", "PathExistsGlob=/srv/*.csv; DirectoryNotEmpty=/srv/queue; MakeDirectory=yes"),
         each("Unit", "SurviveFinalKillSignal=no")),
]
UNIT_HELPERS = {"helper.service": "[Service]\nExecStart=/bin/true\n"}

KEY = "A" * 42 + "E="
NETWORK = each("Network", """DHCP=ipv4; Gateway=192.0.2.1; DNS=192.0.2.53 2001:db8::53; Domains=lan ~corp; NTP=pool.example
    Address=2001:db8::2/64; LinkLocalAddressing=ipv6; IPv6AcceptRA=no; LLDP=yes; MulticastDNS=resolve; DNSSEC=allow-downgrade
    IPMasquerade=ipv4; ConfigureWithoutCarrier=yes; VLAN=vlan10; Bridge=br0; IPv6PrivacyExtensions=kernel; DHCPServer=yes
    KeepConfiguration=static; IPv6SendRA=yes""") + each("Link", """MTUBytes=9000; RequiredForOnline=routable
    MACAddress=02:00:00:00:00:07; ActivationPolicy=up""") + each("DHCPv4", """UseDNS=no; RouteMetric=100; UseDomains=route
    ClientIdentifier=mac; Hostname=box""") + each("DHCPServer", "PoolOffset=100; PoolSize=50; DNS=192.0.2.2; MaxLeaseTimeSec=1h")
NETWORK += each("Match", "MACAddress=52:54:00:12:34:56; Type=ether") + 3 * [
    "[Route]|Destination=198.51.100.0/24|Gateway=192.0.2.1|Metric=50", "[Route]|Gateway=192.0.2.1|GatewayOnLink=yes|Table=100",
    "[Route]|Destination=2001:db8:1::/48|Gateway=fe80::1", "[Route]|Destination=203.0.113.0/24|Type=blackhole",
    "[Address]|Address=192.0.2.9/24|Scope=global", "[RoutingPolicyRule]|From=192.0.2.0/24|Table=100|Priority=10",
    "[DHCPServerStaticLease]|MACAddress=02:00:00:00:00:08|Address=192.0.2.8", "[IPv6Prefix]|Prefix=2001:db8::/64",
    "[Neighbor]|Address=192.0.2.7|LinkLayerAddress=02:00:00:00:00:09", "[BridgeVLAN]|VLAN=10|PVID=10"]
NETDEVS = {
    "bridge": ("", each("Bridge", "STP=yes; ForwardDelaySec=4; VLANFiltering=yes; Priority=100")),
    "bond": ("", each("Bond", "Mode=802.3ad; MIIMonitorSec=100ms; TransmitHashPolicy=layer3+4; LACPTransmitRate=fast")),
    "vlan": ("|[VLAN]|Id=10", each("VLAN", "GVRP=no")),
    "vxlan": ("|[VXLAN]|VNI=42", each("VXLAN", "Remote=192.0.2.1; Local=192.0.2.2; DestinationPort=4789")),
    "veth": ("|[Peer]|Name=p§", []), "vrf": ("|[VRF]|Table=10", []), "macvlan": ("", each("MACVLAN", "Mode=bridge")),
    "tap": ("", each("Tap", "MultiQueue=yes")), "gre": ("|[Tunnel]|Local=192.0.2.2|Remote=192.0.2.1", each("Tunnel", "TTL=64")),
    "wireguard": (f"|[WireGuard]|PrivateKey={KEY}|ListenPort=51820", [
        f"[WireGuardPeer]|PublicKey={KEY}|AllowedIPs=10.0.0.0/24,fd00::/64|Endpoint=192.0.2.1:51820|PersistentKeepalive=25"]),
}
NETWORKD = [
    *14 * [Form("network", "[Match]|Name=§|[Network]|Address=192.0.2.2/24", NETWORK,
                each("Network", """IPForward=yes; IPv4Forwarding=yes; IPv6Forwarding=yes; KeepConfiguration=dynamic
                    UseDomains=yes; IPv4ReversePathFilter=loose; MPLSRouting=yes""")
                + each("DHCPv4", "RapidCommit=yes; UseDNR=yes; ClientIdentifier=duid-only; BOOTP=no"))],
    *(Form("netdev", f"[NetDev]|Name=§|Kind={kind}{least}", more + each("NetDev", "Description=A device"),
           each("Match", "Version=systemd>250; Credential=a")) for kind, (least, more) in NETDEVS.items()),
    *3 * [Form("link", "[Match]|OriginalName=§|[Link]|Description=A link",
               each("Link", """Name=lan0; MACAddressPolicy=persistent; MTUBytes=9000; WakeOnLan=magic; Duplex=full
                   NamePolicy=kernel path; BitsPerSecond=1G; AutoNegotiation=yes; RxBufferSize=4096""")
               + each("Match", "MACAddress=52:54:00:12:34:56; Driver=e1000e"),
               each("Link", "ReceivePacketSteeringCPUMask=all; ReceiveAll=no"))],
]
NETWORKD_HELPERS = {"br0.netdev": "[NetDev]\nName=br0\nKind=bridge\n",
                    "vlan10.netdev": "[NetDev]\nName=vlan10\nKind=vlan\n[VLAN]\nId=10\n"}

FOR_SYSTEMD = each("Unit", "Description=A container; After=network.target; RequiresMountsFor=/srv; Wants=helper.container") + each(
    "Service", "TimeoutStartSec=900; Environment=MODE=live; ExecStartPre=/bin/true; MemoryMax=1G; RestartSec=5")
QUADLETS = [
    *8 * [Form("container", "[Container]|Image=registry.example/a:1", FOR_SYSTEMD + each(
        "Service", "Restart=always; Type=notify; KillMode=mixed") + 2 * each("Container", """ContainerName=§; PublishPort=8080:80
        Volume=/srv/§:/data:ro; Volume=data.volume:/var/lib/a; Network=front.network; Network=host; Pod=all.pod; User=1000
        Environment=MODE=live PORT=80; EnvironmentFile=/etc/a.env; Label=icon=https://example.org/a.svg; AutoUpdate=registry
        Exec=serve --port 80; HealthCmd=/bin/check; HealthInterval=30s; ReadOnly=true; AddCapability=CAP_NET_ADMIN; Notify=true
        Secret=key,type=env,target=KEY; Mount=type=bind,source=/srv/b,destination=/b; ExposeHostPort=9000; Timezone=local
        PodmanArgs=--memory 1g; Tmpfs=/tmp; UserNS=keep-id; AddDevice=/dev/dri; Sysctl=net.core.somaxconn=1024; Pull=newer
        StopTimeout=30; DNS=192.0.2.53; Entrypoint=/bin/a"""),
        each("Container", "Memory=1g; RemapUsers=auto; VolatileTmp=true; Retry=3; NoInit=true") + VERSIONED[1:12])],
    Form("volume", "[Volume]|VolumeName=§", FOR_SYSTEMD + 3 * each("Volume", "Label=a=b; User=1000; Copy=false; Driver=local")
         + 3 * ["[Volume]|Device=tmpfs|Type=tmpfs|Options=size=1g"]),
    Form("network", "[Network]|Driver=bridge", FOR_SYSTEMD + 3 * each("Network", "IPv6=true; Internal=true; NetworkName=§")
         + 3 * ["[Network]|Subnet=10.89.0.0/24|Gateway=10.89.0.1"]),
    Form("pod", "[Pod]|PodName=§", FOR_SYSTEMD + 3 * each("Pod", "PublishPort=80:80; Network=front.network; Volume=/a:/a")),
    Form("kube", "[Kube]|Yaml=/srv/a.yaml", FOR_SYSTEMD + 3 * each("Kube", "PublishPort=80:80; SetWorkingDirectory=yaml")),
    Form("build", "[Build]|ImageTag=localhost/a|File=/srv/Containerfile", FOR_SYSTEMD + 3 * each("Build", "Target=b; Pull=never")),
    Form("image", "[Image]|Image=registry.example/a:1", FOR_SYSTEMD + 3 * each("Image", "Arch=amd64; TLSVerify=false")),
]
QUADLET_HELPERS = {"front.network": "[Network]\n", "data.volume": "[Volume]\n", "all.pod": "[Pod]\n",
                   "helper.container": "[Container]\nImage=registry.example/a\n"}

# Lines, and those for only some versions.
TMPFILES = (["d /run/§ 0755 root root -", "d /var/lib/§ 0750 web web", "D /run/§/tmp 1777 - - 10d", "f /run/§/pid 0644 web web -",
             "f+ /run/§/state 0600 root root - ready", "L /run/§/link - - - - /srv/a", "L+ /etc/§ - - - - ../run/a",
             "w /sys/§/mode - - - - 1", "z /var/log/§ 0640 root adm", "Z /srv/§ ~0770 web web - -", "e /var/cache/§ - - - 30d",
             "r! /var/§.lock", "R /var/tmp/§-*", "x /tmp/§-*", "C /etc/§.conf - - - - /etc/passwd", "p /run/§/fifo 0600",
             "c /dev/§ 0660 root adm - 10:200", "h /var/§ - - - - +C", "a+ /var/log/§ - - - - group:adm:r-x", "d %t/§/a 0700"],
            ["d$ /var/lib/§/own", "L? /etc/§.d - - - - /srv/a", "d /run/§/b :0755 :root", "d /srv/§/%q", "f~ /run/§/c - - - - YWJj"])
SYSUSERS = (["u § -", 'u §-web - "Web server" /var/lib/web', 'u §-db 4@ "Database" /var/lib/db /usr/sbin/nologin', "g §-data -",
             "g §-log 5@", "m §-web adm", "u §-job -:adm - - -", "r - 500-900", 'u _§ - "A daemon" - /bin/false'],
            ["u! §-locked -", 'u §-host - "On %q"'])
