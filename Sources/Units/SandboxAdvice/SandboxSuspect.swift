internal import Diagnostics
internal import FleetModel
internal import Hardening

/// A part of the sandbox that may have made a service fail, according to a line of its journal.
///
/// systemd does not log what a sandbox denies, so the program's own messages are the only evidence, and the
/// result is never certain.
public struct SandboxSuspect {
  /// The journal line that points to the cause.
  public let line: String
  /// The explanation for the operator.
  public let cause: String
  /// The suggested change to the profile.
  public let remedy: String

  /// Searches a journal for the cause of a failure. Returns `nil` if no line points to a restriction that is
  /// in force, or to a container's program.
  public init?(sandbox: ServiceSandbox, journal: [String]) {
    let name = sandbox.service.name.value
    guard sandbox.service.container == nil else {
      // This message comes from catatonit, the container's init process.
      guard let match = journal.last(where: { $0.contains("failed to exec pid1") }) else { return nil }
      line = match
      cause = "the container's program, or its interpreter, is missing in the image or is not executable"
      remedy = "correct the image's CMD or ENTRYPOINT, or what replaces them in service \(name)"
      return
    }
    guard let (match, diagnosis) = Symptoms(sandbox: sandbox, journal: journal).firstMatch() else {
      return nil
    }
    line = match.text
    cause = "the sandbox may be the cause: " + diagnosis.cause
    if let change = diagnosis.remedy {
      remedy =
        "\(change) in service \(name)" + (sandbox.drillAdvice.map { " (if that is not enough, \($0))" } ?? "")
    } else {
      remedy = sandbox.drillAdvice ?? "add an exception under `sandbox` in service \(name)"
    }
  }
}

extension ServiceSandbox {
  /// Returns the advice for a failure whose journal points to no restriction, or `nil` if nothing suggests the sandbox.
  ///
  /// A program that answers an HTTP health check runs in its sandbox, and its answer is the better lead.
  public func generalAdvice(forFailure reason: String) -> String? {
    guard !Self.containsHTTPStatus(reason) else { return nil }
    return drillAdvice.map { "fix the cause (if it may be the sandbox, \($0))" }
  }

  /// Returns whether the reason for a failure quotes the answer to a health check, as in `GET /up: 400`.
  private static func containsHTTPStatus(_ reason: String) -> Bool {
    let parts = reason.split(separator: ": ")
    return zip(parts, parts.dropFirst()).contains { request, answer in
      request.hasPrefix("GET /") && Int(answer.prefix { !" ,;".contains($0) }) != nil
    }
  }

  /// The advice to find the exceptions by experiment, or `nil` where that cannot help. A lab has no NixOS hosts.
  var drillAdvice: String? {
    guard isRestrictive, !node.target.isNixOS else { return nil }
    return "run `\(imagegen: .labDrill, "sandbox")` to find the exceptions that \(service.name.value) needs"
  }

  /// Returns the relaxation for a directory in /run that a journal shows to be missing. No exception would create it.
  public func missingRuntimeDirectory(in journal: [String]) -> Relaxation? {
    Symptoms(sandbox: self, journal: journal).missingRuntimeDirectory
  }

  /// Returns the advice to apply relaxations: "set `sandbox: {preset: application}`".
  public func advice(applying relaxations: [Relaxation]) -> String {
    ProfileChange(applying: relaxations, to: service).instruction
  }

  /// Returns the advice that lifts a restriction in the most direct way.
  ///
  /// A program that generates code or watches other processes usually needs more of `application`, so it gets that preset.
  public func advice(lifting restriction: Restriction) -> String {
    let directive = restriction.directive
    if isSetVerbatim(directive) { return "remove `unit.Service.\(directive)`" }
    let suitsApplication =
      [.executableMemory, .otherProcesses].contains(restriction)
      && service.sandbox.preset.value == Hardening.defaultPreset.name
      && !service.sandbox.exceptions.contains { $0.directive.value == directive }
    return advice(applying: [suitsApplication ? .preset("application") : .lifting(restriction)])
  }
}
