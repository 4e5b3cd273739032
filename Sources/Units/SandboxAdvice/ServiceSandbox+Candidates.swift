internal import Diagnostics
internal import FleetModel
internal import Hardening
internal import SystemdUnits

extension ServiceSandbox {
  /// Groups of system calls, and single calls that are in no suitable group, beginning with the least dangerous.
  static let systemCallCandidates: [String] = [
    "@pkey", "@memlock", "@sync", "@aio", "@timer", "@signal", "@io-event", "@basic-io", "@file-system",
    "@network-io", "@ipc", "@process", "@keyring", "@resources", "@chown", "@setuid", "setfsuid", "capset",
    "mincore", "seccomp", "landlock_create_ruleset landlock_add_rule landlock_restrict_self", "adjtimex",
    "clock_adjtime", "@system-service", "quotactl", "fanotify_init fanotify_mark", "open_by_handle_at",
    "chroot", "sethostname", "syslog", "@cpu-emulation", "@obsolete", "@clock", "@debug", "bpf", "@mount",
    "@raw-io", "@swap", "@reboot", "@module", "@privileged", "@known",
  ]

  static let addressFamilyCandidates: [String] = [
    "AF_UNIX", "AF_INET", "AF_INET6", "AF_NETLINK", "AF_ALG", "AF_VSOCK", "AF_PACKET", "AF_KEY",
    "AF_BLUETOOTH", "AF_CAN", "AF_TIPC", "AF_XDP",
  ]

  /// Capabilities, beginning with the least dangerous.
  private static let capabilityCandidates: [String] = [
    "NET_BIND_SERVICE", "IPC_LOCK", "SYS_NICE", "SYS_RESOURCE", "AUDIT_WRITE", "AUDIT_READ", "WAKE_ALARM",
    "BLOCK_SUSPEND", "LEASE", "NET_BROADCAST", "NET_RAW", "SYS_TIME", "SYSLOG", "SYS_CHROOT", "KILL",
    "NET_ADMIN", "IPC_OWNER", "PERFMON", "SETPCAP", "FSETID", "SETGID", "SETUID", "CHOWN", "FOWNER",
    "DAC_READ_SEARCH", "DAC_OVERRIDE", "LINUX_IMMUTABLE", "SYS_TTY_CONFIG", "SYS_PACCT", "AUDIT_CONTROL",
    "SETFCAP", "MKNOD", "BPF", "SYS_PTRACE", "SYS_BOOT", "SYS_RAWIO", "SYS_MODULE", "SYS_ADMIN",
  ].map { "CAP_" + $0 }

  /// Directives that no preset has, and with which an exception can only take something away.
  private static let tighteningDirectives: Set<String> = [
    "IPAddressDeny", "InaccessiblePaths", "NoExecPaths", "ReadOnlyPaths", "RestrictFileSystems",
    "RestrictNetworkInterfaces", "SocketBindDeny", "TemporaryFileSystem",
  ]

  /// Every relaxation that would let the service do more, from the mildest to the most drastic.
  ///
  /// They come in four tiers: exceptions, a static user with what only that allows, capabilities, and root. A program
  /// may refuse to run with those of a later tier.
  public var candidates: [[Relaxation]] {
    let lifted = Restriction.all.filter { isInForce($0) && !isSetVerbatim($0.directive) }
    let needsUser = { (restriction: Restriction) in
      Hardening.isCancelledByDynamicUser(ProfileChange.exception(lifting: restriction))
    }
    let exceptions = lifted.filter { !needsUser($0) }.map(Relaxation.lifting)
    let account = hasDynamicUser ? service.dynamicUser.map(Relaxation.user) : nil
    let capabilities = Self.capabilityCandidates.filter { !effective.grants(capability: $0) }
    // Root gets these restrictions, and so does a service with the capability CAP_DAC_OVERRIDE.
    let confinement = RootConfinement.restrictions.map { Relaxation.removing($0.path, from: $0.directive) }
    let isConfined = unit.values("ReadOnlyPaths", in: "Service").contains("/run") || service.identity.isRoot
    return [
      (lacksHome ? [.home] : []) + reversalsOfOwnExceptions + exceptions + listAdditions
        + (isConfined ? confinement : []),
      [account].compactMap(\.self) + lifted.filter(needsUser).map(Relaxation.lifting),
      isSetVerbatim("AmbientCapabilities")
        ? [] : capabilities.map(Relaxation.capability) + (isConfined ? [] : confinement),
      service.identity.isRoot ? [] : [.user(.root)],
    ]
  }

  /// The relaxations that take back what the profile's own exceptions have forbidden.
  private var reversalsOfOwnExceptions: [Relaxation] {
    service.sandbox.exceptions.flatMap { exception -> [Relaxation] in
      let directive = exception.directive.value
      if Self.tighteningDirectives.contains(directive) { return [.droppingException(exception.key)] }
      guard exception.operation == .remove else { return [] }
      return exception.itemTexts.map { .adding($0, to: directive) }
    }
  }

  /// The paths, address families and system calls that the unit's lists lack.
  private var listAdditions: [Relaxation] {
    let families = Self.addressFamilyCandidates.filter { !effective.allows(addressFamily: $0) }
    let hasFilter = unit.values("SystemCallFilter", in: "Service").last?.isEmpty == false
    let calls = Self.systemCallCandidates.filter { name in
      hasFilter
        && (name == "@known"
          || !name.split(separator: " ").allSatisfy {
            effective.allows(systemCalls: String($0))
          })
    }
    return unexecutableState.map { .adding($0, to: "ExecPaths") } + families.map(Relaxation.addressFamily)
      + calls.map(Relaxation.systemCalls)
  }
}
