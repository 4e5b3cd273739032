/// A Linux capability, with what else a sandbox must allow before a service can use it.
public struct Capability: Sendable {
  public let name: String
  /// The calls and groups of calls that it exists for.
  public private(set) var systemCalls: [String] = []
  public private(set) var addressFamilies: [String] = []
  /// Boolean directives that block its use without dropping it.
  private var blockingDirectives: [String] = []

  /// Lets a service bind a port below 1024.
  static let bindService: Capability = .named("CAP_NET_BIND_SERVICE")

  /// The capabilities that need more than to be granted, in order of name.
  public static let withFurtherNeeds: [Capability] = [
    Capability(name: "CAP_BPF", systemCalls: ["bpf"]),
    Capability(name: "CAP_CHOWN", systemCalls: ["@chown"]),
    Capability(name: "CAP_MKNOD"),
    Capability(name: "CAP_NET_RAW", addressFamilies: ["AF_PACKET"]),
    Capability(name: "CAP_PERFMON", systemCalls: ["perf_event_open"]),
    Capability(name: "CAP_SETGID", systemCalls: ["@setuid"]),
    Capability(name: "CAP_SETPCAP", systemCalls: ["capset"]),
    Capability(name: "CAP_SETUID", systemCalls: ["@setuid"]),
    Capability(name: "CAP_SYSLOG", systemCalls: ["syslog"]),
    Capability(name: "CAP_SYS_BOOT", systemCalls: ["@reboot"]),
    Capability(name: "CAP_SYS_CHROOT", systemCalls: ["chroot"]),
    Capability(name: "CAP_SYS_MODULE", systemCalls: ["@module"]),
    Capability(name: "CAP_SYS_NICE", systemCalls: ["@resources"], blockingDirectives: ["RestrictRealtime"]),
    Capability(name: "CAP_SYS_PACCT", systemCalls: ["acct"]),
    Capability(name: "CAP_SYS_PTRACE", systemCalls: ["ptrace"]),
    Capability(name: "CAP_SYS_RAWIO", systemCalls: ["@raw-io"]),
    Capability(name: "CAP_SYS_TIME", systemCalls: ["@clock"]),
    Capability(name: "CAP_SYS_TTY_CONFIG", systemCalls: ["vhangup"]),
    Capability(name: "CAP_WAKE_ALARM"),
  ]

  /// Returns the capability of this name, in any case, as systemd reads it.
  static func named(_ text: String) -> Capability {
    let name = text.uppercased()
    return withFurtherNeeds.first { $0.name == name } ?? Capability(name: name)
  }

  /// The boolean directives that have to be off, besides `PrivateUsers=`.
  public var conflictingDirectives: [String] {
    Protection.all.filter { $0.droppedCapabilities.contains(name) }.map(\.directive) + blockingDirectives
  }
}
