// Written by scripts/generate-network-keys. Do not edit: change the script and run it.

/// What systemd 247, 252, 254, 257, 262 take. An indented line continues a row.
enum NetworkTable {
  /// A format, a section and its keys. `3,254:7,257:-` is grammar 3 in the oldest version, grammar 7 since
  /// 254, and unknown since 257.
  static let keys = """
    link EnergyEfficientEthernet Enable=258:0 LinkMode=258:1 TxLowPowerIdle=258:0 TxLowPowerIdleSec=258:2
    link Link Advertise=1 Alias=3 AlternativeName=4 AlternativeNamesPolicy=5 AutoNegotiation=0
      AutoNegotiationFlowControl=0 BitsPerSecond=6 CoalescePacketRateHigh=250:7 CoalescePacketRateLow=250:7
      CoalescePacketRateSampleIntervalSec=250:8 CombinedChannels=9,248:10 Description=3 Duplex=11
      GenericReceiveOffload=0 GenericReceiveOffloadHardware=250:0 GenericReceiveOffloadList=260:0
      GenericReceiveOffloadUDPForwarding=260:0 GenericSegmentOffloadMaxBytes=248:6
      GenericSegmentOffloadMaxSegments=248:7 GenericSegmentationOffload=0 IRQAffinity=260:12
      IRQAffinityNUMA=260:13 IRQAffinityPolicy=260:14 ImportProperty=256:15 LargeReceiveOffload=0
      MACAddress=16,248:17 MACAddressPolicy=18 MDI=251:19 MTUBytes=20,248:21 NTupleFilter=250:0 Name=22
      NamePolicy=23 OtherChannels=9,248:10 PartialGenericSegmentationOffload=258:0 Port=24 Property=256:25
      ReceiveAll=258:0 ReceiveChecksumOffload=0 ReceiveFCS=258:0 ReceivePacketSteeringCPUMask=256:26,258:27
      ReceiveQueues=248:28,258:29 ReceiveVLANCTAGFilter=250:0 ReceiveVLANCTAGHardwareAcceleration=250:0
      RxBufferSize=9,248:10 RxChannels=9,248:10 RxCoalesceHighSec=250:30 RxCoalesceIrqSec=250:30
      RxCoalesceLowSec=250:30 RxCoalesceSec=250:30 RxFlowControl=0 RxJumboBufferSize=9,248:10
      RxMaxCoalescedFrames=250:7 RxMaxCoalescedHighFrames=250:7 RxMaxCoalescedIrqFrames=250:7
      RxMaxCoalescedLowFrames=250:7 RxMiniBufferSize=9,248:10 ScatterGather=260:0
      ScatterGatherFragmentList=260:0 StatisticsBlockCoalesceSec=250:8 TCP6SegmentationOffload=0
      TCPECNSegmentationOffload=260:0 TCPMangleIdSegmentationOffload=260:0 TCPSegmentationOffload=0
      TransmitChecksumOffload=0 TransmitQueueLength=248:31 TransmitQueues=248:28,258:29
      TransmitVLANCTAGHardwareAcceleration=250:0 TransmitVLANSTAGHardwareAcceleration=250:0
      TxBufferSize=9,248:10 TxChannels=9,248:10 TxCoalesceHighSec=250:30 TxCoalesceIrqSec=250:30
      TxCoalesceLowSec=250:30 TxCoalesceSec=250:30 TxFlowControl=0 TxMaxCoalescedFrames=250:7
      TxMaxCoalescedHighFrames=250:7 TxMaxCoalescedIrqFrames=250:7 TxMaxCoalescedLowFrames=250:7
      UDPSegmentationOffload=3 UnsetProperty=256:15 UseAdaptiveRxCoalesce=250:0 UseAdaptiveTxCoalesce=250:0
      WakeOnLan=32,248:33 WakeOnLanPassword=250:16
    link Match Architecture=3 Credential=252:3 Driver=3 Firmware=249:3 Host=3 KernelCommandLine=3
      KernelVersion=3 Kind=251:3 MACAddress=34,248:35 MachineTag=262:3 OriginalName=36 Path=3
      PermanentMACAddress=34,248:35 Property=25 Type=3 Version=258:3 Virtualization=3
    link SR-IOV LinkState=251:37 MACAddress=251:16 MACSpoofCheck=251:0 QualityOfService=251:7
      QueryReceiveSideScaling=251:0 Trust=251:0 VLANId=251:38 VLANProtocol=251:39 VirtualFunction=251:40
    netdev BareUDP DestinationPort=41 EtherType=42 MinSourcePort=257:41
    netdev BatmanAdvanced Aggregation=248:0 BridgeLoopAvoidance=248:0 DistributedArpTable=248:0
      Fragmentation=248:0 GatewayBandwidthDown=248:6 GatewayBandwidthUp=248:6 GatewayBandwithDown=248:6
      GatewayBandwithUp=248:6 GatewayMode=248:43 HopPenalty=248:44 OriginatorIntervalSec=248:2
      RoutingAlgorithm=248:45
    netdev Bond ARPAllTargets=46 ARPIPTargets=47 ARPIntervalSec=2 ARPMissedMax=256:44 ARPValidate=48
      AdActorSystem=49 AdActorSystemPriority=41 AdSelect=50 AdUserPortKey=51 AllSlavesActive=0
      DownDelaySec=2 DynamicTransmitLoadBalancing=0 FailOverMACPolicy=52 GratuitousARP=7 LACPTransmitRate=53
      LearnPacketIntervalSec=2 MIIMonitorSec=2 MinLinks=7 Mode=54 PacketsPerSlave=7 PeerNotifyDelaySec=256:2
      PrimaryReselectPolicy=55 ResendIGMP=7 TransmitHashPolicy=56 UpDelaySec=2
    netdev Bridge AgeingTimeSec=2 DefaultPVID=57 FDBMaxLearned=257:7 ForwardDelaySec=2 GroupForwardMask=58
      HelloTimeSec=2 LinkLocalLearning=258:0 MaxAgeSec=2 MulticastIGMPVersion=44,258:59 MulticastQuerier=0
      MulticastSnooping=0 Priority=58 STP=0 VLANFiltering=0 VLANProtocol=60
    netdev FooOverUDP Encapsulation=61 Local=62 Peer=62 PeerPort=41 Port=41 Protocol=63,255:64
    netdev GENEVE DestinationPort=41 FlowLabel=65 IPDoNotFragment=66 Id=67 InheritInnerProtocol=254:0
      Remote=62 TOS=44 TTL=68 UDP6ZeroCheckSumRx=0 UDP6ZeroCheckSumTx=0 UDP6ZeroChecksumRx=0
      UDP6ZeroChecksumTx=0 UDPChecksum=0
    netdev HSR Ports=258:4 Protocol=258:69 Supervision=258:44
    netdev IPVLAN Flags=70 Mode=71
    netdev IPVTAP Flags=70 Mode=71
    netdev IPoIB IgnoreUserspaceMulticastGroups=250:0 Mode=250:72 PartitionKey=250:41
    netdev L2TP EncapsulationType=73 Local=74 PeerTunnelId=9 Remote=62 TunnelId=9 UDP6CheckSumRx=0
      UDP6CheckSumTx=0 UDP6ChecksumRx=258:0 UDP6ChecksumTx=258:0 UDPCheckSum=0 UDPChecksum=258:0
      UDPDestinationPort=41 UDPSourcePort=41
    netdev L2TPSession Layer2SpecificHeader=75 Name=22 PeerSessionId=9 SessionId=9
    netdev MACVLAN BroadcastMulticastQueueLength=248:31 BroadcastQueueThreshold=256:76 Mode=77
      SourceMACAddress=34
    netdev MACVTAP Mode=77 SourceMACAddress=34
    netdev MACsec Encrypt=0 Port=41
    netdev MACsecReceiveAssociation Activate=0 Key=78 KeyFile=25 KeyId=79 MACAddress=16 PacketNumber=7
      Port=41
    netdev MACsecReceiveChannel MACAddress=16 Port=41
    netdev MACsecTransmitAssociation Activate=0 Key=78 KeyFile=25 KeyId=79 PacketNumber=9 UseForEncoding=0
    netdev Match Architecture=3 Credential=252:3 Firmware=249:3 Host=3 KernelCommandLine=3 KernelVersion=3
      MachineTag=262:3 Version=258:3 Virtualization=3
    netdev NetDev Description=3 Kind=80,248:81,258:82 MACAddress=16,248:83 MTUBytes=20,248:21 Name=22
    netdev Peer MACAddress=16,248:83 Name=22
    netdev Tap Group=3 KeepCarrier=248:0 MultiQueue=0 OneQueue=3 PacketInfo=0 User=3 VNetHeader=0
    netdev Tun Group=3 KeepCarrier=252:0 MultiQueue=0 OneQueue=3 PacketInfo=0 User=3 VNetHeader=0
    netdev Tunnel AllowLocalRemote=0 AssignToLoopback=0 CopyDSCP=0 DiscoverPathMTU=0 ERSPANDirection=252:84
      ERSPANHardwareId=252:85 ERSPANIndex=7,248:65 ERSPANVersion=252:86 Encapsulation=61
      EncapsulationLimit=87 External=251:0 FOUDestinationPort=41 FOUSourcePort=41 FooOverUDP=0
      IPv6FlowLabel=88,255:89 IPv6RapidDeploymentPrefix=90 ISATAP=0 IgnoreDontFragment=254:0 Independent=0
      InputKey=91 Key=91 Local=92,248:93 Mode=94,258:95 OutputKey=91 Remote=92 SerializeTunneledPackets=0
      TOS=7 TTL=7
    netdev VLAN EgressQOSMaps=248:96 GVRP=0 Id=97 IngressQOSMaps=248:96 LooseBinding=0 MVRP=0
      Protocol=248:98 ReorderHeader=0
    netdev VRF Table=63,258:99 TableId=7
    netdev VXCAN Peer=22
    netdev VXLAN ARPProxy=0 DestinationPort=41 External=258:0 FDBAgeingSec=2 FlowLabel=65
      GenericProtocolExtension=0 Group=100 GroupPolicyExtension=0 IPDoNotFragment=66 Id=7 Independent=0
      L2MissNotification=0 L3MissNotification=0 Local=62,248:101,258:102 MacLearning=0 MaximumFDBEntries=7
      PortRange=41 ReduceARPProxy=0 Remote=62 RemoteChecksumRx=0 RemoteChecksumTx=0 RouteShortCircuit=0
      TOS=7 TTL=68 UDP6ZeroCheckSumRx=0 UDP6ZeroCheckSumTx=0 UDP6ZeroChecksumRx=0 UDP6ZeroChecksumTx=0
      UDPCheckSum=0 UDPChecksum=0 VNI=7 VNIFilter=258:0
    netdev WLAN PhysicalDevice=251:3 Type=251:103,258:104 WDS=251:0
    netdev WireGuard FirewallMark=7 FwMark=7 ListenPort=105 PrivateKey=25 PrivateKeyFile=25
      RouteMetric=250:7 RouteTable=250:106
    netdev WireGuardPeer AllowedIPs=107 Endpoint=108,248:109 PersistentKeepalive=110 PresharedKey=25
      PresharedKeyFile=25 PublicKey=25 PublicKeyFile=257:25 RouteMetric=250:7 RouteTable=250:106
    netdev Xfrm Independent=0 InterfaceId=7
    network Address AddPrefixRoute=0 Address=111 AutoJoin=0 Broadcast=112,248:113
      DuplicateAddressDetection=114 HomeAddress=0 Label=115 ManageTemporaryAddress=0 NFTSet=255:25
      NetLabel=252:3 Peer=111 PreferredLifetime=116 PrefixRoute=0 RouteMetric=248:7 Scope=117,248:118
    network BFIFO Handle=119 LimitBytes=21 Parent=120
    network BandMultiQueueing Handle=255:119 Parent=255:120
    network Bridge AllowPortToBeRoot=0 Cost=7 FastLeave=0 HairPin=0 Isolated=251:0 Learning=0 Locked=258:0
      MACAuthenticationBypass=258:0 MulticastFlood=0 MulticastRouter=121 MulticastToUnicast=0
      NeighborSuppression=0 Priority=85 ProxyARP=0 ProxyARPWiFi=0 UnicastFlood=0 UseBPDU=0 VLANTunnel=258:0
    network BridgeFDB AssociatedWith=122 Destination=62 MACAddress=16 OutgoingInterface=249:123 VLANId=97
      VNI=67
    network BridgeMDB MulticastGroupAddress=62,255:17 VLANId=97
    network BridgeVLAN EgressUntagged=97 PVID=97,255:124 VLAN=97
    network CAKE AckFilter=253:125 AutoRateIngress=250:0 Bandwidth=6 CompensationMode=250:126
      FirewallMark=250:9 FlowIsolationMode=250:127 Handle=119 MPUBytes=250:128 NAT=250:0 OverheadBytes=129
      Parent=120 PriorityQueueingPreset=250:130 RTTSec=253:8 SplitGSO=250:0 UseRawPacketSize=250:0
      Wash=250:0
    network CAN BitRate=131 BusErrorReporting=248:0 ClassicDataLengthCode=250:0 DataBitRate=131
      DataPhaseBufferSegment1=250:7 DataPhaseBufferSegment2=250:7 DataPropagationSegment=250:7
      DataSamplePoint=78 DataSyncJumpWidth=250:7 DataTimeQuantaNSec=250:132 FDMode=0 FDNonISO=0 ListenOnly=0
      Loopback=250:0 OneShot=250:0 PhaseBufferSegment1=250:7 PhaseBufferSegment2=250:7 PresumeACK=250:0
      PropagationSegment=250:7 RestartSec=2,248:133 SamplePoint=78 SyncJumpWidth=250:7 Termination=0,248:134
      TimeQuantaNSec=250:132 TripleSampling=0
    network ClassfulMultiQueueing Handle=255:119 Parent=255:120
    network ControlledDelay CEThresholdSec=2 ECN=0 Handle=119 IntervalSec=2 PacketLimit=7 Parent=120
      TargetSec=2
    network DHCP Anonymize=0 ClientIdentifier=135,255:136 CriticalConnection=0 DUIDRawData=137
      DUIDType=138,255:139 ForceDHCPv6PDOtherInformation=0,248:3 Hostname=140 IAID=7 ListenPort=58
      RapidCommit=0 RequestBroadcast=0 RouteMetric=7 RouteTable=63,248:99 SendHostname=0 UseDNS=0
      UseDomainName=141 UseDomains=141 UseHostname=0 UseMTU=0 UseNTP=0 UseRoutes=0 UseTimezone=0 UserClass=3
      VendorClassIdentifier=3
    network DHCPPrefixDelegation Announce=248:0 Assign=248:0 ManageTemporaryAddress=248:0 NFTSet=255:25
      NetLabel=252:3 RouteMetric=249:7 SubnetId=248:142 Token=248:143 UplinkInterface=250:123
    network DHCPRelay AgentAddress=261:112 CircuitId=261:25 ExtraOption=261:25 GatewayAddress=261:112
      InterfacePriority=261:144 VirtualSubnetSelection=261:25
    network DHCPServer BindToInterface=249:0,258:3 BootFilename=251:3 BootServerAddress=251:112
      BootServerName=251:3 DNS=47 DefaultLeaseTimeSec=2 Domain=259:3 EmitDNS=0 EmitDomain=259:0 EmitLPR=0
      EmitNTP=0 EmitPOP3=0 EmitRouter=0 EmitSIP=0 EmitSMTP=0 EmitTimezone=0 IPv6OnlyPreferredSec=255:145
      LPR=47 LocalLeaseDomain=259:3 MaxLeaseTimeSec=2 NTP=47 POP3=47 PersistLeases=256:0,258:146
      PoolOffset=7 PoolSize=7 RapidCommit=255:0 RelayAgentCircuitId=249:25 RelayAgentRemoteId=249:25
      RelayTarget=249:112 Router=248:112 SIP=47 SMTP=47 SendOption=25 SendVendorOption=25
      ServerAddress=249:147 Timezone=69 UplinkInterface=249:123
    network DHCPServerStaticLease Address=249:112 Hostname=259:140 MACAddress=249:49
    network DHCPv4 AllowList=47,248:148,255:149 Anonymize=0 BOOTP=258:0 BlackList=47,248:148,255:149
      ClientIdentifier=135,255:136 CriticalConnection=0 DUIDRawData=137 DUIDType=138,255:139
      DenyList=47,248:148,255:149 FallbackLeaseLifetimeSec=150 Hostname=140 IAID=7 IPServiceType=151,248:152
      IPv6OnlyMode=255:0 InitialAdvertisedReceiveWindow=255:153 InitialCongestionWindow=255:153
      Label=250:115 ListenPort=58 MUDURL=25 MaxAttempts=154 NFTSet=255:25 NetLabel=252:3 QuickAck=253:0
      RapidCommit=255:0 RequestAddress=255:112 RequestBroadcast=0 RequestOptions=155 RouteMTUBytes=20
      RouteMetric=7 RouteTable=63,248:99 RoutesToDNS=0 RoutesToNTP=249:0 SendDecline=0 SendHostname=0
      SendOption=25 SendRelease=0 SendVendorOption=25 ServerPort=256:58 SocketPriority=253:144,258:156
      UnassignedSubnetPolicy=257:157 Use6RD=250:0 UseCaptivePortal=254:0 UseDNR=257:0 UseDNS=0
      UseDomainName=141 UseDomains=141 UseGateway=0 UseHostname=0 UseMTU=0 UseNTP=0 UseRoutes=0 UseSIP=0
      UseTimezone=0 UserClass=3 VendorClassIdentifier=3
    network DHCPv6 DUIDRawData=248:137 DUIDType=248:138,255:139 ForceDHCPv6PDOtherInformation=0,248:3
      Hostname=255:140 IAID=248:7 MUDURL=25 NFTSet=255:25 NetLabel=248:3 PrefixDelegationHint=90
      RapidCommit=0 RequestOptions=155 RouteMetric=7 RouteTable=261:99 SendHostname=255:0 SendOption=25
      SendRelease=253:0 SendVendorOption=25 UnassignedSubnetPolicy=257:157 UseAddress=248:0
      UseCaptivePortal=254:0 UseDNR=255:0 UseDNS=0 UseDelegatedPrefix=250:0 UseDomains=248:141
      UseHostname=248:0 UseNTP=0 UseSIP=258:0 UserClass=3 VendorClass=3 WithoutRA=158
    network DHCPv6PrefixDelegation Announce=0 Assign=0 ManageTemporaryAddress=248:0 RouteMetric=248:7
      SubnetId=142 Token=159,248:143
    network DeficitRoundRobinScheduler Handle=119 Parent=120
    network DeficitRoundRobinSchedulerClass ClassId=25 Parent=160 QuantumBytes=21
    network EnhancedTransmissionSelection Bands=161 Handle=119 Parent=120 PriorityMap=162 QuantumBytes=163
      StrictBands=161
    network FairQueueing Buckets=7 CEThresholdSec=30 FlowLimit=7 Handle=119 InitialQuantum=21
      InitialQuantumBytes=21 MaximumRate=164 OrphanMask=7 Pacing=0 PacketLimit=7 Parent=120 Quantum=21
      QuantumBytes=21
    network FairQueueingControlledDelay CEThresholdSec=2 ECN=0 Flows=7 Handle=119 IntervalSec=2
      MemoryLimit=165 MemoryLimitBytes=165 PacketLimit=7 Parent=120 Quantum=165 QuantumBytes=165 TargetSec=2
    network FlowQueuePIE Handle=119 PacketLimit=9 Parent=120
    network GenericRandomEarlyDetection DefaultVirtualQueue=161 GenericRIO=0 Handle=119 Parent=120
      VirtualQueues=161
    network HeavyHitterFilter Handle=119 PacketLimit=7 Parent=120
    network HierarchyTokenBucket DefaultClass=40 Handle=119 Parent=120 RateToQuantum=7
    network HierarchyTokenBucketClass BufferBytes=21 CeilBufferBytes=21 CeilRate=6 ClassId=25 MTUBytes=21
      OverheadBytes=166 Parent=160 Priority=7 QuantumBytes=21 Rate=6
    network IPv6AcceptRA BlackList=167,248:168,255:169 DHCPv6Client=170 DenyList=167,248:168,255:169
      NFTSet=255:25 NetLabel=252:3 PrefixAllowList=248:168,255:169 PrefixDenyList=248:168,255:169
      QuickAck=253:0 RouteAllowList=248:168,255:169 RouteDenyList=248:168,255:169 RouteMetric=249:7
      RouteTable=63,248:99 RouterAllowList=248:168,255:169 RouterDenyList=248:168,255:169 Token=250:143
      UseAutonomousPrefix=0 UseCaptivePortal=254:0 UseDNR=257:0 UseDNS=0 UseDomains=141 UseGateway=250:0
      UseHopLimit=255:0 UseICMP6RateLimit=255:3 UseMTU=250:0 UseOnLinkPrefix=0 UsePREF64=255:0
      UseReachableTime=256:0 UseRedirect=256:0 UseRetransmissionTime=256:0 UseRoutePrefix=250:0
    network IPv6AddressLabel Label=31 Prefix=90
    network IPv6PREF64Prefix LifetimeSec=255:171 Prefix=255:172
    network IPv6Prefix AddressAutoconfiguration=0 Assign=0 OnLink=0 PreferredLifetimeSec=2,248:173 Prefix=90
      RouteMetric=249:7 Token=250:143 ValidLifetimeSec=2,248:173
    network IPv6PrefixDelegation DNS=167 DNSLifetimeSec=2 Domains=174 EmitDNS=0 EmitDomains=0 Managed=0
      OtherInformation=0 RouterLifetimeSec=2 RouterPreference=175
    network IPv6RoutePrefix LifetimeSec=2,248:173 Preference=258:175 Route=90
    network IPv6SendRA DNS=167 DNSLifetimeSec=2 Domains=174 EmitDNS=0 EmitDomains=0 HomeAgent=255:0
      HomeAgentLifetimeSec=255:176 HomeAgentPreference=255:58 HopLimit=255:44 Managed=0 OtherInformation=0
      ReachableTimeSec=256:133 RetransmitSec=255:133 RouterLifetimeSec=2,248:171 RouterPreference=175
      UplinkInterface=250:123
    network LLDP MUDURL=78,248:25
    network Link ARP=0 ActivationPolicy=248:177 AllMulticast=0 Group=63,248:178 MACAddress=16,248:17
      MTUBytes=20,248:21 Multicast=0 Promiscuous=248:0 RequiredFamilyForOnline=249:179 RequiredForOnline=180
      Unmanaged=0
    network Match Architecture=3 BSSID=34 Credential=252:3 Driver=3 Firmware=249:3 Host=3
      KernelCommandLine=3 KernelVersion=3 Kind=251:3 MACAddress=34,248:35 MachineTag=262:3 Name=4 Path=3
      PermanentMACAddress=34,248:35 Property=25 SSID=3 Type=3 Version=258:3 Virtualization=3
      WLANInterfaceType=3
    network MobileNetwork APN=260:3 AllowRoaming=260:0 AllowedAuthenticationMechanisms=260:181
      IPFamily=260:179 OperatorId=260:3 PIN=260:3 Password=260:3 RouteMetric=260:7 UseGateway=260:0
      User=260:3
    network Neighbor Address=62 LinkLayerAddress=17 MACAddress=16,248:17
    network Network ActiveSlave=0 Address=111 BatmanAdvanced=248:22 BindCarrier=3 Bond=22 Bridge=22
      ConfigureWithoutCarrier=0 DHCP=182,255:183 DHCPPrefixDelegation=250:0 DHCPRelay=261:184 DHCPServer=0
      DHCPv6PrefixDelegation=0 DNS=185 DNSDefaultRoute=0 DNSOverTLS=186 DNSSEC=187
      DNSSECNegativeTrustAnchors=3 DefaultRouteOnDevice=0 Description=3 Domains=3 EmitLLDP=188 Gateway=62
      IPForward=189,255:3 IPMasquerade=0,248:190 IPVLAN=22,258:36 IPVTAP=22,258:36 IPoIB=248:22,258:36
      IPv4AcceptLocal=0 IPv4DuplicateAddressDetectionTimeoutSec=258:2 IPv4Forwarding=256:0 IPv4LL=3
      IPv4LLRoute=0 IPv4LLStartAddress=252:112 IPv4ProxyARP=0 IPv4ProxyARPPrivateVLAN=256:0
      IPv4ReversePathFilter=255:191 IPv4RouteLocalnet=248:0 IPv4SrcValidMark=261:0 IPv6AcceptRA=0
      IPv6AcceptRouterAdvertisements=0 IPv6DuplicateAddressDetection=144 IPv6Forwarding=256:0
      IPv6HopLimit=144,255:44 IPv6LinkLocalAddressGenerationMode=192 IPv6MTUBytes=193
      IPv6PrefixDelegation=194 IPv6PrivacyExtensions=195 IPv6ProxyNDP=0 IPv6ProxyNDPAddress=159,258:62
      IPv6RetransmissionTimeSec=256:2 IPv6SendRA=0 IPv6StableSecretAddress=249:159 IPv6Token=196,248:143
      IgnoreCarrierLoss=0,248:197 KeepConfiguration=198,255:199 KeepMaster=250:0 L2TP=22,248:3 LLDP=200
      LLMNR=201 LinkLocalAddressing=202,248:203,255:204 MACVLAN=22,258:36 MACVTAP=22,258:36 MACsec=22,258:36
      MPLSRouting=258:0 MulticastDNS=201 MulticastIGMPVersion=257:205 NTP=3 PrimarySlave=0 ProxyARP=0
      ProxyNeighbor=262:62 Tunnel=22,258:36 UseDomains=256:141 VLAN=22,258:36 VRF=22 VXLAN=22,258:36
      Xfrm=22,258:36
    network NetworkEmulator DelayJitterSec=2 DelaySec=2 DuplicateRate=25 Handle=119 LossRate=25
      PacketLimit=7 Parent=120
    network NextHop Blackhole=248:0 Family=248:206 Gateway=62 Group=249:99 Id=7,248:9,255:7 OnLink=248:0
    network PFIFO Handle=119 PacketLimit=7 Parent=120
    network PFIFOFast Handle=119 Parent=120
    network PFIFOHeadDrop Handle=119 PacketLimit=7 Parent=120
    network PIE Handle=119 PacketLimit=7 Parent=120
    network QDisc Handle=119 Parent=120
    network QuickFairQueueing Handle=119 Parent=120
    network QuickFairQueueingClass ClassId=25 MaxPacketBytes=207 Parent=160 Weight=153
    network Route Destination=111 FastOpenNoCookie=0 Gateway=62 GatewayOnLink=0 GatewayOnlink=0
      HopLimit=255:208 IPv6Preference=209 InitialAdvertisedReceiveWindow=51,248:153
      InitialCongestionWindow=51,248:153 MTUBytes=20,248:21 Metric=7 MultiPathRoute=210 NextHop=248:9
      PreferredSource=62,258:211 Protocol=64 QuickAck=0 Scope=212,248:118 Source=111
      TCPAdvertisedMaximumSegmentSize=248:131 TCPCongestionControlAlgorithm=252:3
      TCPRetransmissionTimeoutSec=255:213 TTLPropagate=0,255:3 Table=63,248:99 Type=214
    network RoutingPolicyRule DestinationPort=41 Family=215 FirewallMark=7 From=111 GoTo=257:9 IPProtocol=64
      IncomingInterface=22 InvertRule=0 L3MasterDevice=256:0 OutgoingInterface=22 Priority=7 SourcePort=41
      SuppressInterfaceGroup=250:216 SuppressPrefixLength=217 Table=63,248:99 To=111 Type=248:218,255:219
      TypeOfService=44 User=220
    network SR-IOV LinkState=37 MACAddress=16 MACSpoofCheck=0 QualityOfService=7 QueryReceiveSideScaling=0
      Trust=0 VLANId=38 VLANProtocol=39 VirtualFunction=40
    network StochasticFairBlue Handle=119 PacketLimit=7 Parent=120
    network StochasticFairnessQueueing Handle=119 Parent=120 PerturbPeriodSec=2
    network TokenBucketFilter Burst=6 BurstBytes=6 Handle=119 LatencySec=2 LimitBytes=6 LimitSize=6
      MPUBytes=6 MTUBytes=6 Parent=120 PeakRate=6 Rate=6
    network TrafficControlQueueingDiscipline NetworkEmulatorDelayJitterSec=2 NetworkEmulatorDelaySec=2
      NetworkEmulatorDuplicateRate=25 NetworkEmulatorLossRate=25 NetworkEmulatorPacketLimit=7 Parent=120
    network TrivialLinkEqualizer Handle=119 Id=216 Parent=120
    """

  /// A number, then the shapes, `LOWEST..HIGHEST` and each `=WORD` that a value may be.
  static let grammars = """
    0 boolean 0..1
    1 spaces =asym-pause =aui =autonegotiation =backplane =bnc =fec-baser =fec-llrs =fec-none =fec-rs =fibre
      =mii =pause =tp
    2 time size phrase 0.. =infinity
    3 word boolean negative ipv4 ipv6 ipv4Prefix ipv6Prefix brokenAddress brokenPrefix mac brokenMAC time
      size quantity spaces commas comment 0..
    4 word boolean negative ipv4 brokenAddress time size quantity spaces commas comment
    5 spaces =database =mac =onboard =path =slot
    6 size phrase 0..
    7 0..4294967295
    8 time spaces 1..8999
    9 1..4294967295
    10 1..4294967295 =max
    11 =full =half
    12 spaces commas 0..8999
    13 0..4294967294 =local
    14 =single =spread
    15 word boolean spaces
    16 brokenAddress mac
    17 ipv4 ipv6 brokenAddress mac
    18 =none =persistent =random
    19 =auto =crossover =mdi =mdi-x =mdix =straight
    20 size phrase 68..4294967295
    21 size phrase 0..4294967295
    22 word boolean negative ipv4 brokenAddress time size quantity
    23 spaces =database =keep =kernel =mac =onboard =path =slot
    24 =aui =bnc =fibre =mii =tp
    25 spaces
    26 0..4294967295 =all =disable
    27 0..8999 =all =disable
    28 1..8999
    29 1..65534
    30 time spaces 0..8999
    31 0..4294967294
    32 =arp =broadcast =magic =multicast =off =phy =secureon =unicast
    33 spaces =arp =broadcast =magic =multicast =off =phy =secureon =unicast
    34 brokenAddress mac spaces
    35 ipv4 ipv6 brokenAddress mac spaces
    36 word boolean negative ipv4 brokenAddress time size quantity spaces comment
    37 boolean 0..1 =auto
    38 1..4095
    39 =802.1Q =802.1ad
    40 0..2147483646
    41 1..65535
    42 =ipv4 =ipv6 =mpls-mc =mpls-uc
    43 =client =off =server
    44 0..255
    45 =batman-iv =batman-v
    46 =all =any
    47 ipv4 spaces
    48 =active =all =backup =none
    49 mac
    50 =bandwidth =count =stable
    51 0..1278
    52 =active =follow =none
    53 =fast =slow
    54 =802.3ad =active-backup =balance-alb =balance-rr =balance-tlb =balance-xor =broadcast
    55 =always =better =failure
    56 =encap2+3 =encap3+4 =layer2 =layer2+3 =layer3+4
    57 0..4094 =none
    58 0..65535
    59 2..3
    60 =802.1Q =802.1ad =802.1q
    61 =FooOverUDP =GenericUDPEncapsulation
    62 ipv4 ipv6
    63 word 0..4294967295
    64 word 0..255
    65 0..16777214
    66 boolean 0..1 =inherit
    67 0..16777215
    68 0..255 =inherit
    69 word
    70 =bridge =private =vepa
    71 =L2 =L3 =L3S
    72 =connected =datagram
    73 =ip =udp
    74 ipv4 ipv6 =auto =dynamic =static
    75 =default =none
    76 boolean 0..2147483647
    77 =bridge =passthru =private =source =vepa
    78 -
    79 spaces 10..
    80 =bareudp =bond =bridge =dummy =erspan =fou =geneve =gre =gretap =ifb =ip6gre =ip6gretap =ip6tnl =ipip
      =ipvlan =ipvtap =l2tp =macsec =macvlan =macvtap =nlmon =sit =tap =tun =vcan =veth =vlan =vrf =vti
      =vti6 =vxcan =vxlan =wireguard =xfrm
    81 =bareudp =batadv =bond =bridge =dummy =erspan =fou =geneve =gre =gretap =ifb =ip6gre =ip6gretap
      =ip6tnl =ipip =ipoib =ipvlan =ipvtap =l2tp =macsec =macvlan =macvtap =nlmon =sit =tap =tun =vcan =veth
      =vlan =vrf =vti =vti6 =vxcan =vxlan =wireguard =wlan =xfrm
    82 =bareudp =batadv =bond =bridge =dummy =erspan =fou =geneve =gre =gretap =hsr =ifb =ip6gre =ip6gretap
      =ip6tnl =ipip =ipoib =ipvlan =ipvtap =l2tp =macsec =macvlan =macvtap =nlmon =sit =tap =tun =vcan =veth
      =vlan =vrf =vti =vti6 =vxcan =vxlan =wireguard =wlan =xfrm
    83 brokenAddress mac =none
    84 =egress =ingress
    85 0..63
    86 0..2
    87 0..255 =none
    88 negative 0..16777214 =inherit
    89 0..16777214 =inherit
    90 ipv6 ipv6Prefix
    91 ipv4 0..4294967295
    92 ipv4 ipv6 =any
    93 ipv4 ipv6 =any =dhcp4 =ipv4_link_local
    94 =any =ip6ip6 =ipip6
    95 =any =ip6ip =ip6ip6 =ipip =ipip6
    96 spaces 0..4294967295
    97 0..4094
    98 word =802.1Q =802.1ad =802.1q
    99 word 1..4294967295
    100 word ipv4 ipv6
    101 ipv4 ipv6 =dhcp4 =dhcp6 =ipv4_link_local =ipv6_link_local =slaac
    102 ipv4 ipv6 =dhcp4 =dhcp6 =dhcp_pd =ipv4_link_local =ipv6_link_local =slaac
    103 =ad-hoc =ap =ap-vlan =mesh-point =monitor =nan =ocb =p2p-client =p2p-device =p2p-go =station =wds
    104 =ad-hoc =ap =ap-vlan =mesh-point =monitor =nan =nan-data =ocb =p2p-client =p2p-device =p2p-go =pd
      =station =wds
    105 1..65535 =auto
    106 word boolean 0..4294967295
    107 ipv4 ipv6 ipv4Prefix ipv6Prefix spaces commas
    108 ipv6 ipv6Prefix brokenAddress brokenPrefix mac brokenMAC spaces commas comment
    109 ipv4 ipv6 brokenAddress mac brokenMAC
    110 0..65535 =off
    111 ipv4 ipv6 ipv4Prefix ipv6Prefix
    112 ipv4
    113 boolean ipv4 0..1
    114 =both =ipv4 =ipv6 =none
    115 word boolean negative ipv4 ipv6 ipv4Prefix ipv6Prefix brokenAddress brokenPrefix brokenMAC time size
      quantity comment phrase 0..
    116 0..0 =forever =infinity
    117 0..255 =global =host =link
    118 0..255 =global =host =link =nowhere =site
    119 0..65534
    120 =clsact =ingress =root
    121 boolean 0..0 =permanent =query =temporary
    122 =master =router =self =use
    123 word boolean negative ipv4 brokenAddress time size quantity commas 1..2147483647
    124 boolean 0..4094
    125 boolean 0..1 =aggressive
    126 =atm =none =ptm
    127 =dst-host =dual-dst-host =dual-src-host =flows =hosts =none =src-host =triple
    128 1..999
    129 negative 0..999
    130 =besteffort =diffserv3 =diffserv4 =diffserv8 =precedence
    131 size phrase 1..4294967295
    132 time spaces 1..4294967295
    133 time phrase 0..16777214 =infinity
    134 boolean 0..65535
    135 =duid =duid-only =mac
    136 =duid =mac
    137 ipv6 mac brokenMAC 0..99
    138 =link-layer =link-layer-time =uuid =vendor
    139 ipv6 0..65535 =link-layer =link-layer-time =uuid =vendor
    140 word boolean ipv4 brokenAddress time size quantity 0..
    141 boolean 0..1 =route
    142 0.. =auto
    143 ipv6 =eui64 =prefixstable
    144 negative 0..2147483647
    145 time size 257.. =infinity
    146 boolean 0..1 =runtime
    147 ipv4 ipv4Prefix
    148 ipv4 ipv4Prefix spaces =any =multicast
    149 ipv4 ipv4Prefix spaces =any =link-local =multicast
    150 =forever =infinity
    151 =CS4 =CS6
    152 =CS4 =CS6 =none
    153 1..1278
    154 1.. =infinity
    155 spaces 1..254
    156 0..15
    157 =blackhole =none =prohibit =throw =unreachable
    158 boolean =information-request =solicit
    159 ipv6
    160 =root
    161 0..31
    162 spaces 0..255
    163 size spaces 1..4294967295
    164 size phrase 0..99999999999
    165 size phrase 0..4294967294
    166 size phrase 0..65535
    167 ipv6 spaces
    168 ipv6 ipv6Prefix spaces =any =multicast
    169 ipv6 ipv6Prefix spaces =any =link-local =multicast
    170 boolean 0..1 =always
    171 time spaces 0..65534
    172 ipv6Prefix
    173 time size phrase 0..4294967294 =infinity
    174 word boolean ipv4 ipv6 ipv4Prefix ipv6Prefix brokenAddress brokenPrefix mac brokenMAC time size
      quantity commas comment phrase 0..
    175 =default =high =low =medium =normal
    176 time spaces 1..65535
    177 =always-down =always-up =bound =down =manual =up
    178 word 0..2147483647
    179 =any =both =ipv4 =ipv6
    180 boolean 0..1 =carrier =degraded =degraded-carrier =dormant =enslaved =missing =no-carrier =routable
    181 spaces =chap =eap =mschap =mschapv2 =none =pap
    182 boolean 0..1 =both =ipv4 =ipv6 =none =v4
    183 boolean 0..1 =both =ipv4 =ipv6 =none =v4 =v6
    184 =downstream =upstream
    185 ipv4 ipv6 spaces
    186 boolean 0..1 =opportunistic
    187 boolean 0..1 =allow-downgrade
    188 boolean 0..1 =customer-bridge =nearest-bridge =non-tpmr-bridge
    189 boolean 0..1 =ipv4 =ipv6 =kernel
    190 boolean 0..1 =both =ipv4 =ipv6
    191 boolean =loose =strict
    192 =eui64 =none =random =stable-privacy
    193 size phrase 1280..4294967295
    194 boolean 0..1 =static
    195 boolean 0..1 =kernel =prefer-public
    196 ipv6 =prefixstable
    197 boolean time size phrase 0.. =infinity
    198 boolean 0..1 =dhcp =dhcp-on-stop =static
    199 boolean 0..1 =dhcp =dhcp-on-stop =dynamic =dynamic-on-stop =static
    200 boolean 0..1 =routers-only
    201 boolean 0..1 =resolve
    202 boolean 0..1 =fallback =ipv4 =ipv4-fallback =ipv6
    203 boolean 0..1 =fallback =ipv4 =ipv6
    204 boolean 0..1 =fallback =fallback-ipv4 =ipv4 =ipv6
    205 boolean =v1 =v2 =v3
    206 =ipv4 =ipv6
    207 size phrase 257..16777214
    208 1..255
    209 =high =low =medium
    210 ipv4 ipv6 phrase
    211 boolean ipv4 ipv6 0..0
    212 =global =host =link =nowhere =site
    213 time spaces 1..16777214
    214 =anycast =blackhole =broadcast =local =multicast =nat =prohibit =throw =unicast =unreachable
      =xresolve
    215 =both =ipv4 =ipv6
    216 0..2147483647
    217 0..128
    218 =blackhole =prohibit =unreachable
    219 =blackhole =goto =nop =prohibit =table =unreachable
    220 word 0..4294967294
    """

  /// A kind of netdev and its sections.
  static let kinds = """
    bareudp BareUDP Match NetDev
    batadv BatmanAdvanced Match NetDev
    bond Bond Match NetDev
    bridge Bridge Match NetDev
    dummy Match NetDev
    erspan Match NetDev Tunnel
    fou FooOverUDP Match NetDev
    geneve GENEVE Match NetDev
    gre Match NetDev Tunnel
    gretap Match NetDev Tunnel
    hsr HSR Match NetDev
    ifb Match NetDev
    ip6gre Match NetDev Tunnel
    ip6gretap Match NetDev Tunnel
    ip6tnl Match NetDev Tunnel
    ipip Match NetDev Tunnel
    ipoib IPoIB Match NetDev
    ipvlan IPVLAN Match NetDev
    ipvtap IPVTAP Match NetDev
    l2tp L2TP L2TPSession Match NetDev
    macsec MACsec MACsecReceiveAssociation MACsecReceiveChannel MACsecTransmitAssociation Match NetDev
    macvlan MACVLAN Match NetDev
    macvtap MACVTAP Match NetDev
    nlmon Match NetDev
    sit Match NetDev Tunnel
    tap Match NetDev Tap
    tun Match NetDev Tun
    vcan Match NetDev
    veth Match NetDev Peer
    vlan Match NetDev VLAN
    vrf Match NetDev VRF
    vti Match NetDev Tunnel
    vti6 Match NetDev Tunnel
    vxcan Match NetDev VXCAN
    vxlan Match NetDev VXLAN
    wireguard Match NetDev WireGuard WireGuardPeer
    wlan Match NetDev WLAN
    xfrm Match NetDev Xfrm
    """
}
