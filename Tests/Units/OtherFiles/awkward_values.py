"""Values at the edges of each kind that systemd parses, with the directives that take that kind."""
from dataclasses import dataclass

from slips import Slipped


@dataclass
class Kind:
    # Names are separated by spaces. One that is not in [Service] has its section in front, as in Socket.Backlog.
    directives: str
    # Values are separated by semicolons.
    values: str


NUMBERS = """0; 1; 5; 7; 8; 9; 10; 19; 20; 99; 100; 127; 128; 255; 256; 1000; 1001; 10000; 10001; 262144; 262145; -0; -1; -2; -20;
    -21; -1000; -1001; +5; + 5; 05; 08; 0x5; 0X5; 0x; 0xg; 0xffffff; -0x1; 0b11; 0b2; 0o7; 0O7; 5.0; 1e1; 5K; 5 5; 1_0; ５;
    2147483647; 2147483648; 4294967295; 4294967296; 9223372036854775808; 18446744073709551615; infinity; idle"""
SIZES = """0; 1; 0K; 64K; 64k; 64 K; 64KB; 64Ki; 1.5G; 1.G; .5G; 1.5; 1.5.5G; 1G 512M; 512M 1G; 1G1G; 1G 5; 5 5; 1B; +1M; -1;
    0x10; 010; 08; 15E; 16E; 15E 1024P; 18446744073709551614; 18446744073709551616; K; infinity; Infinity; max; 50%; 101%; 5s"""
TIMES = """0; 5; 5s; 5 s; 5S; 50ns; 5 nsec; 1ms 50ns; 5us; 5µs; 1.5h; .5s; 5.s; 5.5.5; 1h30; 1h 30; 1h+30; 5+5; +5; -5;
    5 minuts; 5secs; 0x10; 08; 1M; 584y; 585y; 584541y; 584543y; 9223372036854775808; infinity; infinity 5; never; 5%; 1,5s; s"""
LIMITS = """1:2; 2:1; 1:1; 1:; :1; :; 1:2:3; 1: 2; infinity:5; 5:infinity; infinity:infinity; unlimited; 1K:1023; 1023:1K;
    0x10:15; 010:9; 1h:1min; 1min:1h; 1.5:1.2; 1s:999999; -5:-20; -20:-5; +19; +20; -20; -21; 40; 41; 18446744073709551615"""
SIGNALS = """TERM; SIGTERM; sigterm; SIGSIGTERM; SIG; SIG15; IOT; CLD; POLL; IO; STKFLT; 0; 15; 64; 65; 0xf; 017; +9; RTMIN;
    RTMIN+30; RTMIN+31; RTMIN-1; RTMIN+; RTMIN+0x1; RTMIN++1; SIGRTMAX-30; RTMAX-31; RTMAX+1; RTMAX-0; "TERM\""""
DEVICES = "; ".join(f"/dev/null {value}" for value in
                    ["0", "1", "9", "10", "1000", "1001", "10000", "10001", "0x10", "5M", "5MB", "1G 5M", "18E", "19E", "10ms", "1s 5ms",
                     "infinity", "-1"]) + '; /dev/null; 100; "/dev/null" 100; "/dev/null 100; %20/dev/null 100; null 100; /dev/../a 100'

KINDS = [
    Kind("RemainAfterExit PrivateTmp ProtectHome ProtectHostname MemoryKSM Socket.Timestamping Socket.BindIPv6Only",
         "yes; YES; y; On; 1; 01; 2; +1; 0x1; enable; yes no; tmpfs; Tmpfs; private; yes:a; private:a.b; no:a; yes:; off; us; µs; both"),
    Kind("""StartLimitBurst Nice OOMScoreAdjust IOSchedulingPriority CPUSchedulingPriority CPUWeight IOWeight BlockIOWeight CPUShares
         TasksMax TTYRows LimitNOFILE LimitNICE SyslogLevel SyslogFacility IOSchedulingClass CPUSchedulingPolicy Socket.Mark
         Socket.IPTOS Socket.MessageQueueMaxMessages Swap.Priority Unit.FailureActionExitStatus Slice.ConcurrencyHardMax""", NUMBERS),
    Kind("UMask", "0; 7; 644; 0644; 00000644; 7777; 17777; 8; +644; -0; 0o644; 0x7; u+x"),
    Kind("""MemoryMax MemoryLow MemorySwapMax LimitAS StateDirectoryQuota Socket.PipeSize Socket.MessageQueueMessageSize""", SIZES),
    Kind("""RestartSec TimeoutAbortSec TimerSlackNSec CPUQuotaPeriodSec LimitCPU LimitRTTIME ManagedOOMMemoryPressureDurationSec
         Timer.OnBootSec Socket.DeferTriggerMaxSec""", TIMES),
    Kind("LimitNOFILE LimitAS LimitCPU LimitRTTIME LimitNICE", LIMITS),
    Kind("CPUQuota ManagedOOMMemoryPressureLimit TasksMax", "0%; 1%; 12.5%; 12.555%; 150%; 5‰; 0b1%; 50; half"),
    Kind("KillSignal", SIGNALS),
    Kind("SuccessExitStatus", SIGNALS + "; 255; 256; 0x100; -1; 1 2; 1,2; TEMPFAIL; tempfail; EX_USAGE; KSM; 1 x"),
    Kind("SystemCallErrorNumber",
         "EPERM; eperm; EPRM; E; ENOTSUP; EWOULDBLOCK; EHWPOISON; kill; KILL; 0; 1; 4095; 4096; 0x1; -1"),
    Kind("CPUAffinity AllowedCPUs NUMAMask",
         '0; 0-3; 3-0; 0-; -3; 0-1-2; 0,2; 0, 2; 0,,2; "0 2"; "0"; "0; 0x3; 0xg; 08; 8191; 8192; 0-8192; numa; all; 0 numa; 0:1'),
    Kind("StandardOutput StandardInput",
         """null; journal; syslog+console; tty-force; data; fd; fd:; fd:a; fd:a:b; file; append; file:; file:/a; file:a;
         file:%t/a; file:%H/a; file:/a/../b; append:/a; append:log; truncate:/a; truncate:a; pipe:/a; /a; Journal"""),
    Kind("User SupplementaryGroups",
         "a; a.b; A; 0; 00; 010; +5; -5; -a; 65535; 4294967294; 4294967295; 4294967296; .; ..; a:b; a/b; ü; a$"),
    Kind("BusName", "a.b; a; a.; .a; a..b; a.1b; :1.2; :1; a-b.c_d; a.b/c; a.ü; a." + "b" * 253 + "; a." + "b" * 254),
    Kind("IPAddressAllow",
         """any; 10.0.0.1; 10.0.0.0/8; 10.0.0.0/33; 10.0.0.0/; 10.0.0.0/0x8; 10.0.0.0/08; 10.0.0.0/+8; 10.1; 010.0.0.1;
         ::; ::/128; ::/129; ::1.2.3.4; 1.2.3.4::; 1::2::3; 1:2:3:4:5:6:7::; 1:2:3:4:5:6:7:8:9; [::1]; "any"; any,any"""),
    Kind("SocketBindAllow",
         """any; 80; 0; 65536; 0x50; 1-9; 9-1; 1-; tcp; TCP; Tcp; sctp; ipv4; IPv4; ipv4:tcp; tcp:ipv4; tcp:any; ipv6:udp:1-9;
         tcp:; :80; ipv4::80; 80:tcp; 80 81; any:80"""),
    Kind("Socket.ListenStream Socket.ListenSequentialPacket",
         """80; 0; 65535; 65536; 0x50; 080; +80; :80; *:80; 1.2.3.4; 1.2.3.4:80; 1.2.3.4:0;
         1.2.3.4:0x50; [::]:80; [::]; ::1; ::1:80; [::]80; [::1]:80#a; localhost:80; @a; @; /a; a; vsock::80; vsock:2:80;
         vsock:2; vsock:a:80; vsock-stream:2:80; vsock-other:2:80; /""" + "a" * 106 + "; /" + "a" * 107),
    Kind("Socket.ListenNetlink",
         "route; route 1; route 0x1; route -1; route 1 2; Route; 15; 0xf; -1; kobject-uevent 1; rdma; sock-diag"),
    Kind("Socket.BindToDevice RestrictNetworkInterfaces",
         "lo; *; 5; 0x5; a:b; a/b; a%%b; .; all; default; ü; lo eth0; ~lo; " + "; ".join("a" * count for count in (15, 16, 127, 128))),
    Kind("Socket.FileDescriptorName LogNamespace", "a; a b; a:b; a/b; a@b; a.b; .; ..; ü; a*; " + "a" * 223 + "; " + "a" * 256),
    Kind("IODeviceWeight BlockIODeviceWeight IOReadBandwidthMax IOReadIOPSMax BlockIOReadBandwidth IODeviceLatencyTargetSec",
         DEVICES),
    Kind("DeviceAllow",
         '/dev/null; /dev/null rw; /dev/null r w; /dev/null x; "/dev/null" r; /dev; /srv/a r; char-pts; block-* m; pts'),
    Kind("Delegate DisableControllers", 'yes; cpu; cpu io; cpu,io; cpu nonsense; nonsense; "cpu"; "cpu; yes cpu'),
    Kind("CoredumpFilter", "all; default; elf-headers shared-dax; 33; 0x33; ff; 0xg; -1; none; all,default; 1ffffffffffffffff"),
    Kind("Socket.SocketProtocol", "sctp; Sctp; UDPLITE; mptcp; tcp"),
    Kind("SetCredentialEncrypted", "a:YQ==; a:YQ; a; a/b:YQ=="),
    Kind("RootImagePolicy", "*; -; ~; root=verity; =open; root=verity+signed:usr=absent; verity"),
    Kind("NFTSet", "cgroup:inet:a:b; user:ip:a:b group:ip6:a:b; cgroup:inet:a; nonsense:inet:a:b; a"),
    Kind("OpenFile DelegateSubgroup OOMRules Socket.XAttrListen", "/a; a; ..; user.a=b"),
    Kind("Personality", "x86; x86-64; x86_64; nonsense"),
    Kind("LogExtraFields",
         'A=1; A=; a=1; _A=1; 1A=1; A1_=1; A; =1; A=1 B=2; "A=1 2"; A=1 2; ' + "A" * 64 + "=1; " + "A" * 65 + "=1"),
    Kind("LoadCredential SetCredential ImportCredential",
         "a; a:b; a:/b; a:b/c; a:; :b; a/b:c; ..:b; a:..; a:%t/b; a:%H/b; a*; ü:b; a:b:c"),
    Kind("StandardInputData", "YQ==; YQ; YQ=; YWI=; YWJj; YW Jj; YQ==YQ==; Y===; ====; Y!Jj"),
    Kind("RootHash RootHashSignature",
         "/a; a; base64:YQ==; base64:YQ; " + "; ".join(["ab" * 15, "ab" * 16, "ab" * 16 + "a", "xy" * 16])),
    Kind("BPFProgram", "egress:/a; egress:a; egress; egress:; nonsense:/a; /a"),
    Kind("MountImages ExtensionImages", "/a; -/a; a; /a:/b; -/a:/b; /a:b; a:/b; /a:/b:ro; /a:/b:root:ro; /a:/b /c:/d"),
    Kind("RootImageOptions", "ro; root:ro; usr:ro,a home:ro; root-verity:ro; rooot:ro; nonsense:ro"),
    Kind("WorkingDirectory ReadWritePaths TemporaryFileSystem ExecSearchPath IPIngressFilterPath Unit.ConditionPathExists Socket.ListenFIFO",
         "/a; a; %t/a; %H/a; %%/a; %/a"),
    Kind("Unit.ConditionPathExists", "!/a; |/a; |!/a; !|/a; ! /a; !!/a"),
    Kind("ExecStartPre",
         """/bin/true; %/bin/true; %%/bin/true; %H/bin/true; /bin/; /bin/$A; /${A}/true; "/bin/true 'a'"; /bin/true $A"""),
    Kind("SystemCallArchitectures RestrictAddressFamilies SystemCallFilter", '"native; AF_UNIX"; @system-service"'),
    Kind("Slice", "a.slice; a.service; a; %p.slice; %t.slice"),
    Kind("Unit.After", "%p.target; %H.target; %u.target; %t.target; %h.target; %S.target"),
]

# Settings that systemd takes alone, and that it may refuse together.
COMBINATIONS = """Type=forking|PrivatePIDs=yes; Type=forking|PrivatePIDs=no; Type=exec|PrivatePIDs=yes; PrivatePIDs=yes|PAMName=a;
    Type=forking|PrivatePIDs=yes|PrivatePIDs=no; PrivateUsers=managed; PrivateUsers=managed|User=a;
    PrivateUsers=managed|User=a|User=; PrivateUsers=managed|Group=a; PrivateUsers=managed|DynamicUser=yes;
    PrivateUsers=managed|DynamicUser=no; PrivateUsers=managed|PAMName=a; PrivateUsers=yes|User=a;
    PrivateUsers=yes|UserNamespacePath=/a; PrivateUsers=no|UserNamespacePath=/a; PAMName=a|KillMode=process;
    PAMName=a|KillMode=mixed; PAMName=a|KillMode=control-group; Type=oneshot|ExitType=cgroup; Type=oneshot|ExitType=main;
    DynamicUser=yes|WorkingDirectory=~; DynamicUser=yes|WorkingDirectory=-~; User=a|WorkingDirectory=~;
    Socket.PrivatePIDs=yes; Socket.PAMName=a|KillMode=process; Socket.Accept=yes|DeferTrigger=patient;
    Socket.Accept=yes|DeferTrigger=no; Socket.Accept=yes|MaxConnections=0; Socket.Accept=yes|MaxConnections=1"""

# What a unit needs besides the settings under test. § is its own name.
LEAST = {"Service": "[Service]\nExecStart=/bin/true\n", "Socket": "[Socket]\nListenStream=/run/§\nExecStartPre=/bin/true\n",
         "Timer": "[Timer]\nOnCalendar=daily\nUnit=helper.service\n", "Swap": "[Swap]\nWhat=/§\n", "Slice": "[Slice]\n",
         "Unit": "[Service]\nExecStart=/bin/true\n[Unit]\n"}


def separated(text: str) -> list[str]:
    return [part.strip() for part in text.split(";")]


def unit(number: int, settings: str) -> Slipped:
    section, _, _ = settings.split("=")[0].rpartition(".")
    lines = settings.removeprefix(section + ".")
    name, suffix = f"s{number}x", "service" if section in ("", "Unit") else section.lower()
    text = LEAST[section or "Service"].replace("§", name) + lines + "\n"
    return Slipped(f"{name}.{suffix}", text, "awkward value", settings.replace("\n", "|"))


def units() -> list[Slipped]:
    settings = [f"{name}={value}" for kind in KINDS for name in kind.directives.split() for value in separated(kind.values)]
    settings += [lines.replace("|", "\n") for lines in separated(COMBINATIONS)]
    return [unit(number, text) for number, text in enumerate(settings)]
