// Written by scripts/tables/generate-directive-values. Do not edit: change the script and run it.

/// What systemd 247, 252, 254, 257, 262 take. An indented line continues a row.
enum DirectiveValueTable {
  /// A section and its directives, without those that are as in [Service]. `3,254:7` is grammar 3 in the
  /// oldest version that has the directive, and grammar 7 since 254.
  static let keys = """
    Automount DirectoryMode=0 ExtraOptions=1 TimeoutIdleSec=2 Where=3
    Mount DirectoryMode=0 ForceUnmount=4 LazyUnmount=4 Options=1 ReadWriteOnly=4 SloppyOptions=4
      TimeoutSec=2 Type=1 What=1 Where=3
    Path DirectoryMode=0 DirectoryNotEmpty=3 MakeDirectory=4 PathChanged=3 PathExists=3 PathExistsGlob=3
      PathModified=3 TriggerLimitBurst=5 TriggerLimitIntervalSec=2 Unit=6
    Service AllowedCPUs=7,248:8,258:9,262:10 AllowedMemoryNodes=7,248:8,258:9,262:10 AmbientCapabilities=11
      AppArmorProfile=1 BPFDelegateAttachments=11 BPFDelegateCommands=11 BPFDelegateMaps=11
      BPFDelegatePrograms=11 BPFProgram=12 BindLogSockets=13 BindNetworkInterface=14 BindPaths=15
      BindReadOnlyPaths=15 BlockIOAccounting=4 BlockIODeviceWeight=16 BlockIOReadBandwidth=16
      BlockIOWeight=17 BlockIOWriteBandwidth=16 BusName=6 CPUAccounting=4
      CPUAffinity=7,248:8,249:18,252:19,258:20,262:21 CPUPressureThresholdSec=2 CPUPressureWatch=22
      CPUQuota=23 CPUQuotaPeriodSec=24 CPUSchedulingPolicy=25,258:26,260:27,262:28
      CPUSchedulingPriority=29,248:30,252:31 CPUSchedulingResetOnFork=4 CPUSetPartition=32 CPUShares=33
      CPUWeight=34,252:35 CacheDirectory=36,257:37 CacheDirectoryAccounting=4 CacheDirectoryMode=0
      CacheDirectoryQuota=38 CapabilityBoundingSet=11 ConfigurationDirectory=36,252:39,257:40
      ConfigurationDirectoryMode=0 CoredumpFilter=41 CoredumpReceive=4 DefaultMemoryLow=42
      DefaultMemoryMin=42 DefaultStartupMemoryLow=43 Delegate=44,248:45,258:46 DelegateNamespaces=47
      DelegateSubgroup=48 DeviceAllow=49 DevicePolicy=50 DisableControllers=51,248:52,258:53 DynamicUser=4
      Environment=54 EnvironmentFile=3 ExecCondition=55 ExecPaths=15 ExecReload=55 ExecReloadPost=55
      ExecSearchPath=3 ExecStart=55 ExecStartPost=55 ExecStartPre=55 ExecStop=55 ExecStopPost=55 ExitType=56
      ExtensionDirectories=15 ExtensionImagePolicy=12 ExtensionImages=57 FailureAction=58,253:59,254:60
      FileDescriptorStoreMax=5 FileDescriptorStorePreserve=61,261:62 FinalKillSignal=63 Group=64
      GuessMainPID=4 IOAccounting=4 IODeviceLatencyTargetSec=16 IODeviceWeight=16 IOPressureThresholdSec=2
      IOPressureWatch=22 IOReadBandwidthMax=16 IOReadIOPSMax=16 IOSchedulingClass=65,258:66,262:67
      IOSchedulingPriority=68 IOWeight=34 IOWriteBandwidthMax=16 IOWriteIOPSMax=16 IPAccounting=4
      IPAddressAllow=69 IPAddressDeny=69 IPCNamespacePath=3 IPEgressFilterPath=3 IPIngressFilterPath=3
      IgnoreSIGPIPE=4 ImportCredential=70 InaccessibleDirectories=15 InaccessiblePaths=15 KeyringMode=71
      KillMode=72 KillSignal=63 LUOSession=73 LimitAS=74 LimitCORE=74 LimitCPU=2 LimitDATA=74 LimitFSIZE=74
      LimitLOCKS=75 LimitMEMLOCK=74 LimitMSGQUEUE=74 LimitNICE=76 LimitNOFILE=75 LimitNPROC=75 LimitRSS=74
      LimitRTPRIO=75 LimitRTTIME=2 LimitSIGPENDING=75 LimitSTACK=74 LoadCredential=12,248:77,252:70
      LoadCredentialEncrypted=70 LockPersonality=4 LogExtraFields=54 LogFilterPatterns=11 LogLevelMax=78
      LogNamespace=79 LogRateLimitBurst=5 LogRateLimitIntervalSec=2 LogsDirectory=36,257:37
      LogsDirectoryAccounting=4 LogsDirectoryMode=0 LogsDirectoryQuota=38 ManagedOOMMemoryPressure=80
      ManagedOOMMemoryPressureDurationSec=81 ManagedOOMMemoryPressureLimit=23
      ManagedOOMMemoryPressureLimitPercent=23 ManagedOOMPreference=82 ManagedOOMSwap=80 MemoryAccounting=4
      MemoryDenyWriteExecute=4 MemoryHigh=43 MemoryKSM=13 MemoryLimit=43 MemoryLow=42 MemoryMax=43
      MemoryMin=42 MemoryPressureThresholdSec=2 MemoryPressureWatch=22 MemorySwapMax=42 MemoryTHP=83
      MemoryZSwapMax=42 MemoryZSwapWriteback=4 MountAPIVFS=4,248:84 MountFlags=85 MountImagePolicy=12
      MountImages=86 NFTSet=12 NUMAMask=87,258:88,262:89 NUMAPolicy=90,262:91 NetworkNamespacePath=3 Nice=92
      NoExecPaths=15 NoNewPrivileges=4 NonBlocking=4 NotifyAccess=93 OOMPolicy=94 OOMRules=95
      OOMScoreAdjust=96 OpenFile=97 PAMName=1 PIDFile=1 PassEnvironment=98 PermissionsStartOnly=4
      Personality=99 PrivateBPF=4 PrivateDevices=4 PrivateIPC=4 PrivateMounts=4,253:84 PrivateNetwork=4
      PrivatePIDs=4 PrivateTmp=4,257:100 PrivateUsers=4,257:101,258:102,260:103 ProcSubset=104
      ProtectClock=4 ProtectControlGroups=4,257:105 ProtectHome=106 ProtectHostname=4,258:107
      ProtectKernelLogs=4 ProtectKernelModules=4 ProtectKernelTunables=4 ProtectProc=108 ProtectSystem=109
      ReadOnlyDirectories=15 ReadOnlyPaths=15 ReadWriteDirectories=15 ReadWritePaths=15 RebootArgument=1
      RefreshOnReload=110 ReloadSignal=63 RemainAfterExit=4 RemoveIPC=4 Restart=111
      RestartForceExitStatus=112 RestartKillSignal=63 RestartMaxDelaySec=2 RestartMode=113,257:114
      RestartPreventExitStatus=112 RestartRandomizedDelaySec=2 RestartSec=2 RestartSteps=5
      RestrictAddressFamilies=115 RestrictFileSystems=116 RestrictNamespaces=117,248:118
      RestrictNetworkInterfaces=119,255:120 RestrictRealtime=4 RestrictSUIDSGID=4 RootDirectory=3
      RootDirectoryStartOnly=4 RootEphemeral=4 RootHash=97 RootHashSignature=97 RootImage=3
      RootImageOptions=121 RootImagePolicy=12 RootMStack=3 RootVerity=3 RuntimeDirectory=36,257:37
      RuntimeDirectoryMode=0 RuntimeDirectoryPreserve=61,261:62 RuntimeMaxSec=2 RuntimeRandomizedExtraSec=2
      SELinuxContext=1 SecureBits=11 SendSIGHUP=4 SendSIGKILL=4 SetCredential=122 SetCredentialEncrypted=12
      SetLoginEnvironment=13 Slice=6 SmackProcessLabel=1 SocketBindAllow=123,255:124,257:125
      SocketBindDeny=123,255:124,257:125 Sockets=54 StandardError=126,248:127 StandardInput=128
      StandardInputData=129,255:130 StandardInputText=1 StandardOutput=126,248:127
      StartLimitAction=58,253:59,254:60 StartLimitBurst=5 StartLimitInterval=2
      StartupAllowedCPUs=8,258:9,262:10 StartupAllowedMemoryNodes=8,258:9,262:10 StartupBlockIOWeight=17
      StartupCPUShares=33 StartupCPUWeight=34,250:35 StartupIOWeight=34 StartupMemoryHigh=43
      StartupMemoryLow=42 StartupMemoryMax=43 StartupMemorySwapMax=42 StartupMemoryZSwapMax=42
      StateDirectory=36,257:37 StateDirectoryAccounting=4 StateDirectoryMode=0 StateDirectoryQuota=38
      SuccessExitStatus=112 SupplementaryGroups=64 SyslogFacility=131 SyslogIdentifier=1 SyslogLevel=78
      SyslogLevelPrefix=4 SystemCallArchitectures=115 SystemCallErrorNumber=132 SystemCallFilter=133
      SystemCallLog=133 TTYColumns=134 TTYPath=3 TTYReset=4 TTYRows=134 TTYVHangup=4 TTYVTDisallocate=4
      TasksAccounting=4 TasksMax=135 TemporaryFileSystem=15 TimeoutAbortSec=24 TimeoutCleanSec=2
      TimeoutSec=2 TimeoutStartFailureMode=136 TimeoutStartSec=2 TimeoutStopFailureMode=136 TimeoutStopSec=2
      TimerSlackNSec=2 Type=137,253:138 UMask=0 USBFunctionDescriptors=3 USBFunctionStrings=3
      UnsetEnvironment=98 User=64 UserNamespacePath=3 UtmpIdentifier=1 UtmpMode=139 WatchdogSec=2
      WatchdogSignal=63 WorkingDirectory=3
    Slice ActivatingConcurrencyMax=140 ConcurrencyHardMax=140 ConcurrencySoftMax=140
    Socket Accept=4 AcceptFileDescriptors=4 Backlog=5 BindIPv6Only=141 BindToDevice=142,252:143,258:144
      Broadcast=4 DeferAcceptSec=2 DeferTrigger=145 DeferTriggerMaxSec=2 DirectoryMode=0 ExecStopPre=55
      FileDescriptorName=146 FlushPending=4 FreeBind=4 IPTOS=147 IPTTL=148 KeepAlive=4
      KeepAliveIntervalSec=2 KeepAliveProbes=5 KeepAliveTimeSec=2 ListenDatagram=149 ListenFIFO=150
      ListenMessageQueue=150 ListenNetlink=151 ListenSequentialPacket=150 ListenSpecial=150 ListenStream=149
      ListenUSBFunction=150 Mark=148 MaxConnections=5 MaxConnectionsPerSource=5 MessageQueueMaxMessages=152
      MessageQueueMessageSize=152,258:153,262:154 NoDelay=4 PassCredentials=4 PassFileDescriptorsToExec=4
      PassPIDFD=4 PassPacketInfo=4 PassSecurity=4 PipeSize=154 PollLimitBurst=5 PollLimitIntervalSec=2
      Priority=148 ReceiveBuffer=154 RemoveOnStop=4 ReusePort=4 SELinuxContextFromNet=4 SendBuffer=154
      Service=6 SmackLabel=1 SmackLabelIPIn=1 SmackLabelIPOut=1 SocketGroup=64 SocketMode=0
      SocketProtocol=155,255:156 SocketUser=64 Symlinks=15 TCPCongestion=11 TimeoutSec=2 Timestamping=157
      Transparent=4 TriggerLimitBurst=5 TriggerLimitIntervalSec=2 Writable=4 XAttrAccept=12
      XAttrEntryPoint=12 XAttrListen=12
    Swap Options=1 Priority=158 TimeoutSec=2 What=3,255:159
    Timer AccuracySec=2 DeferReactivation=4 FixedRandomDelay=4 OnActiveSec=160 OnBootSec=160 OnCalendar=54
      OnClockChange=4 OnStartupSec=160 OnTimezoneChange=4 OnUnitActiveSec=160 OnUnitInactiveSec=160
      Persistent=4 RandomizedDelaySec=2 RandomizedOffsetSec=2 RemainAfterElapse=4 Unit=6 WakeSystem=4
    Unit After=54 AllowIsolate=4 AssertACPower=1 AssertArchitecture=1 AssertCPUFeature=1 AssertCPUPressure=1
      AssertCPUs=1 AssertCapability=1 AssertControlGroupController=1 AssertCredential=1
      AssertDirectoryNotEmpty=3 AssertEnvironment=1 AssertFileIsExecutable=3 AssertFileNotEmpty=3
      AssertFirstBoot=1 AssertFraction=1 AssertGroup=1 AssertHost=1 AssertIOPressure=1
      AssertKernelCommandLine=1 AssertKernelModuleLoaded=1 AssertKernelVersion=1 AssertMachineTag=1
      AssertMemory=1 AssertMemoryPressure=1 AssertNeedsUpdate=3 AssertOSRelease=1 AssertPathExists=3
      AssertPathExistsGlob=3 AssertPathIsDirectory=3 AssertPathIsEncrypted=3 AssertPathIsMountPoint=3
      AssertPathIsReadWrite=3 AssertPathIsSocket=3 AssertPathIsSymbolicLink=3 AssertSecurity=1 AssertUser=1
      AssertVersion=1 AssertVirtualization=1 Before=54 BindTo=54 BindsTo=54 CollectMode=161
      ConditionACPower=1 ConditionArchitecture=1 ConditionCPUFeature=1 ConditionCPUPressure=1
      ConditionCPUs=1 ConditionCapability=1 ConditionControlGroupController=1 ConditionCredential=1
      ConditionDirectoryNotEmpty=3 ConditionEnvironment=1 ConditionFileIsExecutable=3
      ConditionFileNotEmpty=3 ConditionFirmware=1 ConditionFirstBoot=1 ConditionFraction=1 ConditionGroup=1
      ConditionHost=1 ConditionIOPressure=1 ConditionKernelCommandLine=1 ConditionKernelModuleLoaded=1
      ConditionKernelVersion=1 ConditionMachineTag=1 ConditionMemory=1 ConditionMemoryPressure=1
      ConditionNeedsUpdate=3 ConditionOSRelease=1 ConditionPathExists=3 ConditionPathExistsGlob=3
      ConditionPathIsDirectory=3 ConditionPathIsEncrypted=3 ConditionPathIsMountPoint=3
      ConditionPathIsReadWrite=3 ConditionPathIsSocket=3 ConditionPathIsSymbolicLink=3 ConditionSecurity=1
      ConditionUser=1 ConditionVersion=1 ConditionVirtualization=1 Conflicts=54 DefaultDependencies=4
      Description=1 Documentation=54 FailureActionExitStatus=162 IgnoreOnIsolate=4 JobRunningTimeoutSec=2
      JobTimeoutAction=58,253:59,254:60 JobTimeoutRebootArgument=1 JobTimeoutSec=2 JoinsNamespaceOf=54
      OnFailure=54 OnFailureIsolate=4 OnFailureJobMode=163,254:164,258:165 OnSuccess=54
      OnSuccessJobMode=163,254:164,258:165 PartOf=54 PropagateReloadFrom=54 PropagateReloadTo=54
      PropagatesReloadTo=54 PropagatesStopTo=54 RebootArgument=1 RefuseManualStart=4 RefuseManualStop=4
      ReloadPropagatedFrom=54 Requires=54 RequiresMountsFor=15 RequiresOverridable=54 Requisite=54
      RequisiteOverridable=54 SourcePath=3 StartLimitIntervalSec=2 StopPropagatedFrom=54 StopWhenUnneeded=4
      SuccessAction=58,253:59,254:60 SuccessActionExitStatus=162 SurviveFinalKillSignal=4 Upholds=54
      Wants=54 WantsMountsFor=15
    """

  /// A number, then the shapes, `LOWEST..HIGHEST` and each `=WORD` that a value may be.
  static let grammars = """
    0 0..4093
    1 word boolean negative ipv4 ipv6 ipv4Prefix ipv6Prefix brokenAddress brokenPrefix mac brokenMAC time
      size quantity empty longWord variable percent fraction path spaces commas comment quoted unclosed 0..
      expands
    2 time size fraction phrase 0.. =infinity
    3 empty path spaces commas comment expands
    4 boolean 0..1
    5 0..4294967295
    6 quoted unclosed specifier expands
    7 empty spaces commas quoted 0..4294967295
    8 empty spaces commas quoted 0..4294967295 expands
    9 empty spaces commas quoted 0..4294967295 expands 0..8999
    10 empty spaces commas quoted 0..8999 expands
    11 word boolean negative ipv4 ipv6 ipv4Prefix ipv6Prefix brokenAddress brokenPrefix mac brokenMAC time
      size quantity empty longWord variable percent fraction path spaces commas comment quoted unclosed
      specifier 0..
    12 empty spaces quoted unclosed specifier
    13 boolean empty 0..1
    14 word boolean negative ipv4 brokenAddress time size quantity empty longWord variable fraction commas
      quoted unclosed expands
    15 empty path spaces commas quoted expands
    16 empty phrase
    17 empty 10..1278
    18 empty spaces commas quoted 0..4294967295 =numa expands
    19 empty 0..4294967295 =numa expands
    20 empty 0..4294967295 =numa expands 0..8999
    21 empty 0..8999 =numa expands
    22 boolean 0..1 =auto =skip
    23 empty percent
    24 time size empty fraction phrase 0.. =infinity
    25 empty 0..2147483647 =batch =fifo =idle =other =rr
    26 empty 0..2147483647 =batch =fifo =idle =other =rr 0..7
    27 empty 0..2147483647 =batch =fifo =idle =other =rr =ext 0..7
    28 empty 0..7 =batch =ext =fifo =idle =other =rr
    29 0..0
    30 0..0 0..99
    31 0..99
    32 empty =isolated =member =root
    33 empty 2..16777214
    34 empty 1..65534
    35 empty 1..65534 =idle
    36 word boolean negative ipv4 ipv6 ipv4Prefix ipv6Prefix brokenAddress brokenPrefix mac brokenMAC time
      size quantity empty longWord variable percent fraction spaces commas comment quoted 0.. expands
    37 word boolean negative ipv4 ipv6 ipv4Prefix ipv6Prefix brokenAddress brokenPrefix time size quantity
      empty longWord variable percent fraction spaces commas comment quoted 0.. expands
    38 size empty percent fraction phrase 0.. =off
    39 word boolean negative ipv4 ipv6 ipv4Prefix brokenAddress brokenPrefix time size quantity empty
      longWord variable percent fraction spaces commas comment quoted 0.. expands
    40 word boolean negative ipv4 ipv4Prefix brokenAddress brokenPrefix time size quantity empty longWord
      variable percent fraction spaces commas comment quoted 0.. expands
    41 empty spaces 0.. =all =default =elf-headers =private-anonymous =private-dax =private-file-backed
      =private-huge =shared-anonymous =shared-dax =shared-file-backed =shared-huge
    42 size empty percent fraction phrase 0.. =infinity
    43 size empty percent fraction phrase 1.. =infinity
    44 boolean empty spaces quoted 0..1 =blkio =bpf-devices =bpf-firewall =cpu =cpuacct =cpuset =devices =io
      =memory =pids
    45 boolean empty spaces quoted 0..1 =blkio =bpf-devices =bpf-firewall =cpu =cpuacct =cpuset =devices =io
      =memory =pids =bpf-foreign =bpf-restrict-network-interfaces =bpf-socket-bind
    46 boolean empty spaces quoted 0..1 =blkio =bpf-devices =bpf-firewall =bpf-foreign
      =bpf-restrict-network-interfaces =bpf-socket-bind =cpu =cpuacct =cpuset =devices =io =memory =pids
      =bpf-bind-network-interface
    47 boolean empty spaces 0..1 =cgroup =ipc =mnt =net =pid =time =uts
    48 word boolean negative ipv4 ipv6 brokenAddress mac brokenMAC time size quantity empty longWord
      variable percent fraction spaces commas comment quoted unclosed specifier 0..
    49 empty path commas quoted =block- =block-addressable =block-blkext =block-device-mapper =block-loop
      =char- =char-alsa =char-cpu =char-pts =char-rtc expands
    50 =auto =closed =strict
    51 empty spaces comment =blkio =bpf-devices =bpf-firewall =cpu =cpuacct =cpuset =devices =io =memory
      =pids
    52 empty spaces comment =blkio =bpf-devices =bpf-firewall =cpu =cpuacct =cpuset =devices =io =memory
      =pids =bpf-foreign =bpf-restrict-network-interfaces =bpf-socket-bind
    53 empty spaces comment =blkio =bpf-devices =bpf-firewall =bpf-foreign =bpf-restrict-network-interfaces
      =bpf-socket-bind =cpu =cpuacct =cpuset =devices =io =memory =pids =bpf-bind-network-interface
    54 empty spaces quoted unclosed specifier expands
    55 word boolean negative ipv4 ipv6 brokenAddress mac brokenMAC time size quantity empty longWord
      variable percent fraction path spaces commas comment quoted 0.. expands
    56 =cgroup =main
    57 ipv6 empty path spaces quoted expands
    58 =exit =exit-force =none =poweroff =poweroff-force =poweroff-immediate =reboot =reboot-force
      =reboot-immediate
    59 =exit =exit-force =none =poweroff =poweroff-force =poweroff-immediate =reboot =reboot-force
      =reboot-immediate =halt =halt-force =halt-immediate =kexec =kexec-force =soft-reboot-force
    60 =exit =exit-force =halt =halt-force =halt-immediate =kexec =kexec-force =none =poweroff
      =poweroff-force =poweroff-immediate =reboot =reboot-force =reboot-immediate =soft-reboot
      =soft-reboot-force
    61 boolean 0..1 =restart
    62 boolean 0..1 =restart =on-success
    63 word longWord 1..64
    64 word boolean ipv4 brokenAddress time size quantity empty longWord variable percent fraction spaces
      commas comment quoted unclosed 0..4294967294 expands
    65 empty 0..8 =best-effort =idle =none =realtime
    66 empty 0..8 =best-effort =idle =none =realtime 0..7
    67 empty 0..7 =best-effort =idle =none =realtime
    68 empty 0..7
    69 ipv4 ipv6 ipv4Prefix ipv6Prefix empty spaces =any =link-local =localhost =multicast
    70 word boolean negative ipv4 brokenAddress time size quantity empty longWord variable percent fraction
      spaces commas comment quoted unclosed 0.. expands
    71 =inherit =private =shared
    72 empty =control-group =mixed =none =process
    73 word boolean negative ipv4 ipv4Prefix brokenAddress brokenPrefix time size quantity empty longWord
      variable percent fraction path commas comment specifier phrase 0..
    74 size fraction phrase 0.. =infinity
    75 0.. =infinity
    76 negative 0..63
    77 empty spaces quoted unclosed specifier word boolean negative ipv4 brokenAddress time size quantity
      longWord variable percent fraction commas comment expands 0..
    78 0..7 =alert =crit =debug =emerg =err =info =notice =warning
    79 word boolean negative ipv4 ipv6 brokenAddress mac brokenMAC time size quantity empty longWord
      fraction 0.. expands
    80 empty =auto =kill
    81 time size empty fraction spaces 1..
    82 =avoid =none =omit
    83 =disable =inherit =madvise =system
    84 boolean 0..1 empty
    85 empty =private =shared =slave
    86 ipv6 empty spaces quoted expands
    87 empty 0..4294967295 =all
    88 empty 0..4294967295 =all expands 0..8999
    89 empty 0..8999 =all expands
    90 empty =bind =default =interleave =local =preferred
    91 empty =bind =default =interleave =local =preferred =preferred-many =weighted-interleave
    92 negative empty 0..31
    93 =all =exec =main =none
    94 =continue =kill =stop
    95 word boolean negative ipv4 ipv6 brokenAddress mac brokenMAC time size quantity empty longWord
      variable percent fraction spaces commas comment quoted specifier 0..
    96 negative empty 0..1278
    97 empty path spaces commas comment specifier
    98 word boolean empty spaces quoted expands
    99 word longWord empty
    100 boolean 0..1 =disconnected
    101 boolean 0..1 =identity =self
    102 boolean 0..1 =identity =self =full
    103 boolean 0..1 =identity =self =full =managed
    104 =all =pid
    105 boolean 0..1 =private =strict
    106 boolean 0..1 =read-only =tmpfs
    107 boolean 0..1 empty =private
    108 =default =invisible =noaccess =ptraceable
    109 boolean 0..1 =full =strict
    110 boolean empty spaces 0..1 =credentials =extensions
    111 =always =no =on-abnormal =on-abort =on-failure =on-success =on-watchdog
    112 word longWord empty spaces 0..255
    113 =direct =normal
    114 =debug =direct =normal
    115 word longWord empty spaces quoted
    116 word boolean negative ipv4 ipv6 ipv4Prefix ipv6Prefix brokenAddress brokenPrefix mac brokenMAC time
      size quantity empty longWord variable percent fraction path spaces commas comment quoted specifier 0..
    117 boolean empty spaces 0..1 =cgroup =ipc =mnt =net =pid =user =uts
    118 boolean empty spaces 0..1 =cgroup =ipc =mnt =net =pid =user =uts =time
    119 word boolean negative ipv4 brokenAddress time size quantity empty variable fraction spaces comment
      quoted
    120 word boolean negative ipv4 brokenAddress time size quantity empty variable fraction spaces comment
      quoted longWord commas
    121 word boolean negative ipv4 ipv6 ipv4Prefix brokenAddress brokenPrefix time size quantity empty
      longWord variable percent fraction path spaces commas comment quoted 0.. expands
    122 ipv6 ipv6Prefix brokenAddress brokenPrefix mac brokenMAC empty spaces commas comment quoted unclosed
      specifier
    123 empty 1..65535 =TCP =UDP =any =ipv4 =ipv6 =tcp =udp
    124 empty 1..65535 =TCP =UDP =any =ipv4 =ipv6 =tcp =udp 0..65535
    125 empty 0..65535 =TCP =UDP =any =ipv4 =ipv6 =tcp =udp
    126 =append =file =inherit =journal =journal+console =kmsg =kmsg+console =null =socket =syslog =tty
    127 =append =file =inherit =journal =journal+console =kmsg =kmsg+console =null =socket =syslog =tty
      =truncate
    128 =data =file =null =socket =tty =tty-fail =tty-force
    129 word time quantity empty spaces 257..
    130 word time quantity empty spaces 257.. longWord
    131 0..127 =auth =authpriv =cron =daemon =ftp =kern =local0 =local1 =local2 =local3 =local4 =local5
      =local6 =local7 =lpr =mail =news =syslog =user =uucp
    132 word longWord empty 1..4095
    133 word longWord empty spaces
    134 empty 0..4294967295
    135 empty percent 1.. =infinity
    136 =abort =kill =terminate
    137 =dbus =exec =forking =idle =notify =oneshot =simple
    138 =dbus =exec =forking =idle =notify =oneshot =simple =notify-reload
    139 =init =login =user
    140 empty 0..4294967295 =infinity
    141 boolean 0..1 =both =default =ipv6-only
    142 word boolean negative ipv4 brokenAddress time size quantity empty variable percent fraction quoted
      unclosed specifier
    143 word boolean negative ipv4 brokenAddress time size quantity empty variable fraction quoted unclosed
    144 word boolean negative ipv4 brokenAddress time size quantity empty variable fraction quoted unclosed
      expands
    145 boolean 0..1 =patient
    146 word boolean negative ipv4 ipv4Prefix brokenAddress brokenPrefix time size quantity empty longWord
      variable percent fraction path spaces commas comment quoted unclosed 0.. expands
    147 empty 0..255 =low-cost =low-delay =reliability =throughput
    148 negative 0..2147483647
    149 word longWord empty path spaces commas comment 1..65535 expands
    150 word longWord empty path spaces commas comment expands
    151 word longWord empty 0..2147483647 expands
    152 negative 0..
    153 negative 0.. size fraction phrase
    154 size fraction phrase 0..
    155 =SCTP =sctp =udplite
    156 =SCTP =sctp =udplite =MPTCP =mptcp
    157 boolean 0..1 =ns =nsec =us =usec
    158 negative empty 0..65534
    159 empty path spaces commas comment expands word boolean negative ipv4 ipv6 ipv4Prefix ipv6Prefix
      brokenAddress brokenPrefix mac brokenMAC time size quantity longWord variable percent fraction quoted
      unclosed 0..
    160 time size empty fraction phrase 0.. =infinity expands
    161 =inactive =inactive-or-failed
    162 empty 0..255
    163 =fail =flush =ignore-dependencies =ignore-requirements =isolate =replace =replace-irreversibly
      =triggering
    164 =fail =flush =ignore-dependencies =ignore-requirements =isolate =replace =replace-irreversibly
      =restart-dependencies =triggering
    165 =fail =flush =ignore-dependencies =ignore-requirements =isolate =replace =replace-irreversibly
      =restart-dependencies =triggering =lenient
    """
}
