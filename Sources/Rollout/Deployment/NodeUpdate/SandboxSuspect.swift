internal import Diagnostics
internal import FleetModel
internal import Hardening
internal import SystemdUnits

/// A directive of a sandbox that a line of the journal points to. systemd does not log what a sandbox refuses, so the
/// program's own words are all there is: this is a suspicion, never a verdict.
struct SandboxSuspect {
  /// The line of the journal.
  let line: String
  /// Names the directive.
  let cause: String
  /// What to write into the profile.
  let remedy: String

  private struct Sign {
    let directive: String
    /// What it does to a program.
    let effect: String
    /// A line shows the sign if a word of it begins with one of each list; in lower case.
    let words: [[String]]
    /// What helps, if that is not a looser sandbox.
    var remedy: String?
  }

  private static let missing = ["no such file", "enoent", "not found", "permission denied", "eacces"]

  /// The more telling ones come first.
  private static let signs = [
    Sign(
      directive: "ProtectSystem", effect: "needs every path that the unit names to exist",
      words: [["226/namespace", "failed at step namespace"]],
      remedy: "set `user`, for whom `writes` creates directories, or correct the path in `writes` or `state`"),
    Sign(
      directive: "SystemCallFilter", effect: "ends a program that makes another system call",
      words: [["sigsys", "31/sys", "bad system call"]]),
    Sign(
      directive: "MemoryDenyWriteExecute", effect: "forbids code that is generated at run time",
      words: [
        [
          "mprotect", "prot_exec", "executable memory", "write+execute", "executable stack", "setpermissions",
          "coderange", "failed to map segment", "could not reserve enough space for code",
        ]
      ]),
    Sign(
      directive: "MemoryDenyWriteExecute", effect: "forbids code that is generated at run time",
      words: [
        ["jit ", "jit:", "llvm"], ["fail", "fatal", "denied", "not permitted", "cannot", "could not"],
      ]),
    Sign(
      directive: "ProtectSystem", effect: "makes the file system read-only",
      words: [["read-only file system", "erofs"]],
      remedy: "add `writes: [DIRECTORY]`, or a `state` directory,"),
    Sign(directive: "ProcSubset", effect: "hides most of /proc", words: [["/proc/"], missing]),
    Sign(
      directive: "ProtectProc", effect: "hides other processes in /proc",
      words: [(1...9).map { "/proc/\($0)" }, missing]),
    Sign(directive: "ProtectHome", effect: "hides /home and /root", words: [["/home/", "/root/"], missing]),
    Sign(directive: "PrivateDevices", effect: "hides most of /dev", words: [["/dev/"], missing]),
    Sign(
      directive: "RestrictAddressFamilies", effect: "refuses other kinds of socket",
      words: [["address family not supported", "eafnosupport"]]),
    Sign(
      directive: "SystemCallFilter", effect: "refuses privileged system calls",
      words: [["operation not permitted", "eperm"]]),
  ]

  /// `nil` if no line points to a directive that is in force, or to a container's program.
  init?(sandbox: ServiceSandbox, journal: [String]) {
    // These are catatonit's words.
    if sandbox.isContainer, let found = journal.last(where: { $0.contains("failed to exec pid1") }) {
      line = found
      cause = "the container's program, or its interpreter, is missing in the image or is not executable"
      remedy = "correct the image's CMD or ENTRYPOINT, or what replaces them in service \(sandbox.service)"
      return
    }
    let lines = journal.reversed().map { (text: $0, lower: $0.lowercased()[...]) }
    for sign in Self.signs {
      let values = Self.values(of: sign.directive, in: sandbox.directives)
      guard !values.isEmpty,
        let found = lines.first(where: { line in
          sign.words.allSatisfy { $0.contains { Self.has($0, line.lower) } }
        })
      else { continue }
      line = found.text
      cause = "the sandbox may be the cause: \(sign.directive)= \(sign.effect)"
      let looser = Self.values(
        of: sign.directive, in: Hardening.preset(named: "application").map(Hardening.directives) ?? [])
      let exception = "`sandbox: {except: {\(sign.directive): {value: …, reason: …}}}`"
      let change =
        sign.remedy
        ?? (looser == values ? "set \(exception)" : "set `sandbox: {preset: application}`, or \(exception),")
      remedy = "\(change) in service \(sandbox.service)"
      return
    }
    return nil
  }

  private static func has(_ word: String, _ line: Substring) -> Bool {
    line.ranges(of: word).contains { line[..<$0.lowerBound].last?.isLetter != true }
  }

  /// Without those that restrict nothing.
  private static func values(of key: String, in directives: [UnitFile.Directive]) -> [String] {
    directives.filter { $0.key == key }.map(\.value).filter {
      !["", "no", "false", "off", "all", "default"].contains($0)
    }
  }
}
