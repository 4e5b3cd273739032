import SystemdUnits

/// Grammars of values that are lists or have several parts, as systemd.exec(5), systemd.service(5), systemd.socket(5) and
/// systemd.resource-control(5) give them. A test compares them with `systemd-analyze verify`.
enum CompoundValues {
  /// What a value should be, when it is not; `nil` when it is fine, or the directive is not one of these.
  static func expectation(_ name: String, _ value: String) -> String? {
    guard knows(name), let (wanted, accepts) = grammar(of: name) else { return nil }
    return accepts(value) ? nil : wanted
  }

  static func knows(_ name: String) -> Bool { names.contains(name) }

  /// The switch below compares a name with each of its cases, which is too slow for every setting.
  private static let names: Set<String> = Set(
    DirectiveCatalogue.standard.directives.map(\.name).filter { grammar(of: $0) != nil })

  private static func grammar(of name: String) -> (wanted: String, accepts: (String) -> Bool)? {
    switch name {
    case "SuccessExitStatus", "RestartPreventExitStatus", "RestartForceExitStatus":
      ("exit statuses from 0 to 255 or signals, separated by spaces", each(isStatus))
    case "IPAddressAllow", "IPAddressDeny":
      (
        "addresses such as 10.0.0.0/8, or any, localhost, link-local or multicast, separated by spaces",
        { $0.split(whereSeparator: \.isWhitespace).allSatisfy { AddressText.isPrefix($0) } }
      )
    case "SocketBindAllow", "SocketBindDeny": ("any, or [ipv4:|ipv6:][tcp:|udp:]PORTS", isBinding)
    case "RequiresOverridable", "RequisiteOverridable": ("names of units", each { UnitName($0) != nil })
    case "BusName": ("a bus name such as org.example.App", isBusName)
    case "User", "Group", "SocketUser", "SocketGroup": ("the name or number of an account", isAccount)
    case "SupplementaryGroups": ("names or numbers of groups, separated by spaces", each(isAccount))
    case "LimitCPU", "LimitRTTIME": ("a time span, or SOFT:HARD", limits { ValueReading.seconds($0) != nil })
    case "LimitNICE": ("a priority from -20 to +19, or a number from 0 to 40", limits(isNiceLimit))
    case "CPUShares", "StartupCPUShares":
      ("a number from 2 to 262144", { Int($0).map((2...262_144).contains) == true })
    case "CoredumpFilter":
      (
        "default, all, a hexadecimal mask, or names such as private-anonymous",
        each { mappings.contains($0) || UInt64($0.trimmingPrefix("0x"), radix: 16) != nil }
      )
    case "Personality": ("an architecture such as x86 or x86-64", personalities.contains)
    case "LogExtraFields": ("fields such as NAME=value, with names in capitals", each(isField))
    case "LogNamespace":
      (
        "a name of letters, digits and -_.:",
        { $0.allSatisfy { $0.isLetter || $0.isNumber || "-_.:\\".contains($0) } }
      )
    case "FileDescriptorName": ("a name without a colon", { !$0.contains(":") })
    case "ListenNetlink": ("a netlink family and optionally a group, such as kobject-uevent 1", isNetlink)
    case "BPFProgram": ("TYPE:PATH, such as egress:/sys/fs/bpf/filter", isProgram)
    case "ExtensionImages": ("absolute paths", each { $0.trimmingPrefix("-").hasPrefix("/") })
    case "MountImages": ("SOURCE:DESTINATION, with absolute paths", each(isImageMount))
    case "RootImageOptions": ("options, each optionally after a partition such as root:", each(isImageOption))
    case "RootHash":
      (
        "an absolute path, or a hexadecimal hash",
        { $0.hasPrefix("/") || $0.count >= 32 && $0.count.isMultiple(of: 2) && $0.allSatisfy(\.isHexDigit) }
      )
    case "RootHashSignature":
      (
        "an absolute path, or base64:DATA",
        { $0.hasPrefix("/") || $0.hasPrefix("base64:") && isBase64(String($0.dropFirst(7))) }
      )
    case "StandardInputData": ("Base64", isBase64)
    case "RestrictNetworkInterfaces":
      ("names of network interfaces", each { UInt($0.trimmingPrefix("~")) == nil && !$0.contains("/") })
    case "LoadCredential", "LoadCredentialEncrypted":
      ("NAME or NAME:PATH, with a name without slashes", { !$0.prefix { $0 != ":" }.contains("/") })
    default: nil
    }
  }

  private static func each(_ accepts: @escaping (String) -> Bool) -> (String) -> Bool {
    { UnitWords.split($0, .paths).words.allSatisfy { accepts($0.text) } }
  }

  private static func limits(_ accepts: @escaping (String) -> Bool) -> (String) -> Bool {
    { value in
      let parts: [Substring] = fields(value)
      return parts.count <= 2 && parts.allSatisfy { accepts(String($0)) }
    }
  }

  private static func fields(_ value: String) -> [Substring] {
    value.split(separator: ":", omittingEmptySubsequences: false)
  }

  private static func isStatus(_ word: String) -> Bool {
    if word.hasPrefix("0x") { return UInt8(word.dropFirst(2), radix: 16) != nil }
    return UInt8(word) != nil || statuses.contains(word) || ValueGrammar.isSignal(word)
  }

  private static func isBinding(_ value: String) -> Bool {
    var parts: ArraySlice<Substring> = fields(value)[...]
    for words in [["ipv4", "ipv6"], ["tcp", "udp"]]
    where parts.first.map({ words.contains(String($0)) }) == true {
      parts.removeFirst()
    }
    guard let ports = parts.first else { return true }
    let ends: [UInt16] = ports.split(separator: "-", omittingEmptySubsequences: false).map { UInt16($0) ?? 0 }
    return parts.count == 1
      && (ports == "any" || ends.count <= 2 && !ends.contains(0) && ends == ends.sorted())
  }

  /// The D-Bus specification, "Valid Names".
  private static func isBusName(_ value: String) -> Bool {
    let isUnique: Bool = value.hasPrefix(":")
    let parts: [Substring] = value.dropFirst(isUnique ? 1 : 0).split(
      separator: ".", omittingEmptySubsequences: false)
    return parts.count > 1
      && parts.allSatisfy { part in
        part.first.map { isUnique || !$0.isNumber } == true
          && part.allSatisfy { $0.isASCII && ($0.isLetter || $0.isNumber) || "-_".contains($0) }
      }
  }

  private static func isAccount(_ value: String) -> Bool {
    if let number = Int(value) { return (0..<Int(UInt32.max)).contains(number) && number != 65_535 }
    return !value.contains { ":/".contains($0) }
  }

  private static func isNiceLimit(_ value: String) -> Bool {
    let range: ClosedRange<Int> = value.hasPrefix("+") || value.hasPrefix("-") ? -20...19 : 0...40
    return Int(value).map(range.contains) == true
  }

  private static func isField(_ word: String) -> Bool {
    let name: Substring = word.prefix { $0 != "=" }
    return name.count < word.count && name.first?.isUppercase == true
      && name.allSatisfy { $0.isASCII && ($0.isUppercase || $0.isNumber) || $0 == "_" }
  }

  private static func isNetlink(_ value: String) -> Bool {
    let words: [Substring] = value.split(whereSeparator: \.isWhitespace)
    guard let family = words.first, words.count <= 2 else { return false }
    return (netlinkFamilies.contains(String(family)) || UInt32(family) != nil)
      && words.dropFirst().allSatisfy { UInt32($0) != nil }
  }

  private static func isProgram(_ value: String) -> Bool {
    let parts: [Substring] = fields(value)
    return parts.count > 1 && attachments.contains(String(parts[0])) && parts[1].hasPrefix("/")
  }

  private static func isImageMount(_ word: String) -> Bool {
    let parts: [Substring] = fields(String(word.trimmingPrefix("-")))
    return parts.count > 1 && parts.prefix(2).allSatisfy { $0.hasPrefix("/") }
  }

  private static func isImageOption(_ word: String) -> Bool {
    let parts: [Substring] = fields(word)
    return parts.count == 1 || partitions.contains(where: parts[0].hasPrefix)
  }

  /// systemd skips spaces, and wants the padding.
  private static func isBase64(_ value: String) -> Bool {
    let text: String = value.filter { !$0.isWhitespace }
    return text.count.isMultiple(of: 4)
      && text.allSatisfy { $0.isASCII && ($0.isLetter || $0.isNumber) || "+/=".contains($0) }
  }

  private static func words(_ text: String) -> Set<String> {
    Set(text.split(whereSeparator: \.isWhitespace).map(String.init))
  }

  /// `systemd-analyze exit-status`
  private static let statuses: Set<String> = words(
    """
    SUCCESS FAILURE INVALIDARGUMENT NOTIMPLEMENTED NOPERMISSION NOTINSTALLED NOTCONFIGURED NOTRUNNING USAGE
    DATAERR NOINPUT NOUSER NOHOST UNAVAILABLE SOFTWARE OSERR OSFILE CANTCREAT IOERR TEMPFAIL PROTOCOL NOPERM
    CONFIG CHDIR NICE FDS EXEC MEMORY LIMITS OOM_ADJUST SIGNAL_MASK STDIN STDOUT CHROOT IOPRIO TIMERSLACK
    SECUREBITS SETSCHEDULER CPUAFFINITY GROUP USER CAPABILITIES CGROUP SETSID CONFIRM STDERR PAM NETWORK
    NAMESPACE NO_NEW_PRIVILEGES SECCOMP SELINUX_CONTEXT PERSONALITY APPARMOR ADDRESS_FAMILIES
    RUNTIME_DIRECTORY CHOWN SMACK_PROCESS_LABEL KEYRING STATE_DIRECTORY CACHE_DIRECTORY LOGS_DIRECTORY
    CONFIGURATION_DIRECTORY NUMA_POLICY CREDENTIALS BPF EXCEPTION
    """)
  private static let mappings: Set<String> = words(
    """
    default all private-anonymous shared-anonymous private-file-backed shared-file-backed elf-headers private-huge
    shared-huge private-dax shared-dax
    """)
  private static let personalities: Set<String> = words(
    "arm arm64 ppc ppc-le ppc64 ppc64-le s390 s390x x86 x86-64")
  private static let netlinkFamilies: Set<String> = words(
    """
    route firewall inet-diag nflog xfrm selinux iscsi audit fib-lookup connector netfilter ip6-fw dnrtmsg
    kobject-uevent generic scsitransport ecryptfs rdma
    """)
  private static let attachments: Set<String> = words(
    """
    ingress egress sock_create sock_ops device bind4 bind6 connect4 connect6 post_bind4 post_bind6 sendmsg4 sendmsg6
    sysctl recvmsg4 recvmsg6 getsockopt setsockopt
    """)
  private static let partitions: [String] = [
    "root", "usr", "home", "srv", "esp", "xbootldr", "swap", "tmp", "var",
  ]
}
