/// A boolean directive that also takes capabilities or system calls away, whatever the unit's lists allow.
struct Protection {
  let directive: String
  var droppedCapabilities: [String] = []
  /// Calls and groups of calls, as `SystemCallFilter=` names them.
  var deniedCalls: [String] = []

  /// The implications that systemd.exec(5) lists.
  static let all: [Protection] = [
    Protection(
      directive: "PrivateDevices", droppedCapabilities: ["CAP_MKNOD", "CAP_SYS_RAWIO"],
      deniedCalls: ["@raw-io"]),
    Protection(
      directive: "ProtectClock", droppedCapabilities: ["CAP_SYS_TIME", "CAP_WAKE_ALARM"],
      deniedCalls: ["@clock"]),
    Protection(directive: "ProtectHostname", deniedCalls: ["setdomainname", "sethostname"]),
    Protection(directive: "ProtectKernelLogs", droppedCapabilities: ["CAP_SYSLOG"], deniedCalls: ["syslog"]),
    Protection(
      directive: "ProtectKernelModules", droppedCapabilities: ["CAP_SYS_MODULE"], deniedCalls: ["@module"]),
  ]

  /// Returns whether it denies the call, or every call of the group.
  func denies(_ name: String) -> Bool {
    let calls = SystemCallSet(named: name)
    return deniedCalls.contains {
      $0 == name || calls != .empty && calls.isSubset(of: SystemCallSet(named: $0))
    }
  }
}
