internal import Diagnostics
internal import FleetModel
internal import Hardening
internal import SystemdUnits

/// A sandbox directive that may have made a service fail, according to a line of its journal.
///
/// systemd does not log what a sandbox denies, so the program's own messages are the only evidence, and the
/// result is never certain.
struct SandboxSuspect {
  /// The journal line that points to the directive.
  let line: String
  /// The explanation for the operator, which names the directive.
  let cause: String
  /// The suggested change to the profile.
  let remedy: String

  /// An error message that programs typically log when a directive restricts them.
  private struct Symptom {
    let directive: String
    /// The directive's effect on a program.
    let effect: String
    /// Lists of alternative phrases, in lowercase.
    let phrases: [[String]]
    /// The suggested fix, or `nil` if that is a looser sandbox.
    var remedy: String?

    /// Returns whether the line contains a phrase from every list, each at the start of a word.
    func matches(_ lowercasedLine: String) -> Bool {
      phrases.allSatisfy { alternatives in
        alternatives.contains { phrase in
          lowercasedLine.ranges(of: phrase).contains { range in
            lowercasedLine[..<range.lowerBound].last?.isLetter != true
          }
        }
      }
    }
  }

  private static let accessErrors: [String] = [
    "no such file", "enoent", "not found", "permission denied", "eacces",
  ]
  private static let permissiveValues: Set<String> = ["", "no", "false", "off", "all", "default"]

  /// The known symptoms, with the most conclusive first.
  private static let symptoms: [Symptom] = [
    Symptom(
      directive: "ProtectSystem", effect: "needs every path that the unit names to exist",
      phrases: [["226/namespace", "failed at step namespace"]],
      remedy: "set `user`, for whom `writes` creates directories, or correct the path in `writes` or `state`"),
    Symptom(
      directive: "SystemCallFilter", effect: "ends a program that makes another system call",
      phrases: [["sigsys", "31/sys", "bad system call"]]),
    Symptom(
      directive: "MemoryDenyWriteExecute", effect: "forbids code that is generated at run time",
      phrases: [
        [
          "mprotect", "prot_exec", "executable memory", "write+execute", "executable stack", "setpermissions",
          "coderange", "failed to map segment", "could not reserve enough space for code",
        ]
      ]),
    Symptom(
      directive: "MemoryDenyWriteExecute", effect: "forbids code that is generated at run time",
      phrases: [
        ["jit ", "jit:", "llvm"], ["fail", "fatal", "denied", "not permitted", "cannot", "could not"],
      ]),
    Symptom(
      directive: "ProtectSystem", effect: "makes the file system read-only",
      phrases: [["read-only file system", "erofs"]],
      remedy: "add `writes: [DIRECTORY]`, or a `state` directory,"),
    Symptom(directive: "ProcSubset", effect: "hides most of /proc", phrases: [["/proc/"], accessErrors]),
    Symptom(
      directive: "ProtectProc", effect: "hides other processes in /proc",
      phrases: [(1...9).map { "/proc/\($0)" }, accessErrors]),
    Symptom(
      directive: "ProtectHome", effect: "hides /home and /root",
      phrases: [["/home/", "/root/"], accessErrors]),
    Symptom(directive: "PrivateDevices", effect: "hides most of /dev", phrases: [["/dev/"], accessErrors]),
    Symptom(
      directive: "RestrictAddressFamilies", effect: "refuses other kinds of socket",
      phrases: [["address family not supported", "eafnosupport"]]),
    Symptom(
      directive: "SystemCallFilter", effect: "refuses privileged system calls",
      phrases: [["operation not permitted", "eperm"]]),
  ]

  /// Searches a journal for the cause of a failure. Returns `nil` if no line points to a directive that is
  /// in force, or to a container's program.
  init?(sandbox: ServiceSandbox, journal: [String]) {
    // This message comes from catatonit, the container's init process.
    if sandbox.isContainer, let match = journal.last(where: { $0.contains("failed to exec pid1") }) {
      line = match
      cause = "the container's program, or its interpreter, is missing in the image or is not executable"
      remedy = "correct the image's CMD or ENTRYPOINT, or what replaces them in service \(sandbox.service)"
      return
    }
    let lines = journal.map { (text: $0, lowercased: $0.lowercased()) }
    for symptom in Self.symptoms {
      let values = Self.restrictiveValues(of: symptom.directive, in: sandbox.directives)
      guard !values.isEmpty, let match = lines.last(where: { symptom.matches($0.lowercased) }) else {
        continue
      }
      line = match.text
      cause = "the sandbox may be the cause: \(symptom.directive)= \(symptom.effect)"
      let change = symptom.remedy ?? Self.advice(forLoosening: symptom.directive, currentValues: values)
      remedy = "\(change) in service \(sandbox.service)"
      return
    }
    return nil
  }

  /// Returns the advice to make an exception for a directive. It also offers the `application` preset if that
  /// has other values for the directive.
  private static func advice(forLoosening directive: String, currentValues: [String]) -> String {
    let presetDirectives = Hardening.preset(named: "application").map(Hardening.directives) ?? []
    let exception = "`sandbox: {except: {\(directive): {value: …, reason: …}}}`"
    return restrictiveValues(of: directive, in: presetDirectives) == currentValues
      ? "set \(exception)" : "set `sandbox: {preset: application}`, or \(exception),"
  }

  /// Returns the values of the directives with this key, except those that restrict nothing.
  private static func restrictiveValues(of key: String, in directives: [UnitFile.Directive]) -> [String] {
    directives.filter { $0.key == key }.map(\.value).filter { !permissiveValues.contains($0) }
  }
}
