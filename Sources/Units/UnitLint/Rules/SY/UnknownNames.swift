import Diagnostics
import SystemdUnits
import UnitGraphs

/// SY014, SY044
enum UnknownNames {
  static let rule = Rule(
    "SY014", "unknown-name", .error,
    finds: "An unknown system call, group of system calls, address family, namespace type or architecture.",
    why: "systemd logs a warning and ignores the word.",
    example: "[Service]\nExecStart=/bin/true\nSystemCallFilter=system-service",
    instead: "[Service]\nExecStart=/bin/true\nSystemCallFilter=@system-service")
  static let capability = Rule(
    "SY044", "unknown-capability", .warning,
    finds: "An unknown capability.",
    why: "systemd ignores the word without a message.",
    example: "[Service]\nExecStart=/bin/a\nUser=app\nAmbientCapabilities=NET_BIND_SERVICE",
    instead: "[Service]\nExecStart=/bin/a\nUser=app\nAmbientCapabilities=CAP_NET_BIND_SERVICE")

  static let unitRule = UnitRule(
    rule, splits: [capability], traits: [.judgesValue, .dropsWord],
    .values(of: [.boundingset, .syscalls, .families, .namespaces, .archs]) { item, report in
      guard let kind = item.setting.kind, let known = known(kind) else { return }
      let words = UnitWords.split(item.setting.value, .names).words
      var hasToldOfTilde = false
      for (position, word) in words.enumerated() {
        var name = word.text
        var start = word.range.lowerBound
        if position == 0, name.utf8.first == UInt8(ascii: "~") {
          name.removeFirst()
          start += 1
        }
        if name.isEmpty || name.utf8.contains(UInt8(ascii: ",")) { continue }
        if kind == .syscalls {
          name = String(name.prefix { $0 != ":" })
        }
        guard !isKnown(name, kind, known, isOnly: words.count == 1) else { continue }
        if name.hasPrefix("~") {
          if hasToldOfTilde { continue }
          hasToldOfTilde = true
        }
        report.add(finding(item, name, start..<start + name.utf8.count, kind, known))
      }
    })

  private static func finding(
    _ item: SettingCase, _ name: String, _ range: Range<Int>, _ kind: DirectiveKind, _ known: Set<String>
  ) -> Diagnostic {
    let rule: Rule = kind == .boundingset ? capability : Self.rule
    if name.utf8.first == UInt8(ascii: "~") {
      return item.atValue(
        rule, "'~' only works at the start of the value; '\(name)' is ignored", range,
        help: "write each list that starts with ~ in a \(item.setting.name)= of its own, with only one ~")
    }
    if kind == .boundingset, known.contains("cap_" + name.lowercased()) {
      return item.atValue(
        rule, "capability names start with CAP_", range, help: "write CAP_\(name.uppercased())",
        fix: item.replacing(range, by: "CAP_" + name.uppercased(), .unsafe))
    }
    let meant = SpellingHints.nearest(
      to: kind == .boundingset ? name.lowercased() : name, among: known.sorted())
    let spelt = meant.map { kind == .boundingset ? $0.uppercased() : $0 }
    return item.atValue(
      rule, "\(item.setting.name)= does not support '\(name)'", range,
      help: spelt.map { "did you mean \($0)?" } ?? "see systemd.exec(5) for the valid names",
      fix: spelt.flatMap { item.replacing(range, by: $0, .unsafe) })
  }

  private static func isKnown(_ name: String, _ kind: DirectiveKind, _ known: Set<String>, isOnly: Bool)
    -> Bool
  {
    switch kind {
    case .boundingset:
      return known.contains(name.lowercased()) || name.utf8.allSatisfy { (0x30...0x39).contains($0) }
    case .families:
      return isOnly && name == "none" || known.contains(name)
        || known.contains { $0.lowercased() == name.lowercased() }
    case .namespaces: return (isOnly && ValueReading.boolean(name) != nil) || known.contains(name)
    default: return known.contains(name)
    }
  }

  private static func known(_ kind: DirectiveKind) -> Set<String>? {
    switch kind {
    case .boundingset: capabilities
    case .syscalls: calls
    case .families: families
    case .namespaces: ["cgroup", "ipc", "mnt", "net", "pid", "time", "user", "uts"]
    case .archs: architectures
    default: nil
    }
  }

  /// capabilities(7)
  static let capabilities = Set(
    """
    audit_control audit_read audit_write block_suspend bpf checkpoint_restore chown dac_override
    dac_read_search fowner fsetid ipc_lock ipc_owner kill lease linux_immutable mac_admin
    mac_override mknod net_admin net_bind_service net_broadcast net_raw perfmon setfcap setgid
    setpcap setuid sys_admin sys_boot sys_chroot sys_module sys_nice sys_pacct sys_ptrace sys_rawio
    sys_resource sys_time sys_tty_config syslog wake_alarm
    """.spaceSeparatedWords.map { "cap_" + $0 })

  private static let calls: Set<String> = groups.union(
    (SystemCallNames.known + " " + laterCalls).spaceSeparatedWords)

  /// Those that Linux has gained since systemd 252.
  private static let laterCalls: String = """
    cachestat fchmodat2 file_getattr file_setattr futex_requeue futex_wait futex_wake getxattrat listmount listns
    listxattrat lsm_get_self_attr lsm_list_modules lsm_set_self_attr map_shadow_stack mseal open_tree_attr
    removexattrat riscv_hwprobe setxattrat statmount uprobe uretprobe
    """

  /// `systemd-analyze syscall-filter`; `@sandbox` came with 254.
  private static let groups: Set<String> = [
    "@default", "@aio", "@basic-io", "@chown", "@clock", "@cpu-emulation", "@debug", "@file-system",
    "@io-event",
    "@ipc", "@keyring", "@memlock", "@module", "@mount", "@network-io", "@obsolete", "@pkey", "@privileged",
    "@process", "@raw-io", "@reboot", "@resources", "@sandbox", "@setuid", "@signal", "@swap", "@sync",
    "@system-service", "@timer", "@known",
  ]

  /// address_families(7)
  private static let families: Set<String> = Set(
    """
    ALG APPLETALK ASH ATMPVC ATMSVC AX25 BLUETOOTH BRIDGE CAIF CAN DECnet ECONET FILE IB IEEE802154 INET INET6 IPX
    IRDA ISDN IUCV KCM KEY LLC LOCAL MCTP MPLS NETBEUI NETLINK NETROM NFC PACKET PHONET PPPOX QIPCRTR RDS ROSE
    ROUTE RXRPC SECURITY SMC SNA TIPC UNIX VSOCK WANPIPE X25 XDP
    """.split(whereSeparator: \.isWhitespace).map { "AF_" + $0 })

  /// systemd.unit(5), ConditionArchitecture=, and systemd.exec(5), SystemCallArchitectures=.
  static let architectures: Set<String> = [
    "native", "x86", "x86-64", "x32", "arm", "arm64", "alpha", "arc", "loongarch64", "mips", "mips64",
    "mips64-n32",
    "mips-le", "mips64-le", "mips64-le-n32", "parisc", "parisc64", "ppc", "ppc64", "ppc64-le", "riscv32",
    "riscv64",
    "s390", "s390x", "tilegx", "sparc", "sparc64", "cris", "ia64", "m68k", "nios2", "sh", "sh64",
  ]
}
