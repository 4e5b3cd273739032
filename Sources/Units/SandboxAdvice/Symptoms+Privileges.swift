internal import Diagnostics
internal import FleetModel
internal import Hardening

extension Symptoms {
  /// Something that fails with EPERM without its system call or its capability.
  private struct Operation {
    /// How programs name it, in lowercase.
    let phrases: [String]
    /// The system call and the group that allows it, if a filter can be the only obstacle.
    var call: (name: String, group: String)?
    var capability: String?
  }

  private static let operations: [Operation] = [
    Operation(phrases: ["chroot", "change root"], capability: "CAP_SYS_CHROOT"),
    Operation(
      phrases: ["chown", "fchown", "lchown", "changing ownership", "change owner"],
      call: ("fchownat", "@chown"),
      capability: "CAP_CHOWN"),
    Operation(
      phrases: ["setpriority", "nice", "renice", "set priority", "sched_setscheduler"],
      call: ("setpriority", "@resources"), capability: "CAP_SYS_NICE"),
    Operation(
      phrases: ["sched_setaffinity", "affinity", "mbind", "set_mempolicy", "ioprio_set"],
      call: ("sched_setaffinity", "@resources")),
    Operation(phrases: ["capset", "cap_set_proc"], call: ("capset", "capset")),
    Operation(
      phrases: ["settimeofday", "clock_settime", "adjtimex", "set date"], capability: "CAP_SYS_TIME"),
    Operation(phrases: ["mlock"], call: ("mlockall", "@memlock"), capability: "CAP_IPC_LOCK"),
    Operation(phrases: ["setrlimit"], call: ("setrlimit", "setrlimit"), capability: "CAP_SYS_RESOURCE"),
    Operation(phrases: ["sock_raw", "raw socket", "af_packet", "icmp socket"], capability: "CAP_NET_RAW"),
    Operation(phrases: ["rtnetlink", "siocsif", "tunsetiff", "so_mark"], capability: "CAP_NET_ADMIN"),
  ]

  private static let userChanges: [String] = [
    "setuid", "setgid", "seteuid", "setegid", "setreuid", "setregid", "setresuid", "setresgid", "setgroups",
    "initgroups", "set user", "set group", "set uid", "set gid", "change user", "change group", "switch user",
    "switch to user", "drop privileges", "dropping privileges", "drop root",
  ]

  /// With `SystemCallErrorNumber=`, a filter returns an error. Only without it, or for another architecture, does it kill.
  func fatalSystemCall(in line: JournalLine) -> Diagnosis? {
    guard line.mentions(["sigsys", "31/sys", "bad system call"]),
      !sandbox.effective.allows(systemCalls: "@privileged")
    else { return nil }
    return Diagnosis(cause: "SystemCallFilter= ends a program that makes another system call")
  }

  /// In a private user namespace, the other account does not exist, and the error is EINVAL.
  func changeOfUser(in line: JournalLine) -> Diagnosis? {
    guard line.isNotPermitted || line.mentions(["invalid argument"]), line.mentionsNearby(Self.userChanges)
    else { return nil }
    let missing = ["CAP_SETGID", "CAP_SETUID"].filter { !sandbox.effective.grants(capability: $0) }
    guard !missing.isEmpty else { return nil }
    let exception = sandbox.advice(applying: missing.map(Relaxation.capability))
    guard !service.identity.isRoot else {
      return Diagnosis(
        cause: "the program changes its user, and even root needs capabilities for that", remedy: exception)
    }
    let example = line.mentions(["unbound"]) ? #" (`username: ""` under `server:`)"# : ""
    return Diagnosis(
      cause: "the program tries to change its user, but the unit has done so already",
      remedy: "turn off the program's own setting for its user\(example), or else \(exception)")
  }

  func demandForRoot(in line: JournalLine) -> Diagnosis? {
    let demands = [
      "not superuser", "must be root", "must be run as root", "must run as root", "need to be root",
      "requires root", "needs root",
    ]
    guard !service.identity.isRoot, line.mentions(demands) else { return nil }
    return Diagnosis(
      cause: "the program refuses to run as another user than root",
      remedy: "turn off that check in the program, or else " + sandbox.advice(applying: [.user(.root)]))
  }

  /// Blames the filter only if it denies the call that the line names, and otherwise the missing capability.
  func privilegedOperation(in line: JournalLine) -> Diagnosis? {
    if line.isDenied, line.mentionsNearby(["bind", "listen"]), mentionsPrivilegedPort(line) {
      return diagnosis(lacking: "CAP_NET_BIND_SERVICE")
    }
    // Unlike the other calls, setpriority fails with EACCES.
    guard line.isNotPermitted || line.isDenied && line.mentionsNearby(["setpriority", "niceness"]),
      let operation = Self.operations.first(where: { line.mentions($0.phrases) })
        ?? Self.operations.first(where: { line.mentionsNearby($0.phrases) })
    else { return nil }
    if let call = operation.call, !sandbox.effective.allows(systemCalls: call.name) {
      return Diagnosis(
        cause: "SystemCallFilter= refuses \(call.group)",
        remedy: sandbox.advice(applying: [.systemCalls(call.group)]))
    }
    return operation.capability.flatMap(diagnosis(lacking:))
  }

  /// An EPERM that names no operation gives no reason to prefer one exception to another.
  func unnamedPrivilege(in line: JournalLine) -> Diagnosis? {
    guard line.isNotPermitted, !sandbox.effective.grants(capability: "CAP_SYS_ADMIN") else { return nil }
    let isFiltered = !sandbox.effective.allows(systemCalls: "@setuid")
    return Diagnosis(
      cause: "the program may need a capability"
        + (isFiltered ? ", or a privileged system call that SystemCallFilter= refuses" : ""))
  }

  private func diagnosis(lacking capability: String) -> Diagnosis? {
    guard !sandbox.effective.grants(capability: capability) else { return nil }
    return Diagnosis(
      cause: "the service lacks the capability \(capability)",
      remedy: sandbox.advice(applying: [.capability(capability)]))
  }

  /// Returns whether the line has an address with a port below 1024, such as `0.0.0.0:80` or `('::', 80)`.
  private func mentionsPrivilegedPort(_ line: JournalLine) -> Bool {
    let text = line.text
    return [":", "', ", "port "].flatMap { text.ranges(of: $0) }.contains { separator in
      // In a time of day, the digits before a colon follow no dot.
      let before = text[..<separator.lowerBound]
      let isTime = before.last?.isNumber == true && before.last { !$0.isNumber } != "."
      let port = Int(text[separator.upperBound...].prefix(while: \.isNumber))
      return !isTime && port.map((1..<1024).contains) == true
    }
  }
}
