extension ValueKind {
  /// Chooses the kind of value that a directive takes.
  init(of directive: Directive, isChoice: Bool) {
    if let kind = Self.kindsByName[directive.name] {
      self = kind
    } else if directive.kind == .condition {
      let test = directive.name.trimmingPrefix("Condition").trimmingPrefix("Assert")
      self = test.hasPrefix("Path") || Self.otherPathTests.contains(test) ? .pathCondition : .unchecked
    } else if directive.name == "Priority", directive.sections == [.swap] {
      self = .integer(-1...32_767)
    } else {
      self = Self(shared: directive.kind) ?? (isChoice ? .choice : .unchecked)
    }
  }

  /// Chooses the kind for all directives that systemd's own list gives the same type.
  private init?(shared kind: DirectiveKind) {
    switch kind {
    case .boolean: self = .boolean
    case .seconds, .timer: self = .timeSpan
    case .nanoseconds: self = .nanoseconds
    case .mode: self = .mode
    case .size: self = .size()
    case .unsigned: self = Self.unsigned
    case .integer: self = .integer(Int128(Int32.min)...Int128(Int32.max))
    case .long: self = Self.long
    case .nice: self = .integer(-20...19)
    case .oomscoreadjust: self = .integer(-1000...1000)
    case .iopriority: self = .integer(0...7)
    case .cpuschedprio: self = .integer(0...99)
    case .shares: self = .integer(2...262_144)
    case .weight: self = Self.weight
    case .cpuweight: self = .anyOf([Self.weight, Self.since(250, .word("idle"))])
    case .level: self = .anyOf([.choice, .integer(0...7)])
    case .facility: self = .anyOf([.choice, .integer(0...127)])
    case .tos: self = .anyOf([.choice, .integer(0...255)])
    case .ioclass:
      self = .anyOf([.choice, .inVersions(0...261, .integer(0...8)), Self.since(262, .integer(0...7))])
    case .cpuschedpolicy:
      self = .anyOf([
        .choice, .inVersions(0...261, .integer(0...Int128(Int32.max))), Self.since(262, .integer(0...7)),
      ])
    case .signal: self = .signal
    case .errno: self = .anyOf([.errorName, .integer(1...4095), .word("kill")])
    case .status:
      self = .list(of: .anyOf([.integer(0...255), .exitStatusName, .signal, Self.since(253, .word("KSM"))]))
    case .personality: self = .personality
    case .cpuaffinity: self = .anyOf([.processorSet, .word("numa")])
    case .networkinterface: self = .interfaceName(maximumLength: 15)
    case .device: self = .deviceAccess
    case .deviceweight: self = .perDevice(Self.weight)
    case .devicelatency: self = .perDevice(.timeSpan)
    case .bandwidth: self = .perDevice(Self.rate)
    case .input: self = .anyOf(Self.streams)
    case .output: self = .anyOf(Self.streams + Self.outputStreams)
    case .listen: self = .absolutePath
    case .unit: self = .unitName(nil)
    case .service: self = .unitName(.service)
    case .slice: self = .unitName(.slice)
    case .sockets: self = .list(of: .unitName(.socket))
    case .namespaces: self = .unchecked
    default: return nil
    }
  }

  /// The directives whose type in systemd's own list does not tell which values they take.
  private static let kindsByName: [String: ValueKind] = {
    var kinds: [String: ValueKind] = [:]
    for group in [resourceControl, execution, sockets, others] {
      for (names, kind) in group {
        for name in names[...].words { kinds[String(name)] = kind }
      }
    }
    for (resource, limit) in ProcessLimit.resources {
      kinds["Limit" + resource.uppercased()] = .processLimit(limit)
    }
    return kinds
  }()

  /// The directives of systemd.resource-control(5).
  private static let resourceControl: KeyValuePairs<String, ValueKind> = [
    "MemoryHigh MemoryMax MemoryLimit StartupMemoryHigh StartupMemoryMax DefaultStartupMemoryLow":
      .anyOf([.size(minimum: 1), .percentage(1...10_000), infinity]),
    """
    MemoryMin MemoryLow MemorySwapMax MemoryZSwapMax StartupMemoryLow StartupMemorySwapMax StartupMemoryZSwapMax
    DefaultMemoryMin DefaultMemoryLow
    """: .anyOf([.size(), share, infinity]),
    "TasksMax": .anyOf([.integer(1...Int128(UInt64.max - 1)), share, infinity]),
    "CPUQuota": .percentage(1...Int128(Int32.max)),
    "CPUQuotaPeriodSec": .timeSpan,
    "ManagedOOMMemoryPressureLimit ManagedOOMMemoryPressureLimitPercent": share,
    "ManagedOOMMemoryPressureDurationSec": .wholeTimeSpan,
    "AllowedCPUs StartupAllowedCPUs AllowedMemoryNodes StartupAllowedMemoryNodes": .processorSet,
    "BlockIOWeight StartupBlockIOWeight": blockWeight,
    "BlockIODeviceWeight": .perDevice(blockWeight),
    "IOReadBandwidthMax IOWriteBandwidthMax IOReadIOPSMax IOWriteIOPSMax": .perDevice(
      .anyOf([rate, infinity])),
    "IPAddressAllow IPAddressDeny": .list(of: .addressPrefix),
    "IPIngressFilterPath IPEgressFilterPath": .absolutePath,
    "SocketBindAllow SocketBindDeny":
      .anyOf([.inVersions(0...254, .bindRule(lowestPort: 1)), since(255, .bindRule(lowestPort: 0))]),
    "RestrictNetworkInterfaces": .invertible(.list(of: anyInterfaceName, removesQuotes: true)),
    "BindNetworkInterface": .interfaceName(maximumLength: 127),
    "BPFProgram": .bpfProgram,
    "Delegate": .anyOf([.boolean, .list(of: .listedWord, removesQuotes: true)]),
    "DelegateSubgroup": .fileName,
    "OOMRules": .list(of: .fileName, removesQuotes: true),
    "NFTSet": .list(of: .nftSet, removesQuotes: true),
    "DisableControllers": .someChoices,
  ]

  /// The directives of systemd.exec(5).
  private static let execution: KeyValuePairs<String, ValueKind> = [
    "User Group": .account,
    "SupplementaryGroups": .list(of: .account),
    "ExecSearchPath": .searchPath,
    "NUMAMask": .anyOf([.processorSet, .word("all")]),
    "TTYRows TTYColumns": unsigned,
    "CoredumpFilter": .list(of: .anyOf([.choice, .hexadecimalMask])),
    "ProtectHostname":
      .anyOf([
        .choice, since(258, .pair(.word("private"), .hostName)), since(258, .pair(.enabled, .hostName)),
      ]),
    "StateDirectoryQuota CacheDirectoryQuota LogsDirectoryQuota": .anyOf([.size(), share, .word("off")]),
    "LogNamespace": .logNamespace,
    "LogExtraFields": .list(of: .journalField, removesQuotes: true),
    "LoadCredential LoadCredentialEncrypted": .credentialSource,
    "SetCredential": .credentialValue,
    "SetCredentialEncrypted": .pair(.credentialName, .base64),
    "RootImagePolicy MountImagePolicy ExtensionImagePolicy": .anyOf([
      .assignment, .word("*"), .word("-"), .word("~"),
    ]),
    "ImportCredential": .credentialPattern,
    "StandardInputData": .base64,
    "RootHash": .anyOf([.absolutePath, .hash]),
    "RootHashSignature": .anyOf([.absolutePath, .pair(.word("base64"), .base64)]),
    "RootImageOptions": .list(of: .image(pathCount: 0), removesQuotes: true),
    "ExtensionImages": .list(of: .image(pathCount: 1), removesQuotes: true),
    "MountImages": .list(of: .image(pathCount: 2), removesQuotes: true),
  ]

  /// The directives of systemd.socket(5).
  private static let sockets: KeyValuePairs<String, ValueKind> = [
    "ListenStream ListenDatagram": .anyOf([
      .unixSocketAddress, .internetSocketAddress, .virtualSocketAddress(schemes: ["vsock"]),
      since(253, .virtualSocketAddress(schemes: ["vsock-stream", "vsock-dgram", "vsock-seqpacket"])),
    ]),
    "ListenSequentialPacket": .unixSocketAddress,
    "ListenNetlink": .netlinkAddress,
    "SocketUser SocketGroup": .account,
    "Symlinks": .list(of: .absolutePath, removesQuotes: true),
    "FileDescriptorName": .descriptorName,
    "Timestamping": .anyOf([.choice, .word("µs"), .word("μs")]),
    "MessageQueueMessageSize": .anyOf([.inVersions(0...261, long), since(258, .size())]),
    "SocketProtocol": .listedWordInAnyCase,
    "XAttrAccept XAttrEntryPoint XAttrListen": .assignment,
    "DeferTriggerMaxSec": .timeSpan,
  ]

  private static let others: KeyValuePairs<String, ValueKind> = [
    "BusName": .busName,
    "OpenFile": .absolutePath,
    "LUOSession": .list(of: .descriptorName),
    "FailureActionExitStatus SuccessActionExitStatus": .integer(0...255),
    "RequiresOverridable RequisiteOverridable": .list(of: .unitName(nil)),
    "RefreshOnReload": .anyOf([.boolean, .invertible(.list(of: .listedWord))]),
    "ConcurrencySoftMax ConcurrencyHardMax ActivatingConcurrencyMax": .anyOf([unsigned, infinity]),
    "TimeoutIdleSec": .timeSpan,
    "OnCalendar": .unchecked,
  ]

  /// The conditions on a path whose names do not start with `Path`.
  private static let otherPathTests: [Substring] = [
    "DirectoryNotEmpty", "FileIsExecutable", "FileNotEmpty", "NeedsUpdate",
  ]

  // MARK: Kinds that several directives share

  private static let infinity: ValueKind = .word("infinity")
  private static let unsigned: ValueKind = .integer(0...Int128(UInt32.max))
  private static let long: ValueKind = .integer(Int128(Int64.min)...Int128(Int64.max))
  private static let share: ValueKind = .percentage(0...10_000)
  private static let weight: ValueKind = .integer(1...10_000)
  private static let blockWeight: ValueKind = .integer(10...1000)
  private static let rate: ValueKind = .size(minimum: 1, base: 1000)
  private static let anyInterfaceName: ValueKind = .anyOf([
    .inVersions(0...254, .interfaceName(maximumLength: 15)), since(255, .interfaceName(maximumLength: 127)),
  ])

  /// The linter checks the paths of streams together with all other paths.
  private static let streams: [ValueKind] = [
    .choice, .word("fd"), .pair(.word("fd"), .descriptorName), .pair(.word("file"), .unchecked),
  ]
  private static let outputStreams: [ValueKind] = [
    .pair(.word("append"), .unchecked), since(248, .pair(.word("truncate"), .unchecked)),
    .word("syslog+console"),
  ]

  /// Where it is not known which version brought a kind, this takes the first that may have it.
  private static func since(_ version: Int, _ kind: ValueKind) -> ValueKind {
    .inVersions(version...Int.max, kind)
  }
}
