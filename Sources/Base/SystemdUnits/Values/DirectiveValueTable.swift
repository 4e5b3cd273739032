// Written by scripts/tables/generate-directive-values. Do not edit: change the script and run it.

/// What systemd 247, 252, 254, 257, 262 take. An indented line continues a row.
enum DirectiveValueTable {
  /// A section and its directives, without those that are as in [Service]. `3,254:7` is vocabulary 3 in the
  /// oldest version that has the directive, and vocabulary 7 since 254.
  static let directives = """
    Automount DirectoryMode=0 ExtraOptions=1 TimeoutIdleSec=0 Where=1
    Mount DirectoryMode=0 ForceUnmount=2 LazyUnmount=2 Options=1 ReadWriteOnly=2 SloppyOptions=2
      TimeoutSec=0 Type=1 What=1 Where=1
    Path DirectoryMode=0 DirectoryNotEmpty=1 MakeDirectory=2 PathChanged=1 PathExists=1 PathExistsGlob=1
      PathModified=1 TriggerLimitBurst=0 TriggerLimitIntervalSec=0 Unit=3
    Service AllowedCPUs=4,248:5 AllowedMemoryNodes=4,248:5 AmbientCapabilities=6 AppArmorProfile=1
      BPFDelegateAttachments=6 BPFDelegateCommands=6 BPFDelegateMaps=6 BPFDelegatePrograms=6 BPFProgram=6
      BindLogSockets=7 BindNetworkInterface=1 BindPaths=5 BindReadOnlyPaths=5 BlockIOAccounting=2
      BlockIODeviceWeight=6 BlockIOReadBandwidth=6 BlockIOWeight=6 BlockIOWriteBandwidth=6 BusName=3
      CPUAccounting=2 CPUAffinity=4,248:5,252:1 CPUPressureThresholdSec=0 CPUPressureWatch=8 CPUQuota=6
      CPUQuotaPeriodSec=6 CPUSchedulingPolicy=9,260:10 CPUSchedulingPriority=0 CPUSchedulingResetOnFork=2
      CPUSetPartition=11 CPUShares=6 CPUWeight=6 CacheDirectory=5 CacheDirectoryAccounting=2
      CacheDirectoryMode=0 CacheDirectoryQuota=6 CapabilityBoundingSet=6 ConfigurationDirectory=5
      ConfigurationDirectoryMode=0 CoredumpFilter=12 CoredumpReceive=2 DefaultMemoryLow=6 DefaultMemoryMin=6
      DefaultStartupMemoryLow=6 Delegate=13,248:14,258:15 DelegateNamespaces=16 DelegateSubgroup=6
      DeviceAllow=1 DevicePolicy=17 DisableControllers=18,248:19,258:20 DynamicUser=2 Environment=1
      EnvironmentFile=1 ExecCondition=5 ExecPaths=5 ExecReload=5 ExecReloadPost=5 ExecSearchPath=1
      ExecStart=5 ExecStartPost=5 ExecStartPre=5 ExecStop=5 ExecStopPost=5 ExitType=21
      ExtensionDirectories=5 ExtensionImagePolicy=6 ExtensionImages=5 FailureAction=22,253:23,254:24
      FileDescriptorStoreMax=0 FileDescriptorStorePreserve=25,261:26 FinalKillSignal=0 Group=1
      GuessMainPID=2 IOAccounting=2 IODeviceLatencyTargetSec=6 IODeviceWeight=6 IOPressureThresholdSec=0
      IOPressureWatch=8 IOReadBandwidthMax=6 IOReadIOPSMax=6 IOSchedulingClass=27 IOSchedulingPriority=6
      IOWeight=6 IOWriteBandwidthMax=6 IOWriteIOPSMax=6 IPAccounting=2 IPAddressAllow=6 IPAddressDeny=6
      IPCNamespacePath=1 IPEgressFilterPath=1 IPIngressFilterPath=1 IgnoreSIGPIPE=2 ImportCredential=1
      InaccessibleDirectories=5 InaccessiblePaths=5 KeyringMode=28 KillMode=29 KillSignal=0 LUOSession=6
      LimitAS=0 LimitCORE=0 LimitCPU=0 LimitDATA=0 LimitFSIZE=0 LimitLOCKS=0 LimitMEMLOCK=0 LimitMSGQUEUE=0
      LimitNICE=0 LimitNOFILE=0 LimitNPROC=0 LimitRSS=0 LimitRTPRIO=0 LimitRTTIME=0 LimitSIGPENDING=0
      LimitSTACK=0 LoadCredential=6,248:1 LoadCredentialEncrypted=1 LockPersonality=2 LogExtraFields=1
      LogFilterPatterns=6 LogLevelMax=30 LogNamespace=1 LogRateLimitBurst=0 LogRateLimitIntervalSec=0
      LogsDirectory=5 LogsDirectoryAccounting=2 LogsDirectoryMode=0 LogsDirectoryQuota=6
      ManagedOOMMemoryPressure=31 ManagedOOMMemoryPressureDurationSec=6 ManagedOOMMemoryPressureLimit=6
      ManagedOOMMemoryPressureLimitPercent=6 ManagedOOMPreference=32 ManagedOOMSwap=31 MemoryAccounting=2
      MemoryDenyWriteExecute=2 MemoryHigh=6 MemoryKSM=7 MemoryLimit=6 MemoryLow=6 MemoryMax=6 MemoryMin=6
      MemoryPressureThresholdSec=0 MemoryPressureWatch=8 MemorySwapMax=6 MemoryTHP=33 MemoryZSwapMax=6
      MemoryZSwapWriteback=2 MountAPIVFS=2,248:7 MountFlags=34 MountImagePolicy=6 MountImages=5 NFTSet=6
      NUMAMask=6,258:1 NUMAPolicy=35,262:36 NetworkNamespacePath=1 Nice=6 NoExecPaths=5 NoNewPrivileges=2
      NonBlocking=2 NotifyAccess=37 OOMPolicy=38 OOMRules=4 OOMScoreAdjust=6 OpenFile=6 PAMName=1 PIDFile=1
      PassEnvironment=5 PermissionsStartOnly=2 Personality=6 PrivateBPF=2 PrivateDevices=2 PrivateIPC=2
      PrivateMounts=2,253:7 PrivateNetwork=2 PrivatePIDs=2 PrivateTmp=2,257:39
      PrivateUsers=2,257:40,258:41,260:42 ProcSubset=43 ProtectClock=2 ProtectControlGroups=2,257:44
      ProtectHome=45 ProtectHostname=2,258:46 ProtectKernelLogs=2 ProtectKernelModules=2
      ProtectKernelTunables=2 ProtectProc=47 ProtectSystem=48 ReadOnlyDirectories=5 ReadOnlyPaths=5
      ReadWriteDirectories=5 ReadWritePaths=5 RebootArgument=1 RefreshOnReload=49 ReloadSignal=0
      RemainAfterExit=2 RemoveIPC=2 Restart=50 RestartForceExitStatus=6 RestartKillSignal=0
      RestartMaxDelaySec=0 RestartMode=51,257:52 RestartPreventExitStatus=6 RestartRandomizedDelaySec=0
      RestartSec=0 RestartSteps=0 RestrictAddressFamilies=4 RestrictFileSystems=4
      RestrictNamespaces=53,248:54 RestrictNetworkInterfaces=4 RestrictRealtime=2 RestrictSUIDSGID=2
      RootDirectory=1 RootDirectoryStartOnly=2 RootEphemeral=2 RootHash=6 RootHashSignature=6 RootImage=1
      RootImageOptions=5 RootImagePolicy=6 RootMStack=1 RootVerity=1 RuntimeDirectory=5
      RuntimeDirectoryMode=0 RuntimeDirectoryPreserve=25,261:26 RuntimeMaxSec=0 RuntimeRandomizedExtraSec=0
      SELinuxContext=1 SecureBits=6 SendSIGHUP=2 SendSIGKILL=2 SetCredential=6 SetCredentialEncrypted=6
      SetLoginEnvironment=7 Slice=3 SmackProcessLabel=1 SocketBindAllow=55 SocketBindDeny=55 Sockets=1
      StandardError=56,248:57 StandardInput=58 StandardInputData=6 StandardInputText=1
      StandardOutput=56,248:57 StartLimitAction=22,253:23,254:24 StartLimitBurst=0 StartLimitInterval=0
      StartupAllowedCPUs=5 StartupAllowedMemoryNodes=5 StartupBlockIOWeight=6 StartupCPUShares=6
      StartupCPUWeight=6 StartupIOWeight=6 StartupMemoryHigh=6 StartupMemoryLow=6 StartupMemoryMax=6
      StartupMemorySwapMax=6 StartupMemoryZSwapMax=6 StateDirectory=5 StateDirectoryAccounting=2
      StateDirectoryMode=0 StateDirectoryQuota=6 SuccessExitStatus=6 SupplementaryGroups=1 SyslogFacility=59
      SyslogIdentifier=1 SyslogLevel=30 SyslogLevelPrefix=2 SystemCallArchitectures=4
      SystemCallErrorNumber=6 SystemCallFilter=6 SystemCallLog=6 TTYColumns=6 TTYPath=1 TTYReset=2 TTYRows=6
      TTYVHangup=2 TTYVTDisallocate=2 TasksAccounting=2 TasksMax=6 TemporaryFileSystem=5 TimeoutAbortSec=6
      TimeoutCleanSec=0 TimeoutSec=0 TimeoutStartFailureMode=60 TimeoutStartSec=0 TimeoutStopFailureMode=60
      TimeoutStopSec=0 TimerSlackNSec=0 Type=61,253:62 UMask=0 USBFunctionDescriptors=1 USBFunctionStrings=1
      UnsetEnvironment=5 User=1 UserNamespacePath=1 UtmpIdentifier=1 UtmpMode=63 WatchdogSec=0
      WatchdogSignal=0 WorkingDirectory=1
    Slice ActivatingConcurrencyMax=6 ConcurrencyHardMax=6 ConcurrencySoftMax=6
    Socket Accept=2 AcceptFileDescriptors=2 Backlog=0 BindIPv6Only=64 BindToDevice=6,258:1 Broadcast=2
      DeferAcceptSec=0 DeferTrigger=65 DeferTriggerMaxSec=0 DirectoryMode=0 ExecStopPre=5
      FileDescriptorName=1 FlushPending=2 FreeBind=2 IPTOS=66 IPTTL=0 KeepAlive=2 KeepAliveIntervalSec=0
      KeepAliveProbes=0 KeepAliveTimeSec=0 ListenDatagram=1 ListenFIFO=1 ListenMessageQueue=1
      ListenNetlink=1 ListenSequentialPacket=1 ListenSpecial=1 ListenStream=1 ListenUSBFunction=1 Mark=0
      MaxConnections=0 MaxConnectionsPerSource=0 MessageQueueMaxMessages=0 MessageQueueMessageSize=0
      NoDelay=2 PassCredentials=2 PassFileDescriptorsToExec=2 PassPIDFD=2 PassPacketInfo=2 PassSecurity=2
      PipeSize=0 PollLimitBurst=0 PollLimitIntervalSec=0 Priority=0 ReceiveBuffer=0 RemoveOnStop=2
      ReusePort=2 SELinuxContextFromNet=2 SendBuffer=0 Service=3 SmackLabel=1 SmackLabelIPIn=1
      SmackLabelIPOut=1 SocketGroup=1 SocketMode=0 SocketProtocol=67,255:68 SocketUser=1 Symlinks=5
      TCPCongestion=6 TimeoutSec=0 Timestamping=69 Transparent=2 TriggerLimitBurst=0
      TriggerLimitIntervalSec=0 Writable=2 XAttrAccept=6 XAttrEntryPoint=6 XAttrListen=6
    Swap Options=1 Priority=6 TimeoutSec=0 What=1
    Timer AccuracySec=0 DeferReactivation=2 FixedRandomDelay=2 OnActiveSec=1 OnBootSec=1 OnCalendar=1
      OnClockChange=2 OnStartupSec=1 OnTimezoneChange=2 OnUnitActiveSec=1 OnUnitInactiveSec=1 Persistent=2
      RandomizedDelaySec=0 RandomizedOffsetSec=0 RemainAfterElapse=2 Unit=3 WakeSystem=2
    Unit After=1 AllowIsolate=2 AssertACPower=1 AssertArchitecture=1 AssertCPUFeature=1 AssertCPUPressure=1
      AssertCPUs=1 AssertCapability=1 AssertControlGroupController=1 AssertCredential=1
      AssertDirectoryNotEmpty=1 AssertEnvironment=1 AssertFileIsExecutable=1 AssertFileNotEmpty=1
      AssertFirstBoot=1 AssertFraction=1 AssertGroup=1 AssertHost=1 AssertIOPressure=1
      AssertKernelCommandLine=1 AssertKernelModuleLoaded=1 AssertKernelVersion=1 AssertMachineTag=1
      AssertMemory=1 AssertMemoryPressure=1 AssertNeedsUpdate=1 AssertOSRelease=1 AssertPathExists=1
      AssertPathExistsGlob=1 AssertPathIsDirectory=1 AssertPathIsEncrypted=1 AssertPathIsMountPoint=1
      AssertPathIsReadWrite=1 AssertPathIsSocket=1 AssertPathIsSymbolicLink=1 AssertSecurity=1 AssertUser=1
      AssertVersion=1 AssertVirtualization=1 Before=1 BindTo=1 BindsTo=1 CollectMode=70 ConditionACPower=1
      ConditionArchitecture=1 ConditionCPUFeature=1 ConditionCPUPressure=1 ConditionCPUs=1
      ConditionCapability=1 ConditionControlGroupController=1 ConditionCredential=1
      ConditionDirectoryNotEmpty=1 ConditionEnvironment=1 ConditionFileIsExecutable=1
      ConditionFileNotEmpty=1 ConditionFirmware=1 ConditionFirstBoot=1 ConditionFraction=1 ConditionGroup=1
      ConditionHost=1 ConditionIOPressure=1 ConditionKernelCommandLine=1 ConditionKernelModuleLoaded=1
      ConditionKernelVersion=1 ConditionMachineTag=1 ConditionMemory=1 ConditionMemoryPressure=1
      ConditionNeedsUpdate=1 ConditionOSRelease=1 ConditionPathExists=1 ConditionPathExistsGlob=1
      ConditionPathIsDirectory=1 ConditionPathIsEncrypted=1 ConditionPathIsMountPoint=1
      ConditionPathIsReadWrite=1 ConditionPathIsSocket=1 ConditionPathIsSymbolicLink=1 ConditionSecurity=1
      ConditionUser=1 ConditionVersion=1 ConditionVirtualization=1 Conflicts=1 DefaultDependencies=2
      Description=1 Documentation=1 FailureActionExitStatus=6 IgnoreOnIsolate=2 JobRunningTimeoutSec=0
      JobTimeoutAction=22,253:23,254:24 JobTimeoutRebootArgument=1 JobTimeoutSec=0 JoinsNamespaceOf=1
      OnFailure=1 OnFailureIsolate=2 OnFailureJobMode=71,254:72,258:73 OnSuccess=1
      OnSuccessJobMode=71,254:72,258:73 PartOf=1 PropagateReloadFrom=1 PropagateReloadTo=1
      PropagatesReloadTo=1 PropagatesStopTo=1 RebootArgument=1 RefuseManualStart=2 RefuseManualStop=2
      ReloadPropagatedFrom=1 Requires=1 RequiresMountsFor=5 RequiresOverridable=1 Requisite=1
      RequisiteOverridable=1 SourcePath=1 StartLimitIntervalSec=0 StopPropagatedFrom=1 StopWhenUnneeded=2
      SuccessAction=22,253:23,254:24 SuccessActionExitStatus=6 SurviveFinalKillSignal=2 Upholds=1 Wants=1
      WantsMountsFor=5
    """

  /// A number, then the flags of a `Vocabulary` and each `=WORD` that a value may be.
  static let vocabularies = """
    0
    1 empty expands
    2 boolean
    3 expands
    4 empty quotes
    5 empty expands quotes
    6 empty
    7 empty boolean
    8 boolean =auto =skip
    9 empty =batch =fifo =idle =other =rr
    10 empty =batch =fifo =idle =other =rr =ext
    11 empty =isolated =member =root
    12 empty =all =default =elf-headers =private-anonymous =private-dax =private-file-backed =private-huge
      =shared-anonymous =shared-dax =shared-file-backed =shared-huge
    13 empty boolean quotes =blkio =bpf-devices =bpf-firewall =cpu =cpuacct =cpuset =devices =io =memory
      =pids
    14 empty boolean quotes =blkio =bpf-devices =bpf-firewall =cpu =cpuacct =cpuset =devices =io =memory
      =pids =bpf-foreign =bpf-restrict-network-interfaces =bpf-socket-bind
    15 empty boolean quotes =blkio =bpf-devices =bpf-firewall =bpf-foreign =bpf-restrict-network-interfaces
      =bpf-socket-bind =cpu =cpuacct =cpuset =devices =io =memory =pids =bpf-bind-network-interface
    16 empty boolean =cgroup =ipc =mnt =net =pid =time =uts
    17 =auto =closed =strict
    18 empty =blkio =bpf-devices =bpf-firewall =cpu =cpuacct =cpuset =devices =io =memory =pids
    19 empty =blkio =bpf-devices =bpf-firewall =cpu =cpuacct =cpuset =devices =io =memory =pids =bpf-foreign
      =bpf-restrict-network-interfaces =bpf-socket-bind
    20 empty =blkio =bpf-devices =bpf-firewall =bpf-foreign =bpf-restrict-network-interfaces
      =bpf-socket-bind =cpu =cpuacct =cpuset =devices =io =memory =pids =bpf-bind-network-interface
    21 =cgroup =main
    22 =exit =exit-force =none =poweroff =poweroff-force =poweroff-immediate =reboot =reboot-force
      =reboot-immediate
    23 =exit =exit-force =none =poweroff =poweroff-force =poweroff-immediate =reboot =reboot-force
      =reboot-immediate =halt =halt-force =halt-immediate =kexec =kexec-force =soft-reboot-force
    24 =exit =exit-force =halt =halt-force =halt-immediate =kexec =kexec-force =none =poweroff
      =poweroff-force =poweroff-immediate =reboot =reboot-force =reboot-immediate =soft-reboot
      =soft-reboot-force
    25 boolean =restart
    26 boolean =restart =on-success
    27 empty =best-effort =idle =none =realtime
    28 =inherit =private =shared
    29 empty =control-group =mixed =none =process
    30 =alert =crit =debug =emerg =err =info =notice =warning
    31 empty =auto =kill
    32 =avoid =none =omit
    33 =disable =inherit =madvise =system
    34 empty =private =shared =slave
    35 empty =bind =default =interleave =local =preferred
    36 empty =bind =default =interleave =local =preferred =preferred-many =weighted-interleave
    37 =all =exec =main =none
    38 =continue =kill =stop
    39 boolean =disconnected
    40 boolean =identity =self
    41 boolean =identity =self =full
    42 boolean =identity =self =full =managed
    43 =all =pid
    44 boolean =private =strict
    45 boolean =read-only =tmpfs
    46 empty boolean =private
    47 =default =invisible =noaccess =ptraceable
    48 boolean =full =strict
    49 empty boolean =credentials =extensions
    50 =always =no =on-abnormal =on-abort =on-failure =on-success =on-watchdog
    51 =direct =normal
    52 =debug =direct =normal
    53 empty boolean =cgroup =ipc =mnt =net =pid =user =uts
    54 empty boolean =cgroup =ipc =mnt =net =pid =user =uts =time
    55 empty =TCP =UDP =any =ipv4 =ipv6 =tcp =udp
    56 =append =file =inherit =journal =journal+console =kmsg =kmsg+console =null =socket =syslog =tty
    57 =append =file =inherit =journal =journal+console =kmsg =kmsg+console =null =socket =syslog =tty
      =truncate
    58 =data =file =null =socket =tty =tty-fail =tty-force
    59 =auth =authpriv =cron =daemon =ftp =kern =local0 =local1 =local2 =local3 =local4 =local5 =local6
      =local7 =lpr =mail =news =syslog =user =uucp
    60 =abort =kill =terminate
    61 =dbus =exec =forking =idle =notify =oneshot =simple
    62 =dbus =exec =forking =idle =notify =oneshot =simple =notify-reload
    63 =init =login =user
    64 boolean =both =default =ipv6-only
    65 boolean =patient
    66 empty =low-cost =low-delay =reliability =throughput
    67 =SCTP =sctp =udplite
    68 =SCTP =sctp =udplite =MPTCP =mptcp
    69 boolean =ns =nsec =us =usec
    70 =inactive =inactive-or-failed
    71 =fail =flush =ignore-dependencies =ignore-requirements =isolate =replace =replace-irreversibly
      =triggering
    72 =fail =flush =ignore-dependencies =ignore-requirements =isolate =replace =replace-irreversibly
      =restart-dependencies =triggering
    73 =fail =flush =ignore-dependencies =ignore-requirements =isolate =replace =replace-irreversibly
      =restart-dependencies =triggering =lenient
    """
}
