// Written by scripts/tables/generate-network-keys. Do not edit: change the script and run it.

/// What systemd 247, 252, 254, 257, 262 take. An indented line continues a row.
enum NetworkTable {
  /// A format, a section and its keys. `3,254:7,257:-` is grammar 3 in the oldest version, grammar 7 since
  /// 254, and unknown since 257.
  static let keys = """
    link EnergyEfficientEthernet Enable=258:0 LinkMode=258:1 TxLowPowerIdle=258:0 TxLowPowerIdleSec=258:2
    link Link Advertise=1 Alias=3 AlternativeName=4,248:5 AlternativeNamesPolicy=6 AutoNegotiation=7,248:0
      AutoNegotiationFlowControl=7,248:0 BitsPerSecond=8 CoalescePacketRateHigh=250:9
      CoalescePacketRateLow=250:9 CoalescePacketRateSampleIntervalSec=250:10 CombinedChannels=11,248:12
      Description=3 Duplex=13 GenericReceiveOffload=7,248:0 GenericReceiveOffloadHardware=250:0
      GenericReceiveOffloadList=260:0 GenericReceiveOffloadUDPForwarding=260:0
      GenericSegmentOffloadMaxBytes=248:8 GenericSegmentOffloadMaxSegments=248:14
      GenericSegmentationOffload=7,248:0 IRQAffinity=260:15 IRQAffinityNUMA=260:16 IRQAffinityPolicy=260:17
      ImportProperty=256:18 LargeReceiveOffload=7,248:0 MACAddress=19,248:20 MACAddressPolicy=21 MDI=251:22
      MTUBytes=23,248:24 NTupleFilter=250:0 Name=25,248:26 NamePolicy=27 OtherChannels=11,248:12
      PartialGenericSegmentationOffload=258:0 Port=28 Property=256:29 ReceiveAll=258:0
      ReceiveChecksumOffload=7,248:0 ReceiveFCS=258:0 ReceivePacketSteeringCPUMask=256:30,258:31
      ReceiveQueues=248:32,258:33 ReceiveVLANCTAGFilter=250:0 ReceiveVLANCTAGHardwareAcceleration=250:0
      RxBufferSize=11,248:12 RxChannels=11,248:12 RxCoalesceHighSec=250:34 RxCoalesceIrqSec=250:34
      RxCoalesceLowSec=250:34 RxCoalesceSec=250:34 RxFlowControl=7,248:0 RxJumboBufferSize=11,248:12
      RxMaxCoalescedFrames=250:9 RxMaxCoalescedHighFrames=250:9 RxMaxCoalescedIrqFrames=250:9
      RxMaxCoalescedLowFrames=250:9 RxMiniBufferSize=11,248:12 ScatterGather=260:0
      ScatterGatherFragmentList=260:0 StatisticsBlockCoalesceSec=250:10 TCP6SegmentationOffload=7,248:0
      TCPECNSegmentationOffload=260:0 TCPMangleIdSegmentationOffload=260:0 TCPSegmentationOffload=7,248:0
      TransmitChecksumOffload=7,248:0 TransmitQueueLength=248:35 TransmitQueues=248:32,258:33
      TransmitVLANCTAGHardwareAcceleration=250:0 TransmitVLANSTAGHardwareAcceleration=250:0
      TxBufferSize=11,248:12 TxChannels=11,248:12 TxCoalesceHighSec=250:34 TxCoalesceIrqSec=250:34
      TxCoalesceLowSec=250:34 TxCoalesceSec=250:34 TxFlowControl=7,248:0 TxMaxCoalescedFrames=250:9
      TxMaxCoalescedHighFrames=250:9 TxMaxCoalescedIrqFrames=250:9 TxMaxCoalescedLowFrames=250:9
      UDPSegmentationOffload=36 UnsetProperty=256:18 UseAdaptiveRxCoalesce=250:0 UseAdaptiveTxCoalesce=250:0
      WakeOnLan=37,248:38 WakeOnLanPassword=250:39
    link Match Architecture=3 Credential=252:3 Driver=40 Firmware=249:3 Host=3 KernelCommandLine=3
      KernelVersion=3 Kind=251:40 MACAddress=41,248:42 MachineTag=262:3 OriginalName=43,248:44 Path=40
      PermanentMACAddress=41,248:42 Property=29 Type=40 Version=258:3 Virtualization=3
    link SR-IOV LinkState=251:45 MACAddress=251:46 MACSpoofCheck=251:0 QualityOfService=251:9
      QueryReceiveSideScaling=251:0 Trust=251:0 VLANId=251:47 VLANProtocol=251:48 VirtualFunction=251:49
    netdev BareUDP DestinationPort=50 EtherType=51 MinSourcePort=257:50
    netdev BatmanAdvanced Aggregation=248:7 BridgeLoopAvoidance=248:7 DistributedArpTable=248:7
      Fragmentation=248:7 GatewayBandwidthDown=248:8 GatewayBandwidthUp=248:8 GatewayBandwithDown=248:8
      GatewayBandwithUp=248:8 GatewayMode=248:52 HopPenalty=248:53 OriginatorIntervalSec=248:2
      RoutingAlgorithm=248:54
    netdev Bond ARPAllTargets=55 ARPIPTargets=56 ARPIntervalSec=2 ARPMissedMax=256:53 ARPValidate=57
      AdActorSystem=58 AdActorSystemPriority=59 AdSelect=60 AdUserPortKey=61 AllSlavesActive=7
      DownDelaySec=2 DynamicTransmitLoadBalancing=7,248:0 FailOverMACPolicy=62 GratuitousARP=14
      LACPTransmitRate=63 LearnPacketIntervalSec=2 MIIMonitorSec=2 MinLinks=14 Mode=64 PacketsPerSlave=14
      PeerNotifyDelaySec=256:2 PrimaryReselectPolicy=65 ResendIGMP=14 TransmitHashPolicy=66 UpDelaySec=2
    netdev Bridge AgeingTimeSec=2 DefaultPVID=67 FDBMaxLearned=257:9 ForwardDelaySec=2 GroupForwardMask=68
      HelloTimeSec=2 LinkLocalLearning=258:0 MaxAgeSec=2 MulticastIGMPVersion=53,258:69
      MulticastQuerier=7,248:0 MulticastSnooping=7,248:0 Priority=68 STP=7,248:0 VLANFiltering=7,248:0
      VLANProtocol=70
    netdev FooOverUDP Encapsulation=71 Local=72 Peer=72 PeerPort=50 Port=50 Protocol=73,255:74
    netdev GENEVE DestinationPort=50 FlowLabel=75 IPDoNotFragment=76 Id=77 InheritInnerProtocol=254:7
      Remote=72 TOS=53 TTL=78 UDP6ZeroCheckSumRx=7 UDP6ZeroCheckSumTx=7 UDP6ZeroChecksumRx=7
      UDP6ZeroChecksumTx=7 UDPChecksum=7
    netdev HSR Ports=258:5 Protocol=258:79 Supervision=258:53
    netdev IPVLAN Flags=80 Mode=81
    netdev IPVTAP Flags=80 Mode=81
    netdev IPoIB IgnoreUserspaceMulticastGroups=250:0 Mode=250:82 PartitionKey=250:50
    netdev L2TP EncapsulationType=83 Local=84 PeerTunnelId=11 Remote=72,248:85 TunnelId=11 UDP6CheckSumRx=7
      UDP6CheckSumTx=7 UDP6ChecksumRx=258:7 UDP6ChecksumTx=258:7 UDPCheckSum=7 UDPChecksum=258:7
      UDPDestinationPort=50 UDPSourcePort=50
    netdev L2TPSession Layer2SpecificHeader=86 Name=87,248:88 PeerSessionId=11 SessionId=11
    netdev MACVLAN BroadcastMulticastQueueLength=248:35 BroadcastQueueThreshold=256:89 Mode=90
      SourceMACAddress=41
    netdev MACVTAP Mode=90 SourceMACAddress=41
    netdev MACsec Encrypt=7,248:0 Port=59
    netdev MACsecReceiveAssociation Activate=0 Key=91 KeyFile=92 KeyId=93 MACAddress=19 PacketNumber=14
      Port=59
    netdev MACsecReceiveChannel MACAddress=19 Port=59
    netdev MACsecTransmitAssociation Activate=0 Key=91 KeyFile=92 KeyId=93 PacketNumber=11 UseForEncoding=0
    netdev Match Architecture=3 Credential=252:3 Firmware=249:3 Host=3 KernelCommandLine=3 KernelVersion=3
      MachineTag=262:3 Version=258:3 Virtualization=3
    netdev NetDev Description=3 Kind=94,248:95,258:96 MACAddress=19,248:97 MTUBytes=23,248:24 Name=25,248:26
    netdev Peer MACAddress=19,248:97 Name=25,248:26
    netdev Tap Group=3,248:98 KeepCarrier=248:7 MultiQueue=7 OneQueue=36 PacketInfo=7 User=3,248:98
      VNetHeader=7
    netdev Tun Group=3,248:98 KeepCarrier=252:7 MultiQueue=7 OneQueue=36 PacketInfo=7 User=3,248:98
      VNetHeader=7
    netdev Tunnel AllowLocalRemote=7,248:0 AssignToLoopback=7 CopyDSCP=7 DiscoverPathMTU=7,253:0
      ERSPANDirection=252:99 ERSPANHardwareId=252:100 ERSPANIndex=14,248:101 ERSPANVersion=252:102
      Encapsulation=71 EncapsulationLimit=103 External=251:7 FOUDestinationPort=50 FOUSourcePort=50
      FooOverUDP=7 IPv6FlowLabel=104,255:105 IPv6RapidDeploymentPrefix=106 ISATAP=7,248:0
      IgnoreDontFragment=254:7 Independent=7 InputKey=107 Key=107 Local=108,248:109 Mode=110,258:111
      OutputKey=107 Remote=108,248:112 SerializeTunneledPackets=7,248:0 TOS=14 TTL=14
    netdev VLAN EgressQOSMaps=248:113 GVRP=7,248:0 Id=114 IngressQOSMaps=248:113 LooseBinding=7,248:0
      MVRP=7,248:0 Protocol=248:115 ReorderHeader=7,248:0
    netdev VRF Table=116,258:117 TableId=14
    netdev VXCAN Peer=25,248:26
    netdev VXLAN ARPProxy=7 DestinationPort=50 External=258:7 FDBAgeingSec=2 FlowLabel=75
      GenericProtocolExtension=7 Group=118,248:119 GroupPolicyExtension=7 IPDoNotFragment=76 Id=14
      Independent=7 L2MissNotification=7 L3MissNotification=7 Local=72,248:120,258:121 MacLearning=7
      MaximumFDBEntries=14 PortRange=59 ReduceARPProxy=7 Remote=72,248:85 RemoteChecksumRx=7
      RemoteChecksumTx=7 RouteShortCircuit=7 TOS=14 TTL=78 UDP6ZeroCheckSumRx=7 UDP6ZeroCheckSumTx=7
      UDP6ZeroChecksumRx=7 UDP6ZeroChecksumTx=7 UDPCheckSum=7 UDPChecksum=7 VNI=14 VNIFilter=258:7
    netdev WLAN PhysicalDevice=251:3 Type=251:122,258:123 WDS=251:0
    netdev WireGuard FirewallMark=14 FwMark=14 ListenPort=124 PrivateKey=29 PrivateKeyFile=92
      RouteMetric=250:9 RouteTable=250:73
    netdev WireGuardPeer AllowedIPs=125 Endpoint=126,248:127 PersistentKeepalive=128 PresharedKey=29
      PresharedKeyFile=92 PublicKey=29 PublicKeyFile=257:92 RouteMetric=250:9 RouteTable=250:73
    netdev Xfrm Independent=7 InterfaceId=14
    network Address AddPrefixRoute=7,255:0 Address=129,255:130 AutoJoin=7,255:0 Broadcast=131,248:132
      DuplicateAddressDetection=133,255:134 HomeAddress=7,255:0 Label=135,248:136
      ManageTemporaryAddress=7,255:0 NFTSet=255:29 NetLabel=252:98 Peer=129,255:130 PreferredLifetime=137
      PrefixRoute=7,255:0 RouteMetric=248:14 Scope=138,248:139,255:140
    network BFIFO Handle=141 LimitBytes=142 Parent=143
    network BandMultiQueueing Handle=255:141 Parent=255:143
    network Bridge AllowPortToBeRoot=7,248:0 Cost=14 FastLeave=7,248:0 HairPin=7,248:0 Isolated=251:0
      Learning=7,248:0 Locked=258:0 MACAuthenticationBypass=258:0 MulticastFlood=7,248:0 MulticastRouter=144
      MulticastToUnicast=7,248:0 NeighborSuppression=7,248:0 Priority=145 ProxyARP=7,248:0
      ProxyARPWiFi=7,248:0 UnicastFlood=7,248:0 UseBPDU=7,248:0 VLANTunnel=258:0
    network BridgeFDB AssociatedWith=146 Destination=72 MACAddress=19 OutgoingInterface=249:147 VLANId=114
      VNI=77
    network BridgeMDB MulticastGroupAddress=72,255:148 VLANId=114
    network BridgeVLAN EgressUntagged=114,255:149 PVID=114,255:150 VLAN=114,255:149
    network CAKE AckFilter=253:151 AutoRateIngress=250:0 Bandwidth=152 CompensationMode=250:153
      FirewallMark=250:154 FlowIsolationMode=250:155 Handle=141 MPUBytes=250:156 NAT=250:0 OverheadBytes=157
      Parent=143 PriorityQueueingPreset=250:158 RTTSec=253:10 SplitGSO=250:0 UseRawPacketSize=250:0
      Wash=250:0
    network CAN BitRate=159 BusErrorReporting=248:0 ClassicDataLengthCode=250:0 DataBitRate=159
      DataPhaseBufferSegment1=250:14 DataPhaseBufferSegment2=250:14 DataPropagationSegment=250:14
      DataSamplePoint=160 DataSyncJumpWidth=250:14 DataTimeQuantaNSec=250:161 FDMode=7,248:0
      FDNonISO=7,248:0 ListenOnly=7,248:0 Loopback=250:0 OneShot=250:0 PhaseBufferSegment1=250:14
      PhaseBufferSegment2=250:14 PresumeACK=250:0 PropagationSegment=250:14 RestartSec=2,248:162
      SamplePoint=160 SyncJumpWidth=250:14 Termination=7,248:163 TimeQuantaNSec=250:161
      TripleSampling=7,248:0
    network ClassfulMultiQueueing Handle=255:141 Parent=255:143
    network ControlledDelay CEThresholdSec=164 ECN=0 Handle=141 IntervalSec=164 PacketLimit=9 Parent=143
      TargetSec=164
    network DHCP Anonymize=7 ClientIdentifier=165,255:166 CriticalConnection=7,248:0 DUIDRawData=167
      DUIDType=168,255:169 ForceDHCPv6PDOtherInformation=7,252:36 Hostname=170,248:171 IAID=14 ListenPort=68
      RapidCommit=7 RequestBroadcast=7,248:0 RouteMetric=14 RouteTable=116,248:117 SendHostname=7
      UseDNS=7,255:0 UseDomainName=172 UseDomains=172 UseHostname=7 UseMTU=7 UseNTP=7,255:0 UseRoutes=7
      UseTimezone=7 UserClass=40 VendorClassIdentifier=3,248:98
    network DHCPPrefixDelegation Announce=248:7 Assign=248:7 ManageTemporaryAddress=248:7 NFTSet=255:29
      NetLabel=252:98 RouteMetric=249:14 SubnetId=248:173 Token=248:174 UplinkInterface=250:147
    network DHCPRelay AgentAddress=261:175 CircuitId=261:29 ExtraOption=261:29 GatewayAddress=261:175
      InterfacePriority=261:176 VirtualSubnetSelection=261:29
    network DHCPServer BindToInterface=249:7,262:36 BootFilename=251:98 BootServerAddress=251:175
      BootServerName=251:3 DNS=56 DefaultLeaseTimeSec=2 Domain=259:3 EmitDNS=7 EmitDomain=259:7 EmitLPR=7
      EmitNTP=7 EmitPOP3=7 EmitRouter=7 EmitSIP=7 EmitSMTP=7 EmitTimezone=7 IPv6OnlyPreferredSec=255:177
      LPR=56 LocalLeaseDomain=259:3 MaxLeaseTimeSec=2 NTP=56 POP3=56 PersistLeases=256:0,258:178
      PoolOffset=14 PoolSize=14 RapidCommit=255:7 RelayAgentCircuitId=249:29 RelayAgentRemoteId=249:29
      RelayTarget=249:175 Router=248:175 SIP=56 SMTP=56 SendOption=29 SendVendorOption=29
      ServerAddress=249:179 Timezone=79,248:180 UplinkInterface=249:147
    network DHCPServerStaticLease Address=249:175 Hostname=259:171 MACAddress=249:181
    network DHCPv4 AllowList=56,248:182,255:183 Anonymize=7 BOOTP=258:7 BlackList=56,248:182,255:183
      ClientIdentifier=165,255:166 CriticalConnection=7,248:0 DUIDRawData=167 DUIDType=168,255:169
      DenyList=56,248:182,255:183 FallbackLeaseLifetimeSec=184 Hostname=170,248:171 IAID=14
      IPServiceType=185,248:186 IPv6OnlyMode=255:0 InitialAdvertisedReceiveWindow=255:187
      InitialCongestionWindow=255:187 Label=250:136 ListenPort=68 MUDURL=29 MaxAttempts=188 NFTSet=255:29
      NetLabel=252:98 QuickAck=253:7 RapidCommit=255:0 RequestAddress=255:175 RequestBroadcast=7,248:0
      RequestOptions=189 RouteMTUBytes=23 RouteMetric=14 RouteTable=116,248:117 RoutesToDNS=7
      RoutesToNTP=249:7 SendDecline=7 SendHostname=7 SendOption=29 SendRelease=7 SendVendorOption=29
      ServerPort=256:68 SocketPriority=253:190,258:191 UnassignedSubnetPolicy=257:192 Use6RD=250:7
      UseCaptivePortal=254:7 UseDNR=257:0 UseDNS=7,255:0 UseDomainName=172 UseDomains=172 UseGateway=7,248:0
      UseHostname=7 UseMTU=7 UseNTP=7,255:0 UseRoutes=7 UseSIP=7 UseTimezone=7 UserClass=40
      VendorClassIdentifier=3,248:98
    network DHCPv6 DUIDRawData=248:167 DUIDType=248:168,255:169 ForceDHCPv6PDOtherInformation=7,252:36
      Hostname=255:171 IAID=248:14 MUDURL=29 NFTSet=255:29 NetLabel=248:98 PrefixDelegationHint=106
      RapidCommit=7 RequestOptions=189 RouteMetric=14 RouteTable=261:117 SendHostname=255:7 SendOption=29
      SendRelease=253:7 SendVendorOption=29 UnassignedSubnetPolicy=257:192 UseAddress=248:7
      UseCaptivePortal=254:7 UseDNR=255:0 UseDNS=7,255:0 UseDelegatedPrefix=250:7 UseDomains=248:172
      UseHostname=248:7 UseNTP=7,255:0 UseSIP=258:7 UserClass=40 VendorClass=40 WithoutRA=193
    network DHCPv6PrefixDelegation Announce=7 Assign=7 ManageTemporaryAddress=248:7 RouteMetric=248:14
      SubnetId=173 Token=194,248:174
    network DeficitRoundRobinScheduler Handle=141 Parent=143
    network DeficitRoundRobinSchedulerClass ClassId=29 Parent=195 QuantumBytes=142
    network EnhancedTransmissionSelection Bands=196 Handle=141 Parent=143 PriorityMap=197 QuantumBytes=198
      StrictBands=196
    network FairQueueing Buckets=9 CEThresholdSec=34 FlowLimit=9 Handle=141 InitialQuantum=142
      InitialQuantumBytes=142 MaximumRate=199 OrphanMask=9 Pacing=0 PacketLimit=9 Parent=143 Quantum=142
      QuantumBytes=142
    network FairQueueingControlledDelay CEThresholdSec=164 ECN=0 Flows=9 Handle=141 IntervalSec=164
      MemoryLimit=200 MemoryLimitBytes=200 PacketLimit=9 Parent=143 Quantum=200 QuantumBytes=200
      TargetSec=164
    network FlowQueuePIE Handle=141 PacketLimit=154 Parent=143
    network GenericRandomEarlyDetection DefaultVirtualQueue=196 GenericRIO=0 Handle=141 Parent=143
      VirtualQueues=196
    network HeavyHitterFilter Handle=141 PacketLimit=9 Parent=143
    network HierarchyTokenBucket DefaultClass=49 Handle=141 Parent=143 RateToQuantum=9
    network HierarchyTokenBucketClass BufferBytes=142 CeilBufferBytes=142 CeilRate=152 ClassId=29
      MTUBytes=142 OverheadBytes=201 Parent=195 Priority=9 QuantumBytes=142 Rate=152
    network IPv6AcceptRA BlackList=202,248:203,255:204 DHCPv6Client=205 DenyList=202,248:203,255:204
      NFTSet=255:29 NetLabel=252:98 PrefixAllowList=248:203,255:204 PrefixDenyList=248:203,255:204
      QuickAck=253:7 RouteAllowList=248:203,255:204 RouteDenyList=248:203,255:204 RouteMetric=249:14
      RouteTable=116,248:117 RouterAllowList=248:203,255:204 RouterDenyList=248:203,255:204 Token=250:174
      UseAutonomousPrefix=7 UseCaptivePortal=254:7 UseDNR=257:0 UseDNS=7,255:0 UseDomains=172
      UseGateway=250:7 UseHopLimit=255:7 UseICMP6RateLimit=257:36 UseMTU=250:7 UseOnLinkPrefix=7
      UsePREF64=255:7 UseReachableTime=256:7 UseRedirect=256:7 UseRetransmissionTime=256:7
      UseRoutePrefix=250:7
    network IPv6AddressLabel Label=206,255:35 Prefix=106,255:207
    network IPv6PREF64Prefix LifetimeSec=255:208 Prefix=255:209
    network IPv6Prefix AddressAutoconfiguration=7 Assign=7 OnLink=7 PreferredLifetimeSec=2,248:210
      Prefix=106 RouteMetric=249:14 Token=250:174 ValidLifetimeSec=2,248:210
    network IPv6PrefixDelegation DNS=202 DNSLifetimeSec=2 Domains=211 EmitDNS=7 EmitDomains=7 Managed=7
      OtherInformation=7 RouterLifetimeSec=2 RouterPreference=212,258:213
    network IPv6RoutePrefix LifetimeSec=2,248:210 Preference=258:213 Route=106
    network IPv6SendRA DNS=202 DNSLifetimeSec=2 Domains=211 EmitDNS=7 EmitDomains=7 HomeAgent=255:7
      HomeAgentLifetimeSec=255:214 HomeAgentPreference=255:68 HopLimit=255:53 Managed=7 OtherInformation=7
      ReachableTimeSec=256:215 RetransmitSec=255:215 RouterLifetimeSec=2,248:216
      RouterPreference=212,258:213 UplinkInterface=250:147
    network LLDP MUDURL=91,248:29
    network Link ARP=7,248:0 ActivationPolicy=248:217 AllMulticast=7,248:0 Group=116,248:218
      MACAddress=19,248:20 MTUBytes=23,248:24 Multicast=7,248:0 Promiscuous=248:0
      RequiredFamilyForOnline=249:219 RequiredForOnline=220 Unmanaged=7
    network Match Architecture=3 BSSID=41 Credential=252:3 Driver=40 Firmware=249:3 Host=3
      KernelCommandLine=3 KernelVersion=3 Kind=251:40 MACAddress=41,248:42 MachineTag=262:3 Name=4,248:5
      Path=40 PermanentMACAddress=41,248:42 Property=29 SSID=40 Type=40 Version=258:3 Virtualization=3
      WLANInterfaceType=40
    network MobileNetwork APN=260:98 AllowRoaming=260:7 AllowedAuthenticationMechanisms=260:221
      IPFamily=260:222 OperatorId=260:98 PIN=260:98 Password=260:98 RouteMetric=260:9 UseGateway=260:0
      User=260:98
    network Neighbor Address=72,248:85 LinkLayerAddress=148,248:20 MACAddress=19,248:20
    network Network ActiveSlave=7 Address=129,255:130 BatmanAdvanced=248:26 BindCarrier=40 Bond=25,248:26
      Bridge=25,248:26 ConfigureWithoutCarrier=7 DHCP=223,255:224 DHCPPrefixDelegation=250:0
      DHCPRelay=261:225 DHCPServer=7 DHCPv6PrefixDelegation=7,248:0 DNS=226 DNSDefaultRoute=7,248:0
      DNSOverTLS=227 DNSSEC=228 DNSSECNegativeTrustAnchors=3 DefaultRouteOnDevice=7 Description=3 Domains=3
      EmitLLDP=229 Gateway=72,255:85 IPForward=230,257:36 IPMasquerade=7,248:231 IPVLAN=87,248:88,258:44
      IPVTAP=87,248:88,258:44 IPoIB=248:88,258:44 IPv4AcceptLocal=7,248:0
      IPv4DuplicateAddressDetectionTimeoutSec=258:2 IPv4Forwarding=256:0 IPv4LL=3 IPv4LLRoute=7
      IPv4LLStartAddress=252:175 IPv4ProxyARP=7,248:0 IPv4ProxyARPPrivateVLAN=256:0
      IPv4ReversePathFilter=255:232 IPv4RouteLocalnet=248:0 IPv4SrcValidMark=261:0 IPv6AcceptRA=7,248:0
      IPv6AcceptRouterAdvertisements=7,248:0 IPv6DuplicateAddressDetection=176 IPv6Forwarding=256:0
      IPv6HopLimit=176,255:53 IPv6LinkLocalAddressGenerationMode=233 IPv6MTUBytes=234
      IPv6PrefixDelegation=235 IPv6PrivacyExtensions=236 IPv6ProxyNDP=7,248:0 IPv6ProxyNDPAddress=194,258:85
      IPv6RetransmissionTimeSec=256:2 IPv6SendRA=7 IPv6StableSecretAddress=249:194 IPv6Token=237,248:174
      IgnoreCarrierLoss=7,248:238 KeepConfiguration=239,255:240 KeepMaster=250:7 L2TP=87,252:36 LLDP=241
      LLMNR=242 LinkLocalAddressing=243,248:244,255:245 MACVLAN=87,248:88,258:44 MACVTAP=87,248:88,258:44
      MACsec=87,248:88,258:44 MPLSRouting=258:0 MulticastDNS=242 MulticastIGMPVersion=257:246 NTP=3
      PrimarySlave=7 ProxyARP=7,248:0 ProxyNeighbor=262:85 Tunnel=87,248:88,258:44 UseDomains=256:172
      VLAN=87,248:88,258:44 VRF=25,248:26 VXLAN=87,248:88,258:44 Xfrm=87,248:88,258:44
    network NetworkEmulator DelayJitterSec=164 DelaySec=164 DuplicateRate=247 Handle=141 LossRate=247
      PacketLimit=9 Parent=143
    network NextHop Blackhole=248:7 Family=248:248 Gateway=72,248:85 Group=249:249 Id=14,248:154,255:14
      OnLink=248:0
    network PFIFO Handle=141 PacketLimit=9 Parent=143
    network PFIFOFast Handle=141 Parent=143
    network PFIFOHeadDrop Handle=141 PacketLimit=9 Parent=143
    network PIE Handle=141 PacketLimit=9 Parent=143
    network QDisc Handle=141 Parent=143
    network QuickFairQueueing Handle=141 Parent=143
    network QuickFairQueueingClass ClassId=29 MaxPacketBytes=250 Parent=195 Weight=251
    network Route Destination=129 FastOpenNoCookie=7,255:0 Gateway=85 GatewayOnLink=7,255:0
      GatewayOnlink=7,255:0 HopLimit=255:252 IPv6Preference=253
      InitialAdvertisedReceiveWindow=61,248:187,255:251 InitialCongestionWindow=61,248:187,255:251
      MTUBytes=23,248:24,255:142 Metric=14 MultiPathRoute=254 NextHop=248:154 PreferredSource=72,258:255
      Protocol=256 QuickAck=7,255:0 Scope=257,248:139 Source=129 TCPAdvertisedMaximumSegmentSize=248:258
      TCPCongestionControlAlgorithm=252:3 TCPRetransmissionTimeoutSec=255:259 TTLPropagate=7,257:36
      Table=116,248:117 Type=260
    network RoutingPolicyRule DestinationPort=59 Family=261,255:262 FirewallMark=14 From=129,255:130
      GoTo=257:11 IPProtocol=74 IncomingInterface=87,248:88,255:26 InvertRule=7,255:0 L3MasterDevice=256:7
      OutgoingInterface=87,248:88,255:26 Priority=14,248:9 SourcePort=59 SuppressInterfaceGroup=250:263
      SuppressPrefixLength=264,255:265 Table=116,248:117 To=129,255:130 Type=248:266,255:267
      TypeOfService=53 User=268
    network SR-IOV LinkState=45 MACAddress=46 MACSpoofCheck=0 QualityOfService=9 QueryReceiveSideScaling=0
      Trust=0 VLANId=47 VLANProtocol=48 VirtualFunction=49
    network StochasticFairBlue Handle=141 PacketLimit=9 Parent=143
    network StochasticFairnessQueueing Handle=141 Parent=143 PerturbPeriodSec=164
    network TokenBucketFilter Burst=152 BurstBytes=152 Handle=141 LatencySec=164 LimitBytes=152
      LimitSize=152 MPUBytes=152 MTUBytes=152 Parent=143 PeakRate=152 Rate=152
    network TrafficControlQueueingDiscipline NetworkEmulatorDelayJitterSec=164 NetworkEmulatorDelaySec=164
      NetworkEmulatorDuplicateRate=247 NetworkEmulatorLossRate=247 NetworkEmulatorPacketLimit=9 Parent=143
    network TrivialLinkEqualizer Handle=141 Id=263 Parent=143
    """

  /// A number, then the shapes, `LOWEST..HIGHEST` and each `=WORD` that a value may be.
  static let grammars = """
    0 boolean empty 0..1
    1 empty spaces =asym-pause =aui =autonegotiation =backplane =bnc =fec-baser =fec-llrs =fec-none =fec-rs
      =fibre =mii =pause =tp
    2 time size fraction phrase 0.. =infinity
    3 word boolean negative ipv4 ipv6 ipv4Prefix ipv6Prefix brokenAddress brokenPrefix mac brokenMAC time
      size quantity empty longWord variable percent fraction path spaces commas comment quoted unclosed
      specifier 0..
    4 word boolean negative ipv4 brokenAddress time size quantity empty longWord variable percent fraction
      spaces commas comment quoted unclosed specifier
    5 word boolean negative ipv4 brokenAddress time size quantity empty longWord variable fraction spaces
      commas comment quoted unclosed
    6 empty spaces =database =mac =onboard =path =slot
    7 boolean 0..1
    8 size fraction phrase 0..
    9 empty 0..4294967295
    10 time empty fraction spaces 1..8999
    11 1..4294967295
    12 empty 1..4294967295 =max
    13 =full =half
    14 0..4294967295
    15 empty spaces commas quoted 0..8999
    16 empty 0..4294967294 =local
    17 empty =single =spread
    18 word boolean empty spaces quoted
    19 brokenAddress mac
    20 ipv4 ipv6 brokenAddress mac empty fraction
    21 empty =none =persistent =random
    22 empty =auto =crossover =mdi =mdi-x =mdix =straight
    23 size fraction phrase 68..4294967295
    24 size fraction phrase 0..4294967295
    25 word boolean negative ipv4 brokenAddress time size quantity empty variable percent fraction quoted
      unclosed specifier
    26 word boolean negative ipv4 brokenAddress time size quantity empty variable fraction quoted unclosed
    27 empty spaces =database =keep =kernel =mac =onboard =path =slot
    28 =aui =bnc =fibre =mii =tp
    29 empty spaces quoted unclosed specifier
    30 empty 0..4294967295 =all =disable
    31 empty 0..8999 =all =disable
    32 empty 1..8999
    33 empty 1..65534
    34 time empty fraction spaces 0..8999
    35 empty 0..4294967294
    36 word boolean negative ipv4 ipv6 ipv4Prefix ipv6Prefix brokenAddress brokenPrefix mac brokenMAC time
      size quantity empty longWord variable percent fraction path spaces commas comment quoted unclosed
      specifier 0.. ignored
    37 =arp =broadcast =magic =multicast =off =phy =secureon =unicast
    38 empty spaces =arp =broadcast =magic =multicast =off =phy =secureon =unicast
    39 brokenAddress mac empty path
    40 word boolean negative ipv4 ipv6 ipv4Prefix ipv6Prefix brokenAddress brokenPrefix mac brokenMAC time
      size quantity empty longWord variable percent fraction path spaces commas comment quoted specifier 0..
    41 brokenAddress mac empty spaces
    42 ipv4 ipv6 brokenAddress mac empty fraction spaces
    43 word boolean negative ipv4 brokenAddress time size quantity empty variable percent fraction spaces
      comment quoted unclosed specifier
    44 word boolean negative ipv4 brokenAddress time size quantity empty variable fraction spaces comment
      quoted unclosed
    45 boolean empty 0..1 =auto
    46 brokenAddress mac empty
    47 empty 1..4095
    48 empty =802.1Q =802.1ad
    49 empty 0..2147483646
    50 empty 1..65535
    51 =ipv4 =ipv6 =mpls-mc =mpls-uc
    52 =client =off =server
    53 0..255
    54 =batman-iv =batman-v
    55 =all =any
    56 ipv4 empty spaces
    57 =active =all =backup =none
    58 mac
    59 1..65535
    60 =bandwidth =count =stable
    61 0..1278
    62 =active =follow =none
    63 =fast =slow
    64 =802.3ad =active-backup =balance-alb =balance-rr =balance-tlb =balance-xor =broadcast
    65 =always =better =failure
    66 =encap2+3 =encap3+4 =layer2 =layer2+3 =layer3+4
    67 0..4094 =none
    68 0..65535
    69 empty 2..3
    70 empty =802.1Q =802.1ad =802.1q
    71 =FooOverUDP =GenericUDPEncapsulation
    72 ipv4 ipv6
    73 word longWord empty 0..4294967295
    74 word longWord empty 0..255
    75 0..16777214
    76 boolean 0..1 =inherit
    77 0..16777215
    78 0..255 =inherit
    79 word longWord
    80 =bridge =private =vepa
    81 =L2 =L3 =L3S
    82 =connected =datagram
    83 =ip =udp
    84 ipv4 ipv6 empty =auto =dynamic =static
    85 ipv4 ipv6 empty
    86 =default =none
    87 word boolean negative ipv4 brokenAddress time size quantity variable percent fraction quoted unclosed
      specifier
    88 word boolean negative ipv4 brokenAddress time size quantity variable fraction quoted unclosed
    89 empty 0..2147483647 =no
    90 =bridge =passthru =private =source =vepa
    91 quoted unclosed specifier
    92 empty path spaces commas comment specifier
    93 empty spaces 10..
    94 =bareudp =bond =bridge =dummy =erspan =fou =geneve =gre =gretap =ifb =ip6gre =ip6gretap =ip6tnl =ipip
      =ipvlan =ipvtap =l2tp =macsec =macvlan =macvtap =nlmon =sit =tap =tun =vcan =veth =vlan =vrf =vti
      =vti6 =vxcan =vxlan =wireguard =xfrm
    95 =bareudp =batadv =bond =bridge =dummy =erspan =fou =geneve =gre =gretap =ifb =ip6gre =ip6gretap
      =ip6tnl =ipip =ipoib =ipvlan =ipvtap =l2tp =macsec =macvlan =macvtap =nlmon =sit =tap =tun =vcan =veth
      =vlan =vrf =vti =vti6 =vxcan =vxlan =wireguard =wlan =xfrm
    96 =bareudp =batadv =bond =bridge =dummy =erspan =fou =geneve =gre =gretap =hsr =ifb =ip6gre =ip6gretap
      =ip6tnl =ipip =ipoib =ipvlan =ipvtap =l2tp =macsec =macvlan =macvtap =nlmon =sit =tap =tun =vcan =veth
      =vlan =vrf =vti =vti6 =vxcan =vxlan =wireguard =wlan =xfrm
    97 brokenAddress mac empty =none
    98 word boolean negative ipv4 ipv6 ipv4Prefix ipv6Prefix brokenAddress brokenPrefix mac brokenMAC time
      size quantity empty longWord variable percent fraction path spaces commas comment specifier 0..
    99 empty =egress =ingress
    100 empty 0..63
    101 empty 0..16777214
    102 empty 0..2
    103 0..255 =none
    104 negative 0..16777214 =inherit
    105 0..16777214 =inherit
    106 ipv6 ipv6Prefix
    107 ipv4 0..4294967295
    108 ipv4 ipv6 =any
    109 ipv4 ipv6 empty =any =dhcp4 =ipv4_link_local
    110 =any =ip6ip6 =ipip6
    111 =any =ip6ip =ip6ip6 =ipip =ipip6
    112 ipv4 ipv6 empty =any
    113 empty spaces quoted 0..4294967295
    114 0..4094
    115 word longWord empty =802.1Q =802.1ad =802.1q
    116 word longWord 0..4294967295
    117 word longWord 1..4294967295
    118 word longWord ipv4 ipv6
    119 word longWord ipv4 ipv6 empty
    120 ipv4 ipv6 empty =dhcp4 =dhcp6 =ipv4_link_local =ipv6_link_local =slaac
    121 ipv4 ipv6 empty =dhcp4 =dhcp6 =dhcp_pd =ipv4_link_local =ipv6_link_local =slaac
    122 empty =ad-hoc =ap =ap-vlan =mesh-point =monitor =nan =ocb =p2p-client =p2p-device =p2p-go =station
      =wds
    123 empty =ad-hoc =ap =ap-vlan =mesh-point =monitor =nan =nan-data =ocb =p2p-client =p2p-device =p2p-go
      =pd =station =wds
    124 empty 1..65535 =auto
    125 ipv4 ipv6 ipv4Prefix ipv6Prefix empty spaces commas
    126 ipv6 ipv6Prefix brokenAddress brokenPrefix mac brokenMAC spaces commas comment quoted unclosed
      specifier
    127 ipv4 ipv6 brokenAddress mac brokenMAC
    128 0..65535 =off
    129 ipv4 ipv6 ipv4Prefix ipv6Prefix
    130 ipv4 ipv6 ipv4Prefix ipv6Prefix empty
    131 ipv4
    132 boolean ipv4 empty 0..1
    133 =both =ipv4 =ipv6 =none
    134 empty =both =ipv4 =ipv6 =none
    135 word boolean negative ipv4 ipv6 ipv4Prefix ipv6Prefix brokenAddress brokenPrefix brokenMAC time size
      quantity variable percent fraction path comment quoted unclosed specifier phrase 0..
    136 word boolean negative ipv4 ipv6 ipv4Prefix ipv6Prefix brokenAddress brokenPrefix brokenMAC time size
      quantity empty variable percent fraction path comment quoted unclosed specifier phrase 0..
    137 empty 0..0 =forever =infinity
    138 0..255 =global =host =link
    139 0..255 =global =host =link =nowhere =site
    140 empty 0..255 =global =host =link =nowhere =site
    141 empty 0..65534
    142 size empty fraction phrase 0..4294967295
    143 =clsact =ingress =root
    144 0..0 =false =n =no =off =permanent =query =temporary
    145 0..63
    146 =master =router =self =use
    147 word boolean negative ipv4 brokenAddress time size quantity empty longWord variable fraction commas
      quoted unclosed 1..2147483647
    148 ipv4 ipv6 brokenAddress mac
    149 empty 0..4094
    150 empty 0..4094 =false =n =no =off
    151 boolean empty 0..1 =aggressive
    152 size empty fraction phrase 0..
    153 empty =atm =none =ptm
    154 empty 1..4294967295
    155 empty =dst-host =dual-dst-host =dual-src-host =flows =hosts =none =src-host =triple
    156 empty 1..999
    157 negative empty 0..999
    158 empty =besteffort =diffserv3 =diffserv4 =diffserv8 =precedence
    159 size fraction phrase 1..4294967295
    160 percent
    161 time fraction spaces 1..4294967295
    162 time fraction phrase 0..16777214 =infinity
    163 boolean empty 0..65535
    164 time size empty fraction phrase 0.. =infinity
    165 =duid =duid-only =mac
    166 =duid =mac
    167 ipv6 mac brokenMAC empty 0..99
    168 =link-layer =link-layer-time =uuid =vendor
    169 ipv6 0..65535 =link-layer =link-layer-time =uuid =vendor
    170 word boolean ipv4 brokenAddress time size quantity longWord fraction 0..
    171 word boolean ipv4 brokenAddress time size quantity empty longWord fraction 0..
    172 boolean 0..1 =route
    173 empty 0.. =auto
    174 ipv6 empty =eui64 =prefixstable
    175 ipv4 empty
    176 negative 0..2147483647
    177 time size empty fraction 257.. =infinity
    178 boolean 0..1 =runtime
    179 ipv4 ipv4Prefix empty
    180 word longWord empty
    181 mac empty
    182 ipv4 ipv4Prefix empty spaces =any =multicast
    183 ipv4 ipv4Prefix empty spaces =any =link-local =multicast
    184 empty =forever =infinity
    185 =CS4 =CS6
    186 empty =CS4 =CS6 =none
    187 1..1278
    188 empty 1.. =infinity
    189 empty spaces 1..254
    190 negative empty 0..2147483647
    191 empty 0..15
    192 empty =blackhole =none =prohibit =throw =unreachable
    193 =information-request =no =solicit
    194 ipv6 empty
    195 =root
    196 empty 0..31
    197 empty spaces 0..255
    198 size empty fraction spaces 1..4294967295
    199 size empty fraction phrase 0..99999999999
    200 size empty fraction phrase 0..4294967294
    201 size empty fraction phrase 0..65535
    202 ipv6 empty spaces
    203 ipv6 ipv6Prefix empty spaces =any =multicast
    204 ipv6 ipv6Prefix empty spaces =any =link-local =multicast
    205 boolean 0..1 =always
    206 0..4294967294
    207 ipv6 ipv6Prefix empty
    208 time fraction spaces 0..65534
    209 ipv6Prefix
    210 time size fraction phrase 0..4294967294 =infinity
    211 word boolean ipv4 ipv6 ipv4Prefix ipv6Prefix brokenAddress brokenPrefix mac brokenMAC time size
      quantity empty longWord variable percent fraction path commas comment quoted unclosed specifier phrase
      0..
    212 =default =high =low =medium =normal
    213 empty =default =high =low =medium =normal
    214 time empty fraction spaces 1..65535
    215 time empty fraction phrase 0..16777214 =infinity
    216 time empty fraction spaces 0..65534
    217 =always-down =always-up =bound =down =manual =up
    218 word longWord empty 0..2147483647
    219 =any =both =ipv4 =ipv6
    220 boolean empty 0..1 =carrier =degraded =degraded-carrier =dormant =enslaved =missing =no-carrier
      =routable
    221 empty spaces =chap =eap =mschap =mschapv2 =none =pap
    222 empty =any =both =ipv4 =ipv6
    223 boolean 0..1 =both =ipv4 =ipv6 =none =v4
    224 boolean 0..1 =both =ipv4 =ipv6 =none =v4 =v6
    225 empty =downstream =upstream
    226 ipv4 ipv6 empty spaces
    227 boolean 0..1 =opportunistic
    228 boolean 0..1 =allow-downgrade
    229 boolean empty 0..1 =customer-bridge =nearest-bridge =non-tpmr-bridge
    230 boolean 0..1 =ipv4 =ipv6 =kernel
    231 boolean empty 0..1 =both =ipv4 =ipv6
    232 =loose =no =strict
    233 =eui64 =none =random =stable-privacy
    234 size fraction phrase 1280..4294967295
    235 boolean 0..1 =static
    236 boolean 0..1 =kernel =prefer-public
    237 ipv6 empty =prefixstable
    238 boolean time size empty fraction phrase 0.. =infinity
    239 boolean 0..1 =dhcp =dhcp-on-stop =static
    240 boolean empty 0..1 =dhcp =dhcp-on-stop =dynamic =dynamic-on-stop =static
    241 boolean 0..1 =routers-only
    242 boolean 0..1 =resolve
    243 boolean 0..1 =fallback =ipv4 =ipv4-fallback =ipv6
    244 boolean 0..1 =fallback =ipv4 =ipv6
    245 boolean 0..1 =fallback =fallback-ipv4 =ipv4 =ipv6
    246 =no =v1 =v2 =v3
    247 empty percent
    248 empty =ipv4 =ipv6
    249 word longWord empty 1..4294967295
    250 size empty fraction phrase 257..16777214
    251 empty 1..1278
    252 empty 1..255
    253 =high =low =medium
    254 ipv4 ipv6 empty phrase
    255 ipv4 ipv6 empty 0..0 =false =n =no =off
    256 word longWord 0..255
    257 =global =host =link =nowhere =site
    258 size empty fraction phrase 1..4294967295
    259 time empty fraction spaces 1..16777214
    260 =anycast =blackhole =broadcast =local =multicast =nat =prohibit =throw =unicast =unreachable
      =xresolve
    261 =both =ipv4 =ipv6
    262 empty =both =ipv4 =ipv6
    263 empty 0..2147483647
    264 0..128
    265 empty 0..128
    266 =blackhole =prohibit =unreachable
    267 =blackhole =goto =nop =prohibit =table =unreachable
    268 word longWord 0..4294967294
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
