internal import Diagnostics
internal import FleetModel
internal import Hardening
internal import SystemdUnits

/// Recognises the errors that programs typically log when their sandbox restricts them.
struct Symptoms {
  /// The restriction that a line points to.
  struct Diagnosis {
    let cause: String
    /// The change to the profile, or `nil` if the line does not say enough to choose one.
    var remedy: String?
  }

  let sandbox: ServiceSandbox
  private let lines: [JournalLine]

  var service: Service { sandbox.service }

  init(sandbox: ServiceSandbox, journal: [String]) {
    self.sandbox = sandbox
    lines = JournalLine.newestFirst(in: journal)
  }

  /// Returns the most conclusive symptom in the journal, with the newest line that shows it.
  func firstMatch() -> (line: JournalLine, diagnosis: Diagnosis)? {
    let checks: [(JournalLine) -> Diagnosis?] = [
      missingPath, takenAccountName, missingNullDevice, fatalSystemCall, unexecutableState, generatedCode,
      changeOfUser, demandForRoot,
      unwritableHome,
      runtimeDirectory, fileInRun, readOnlyPath, hiddenPath, filteredDevice, addressFamily,
      privilegedOperation,
      foreignDirectory,
      missingHome,
      unnamedPrivilege,
    ]
    for check in checks {
      for line in lines {
        if let diagnosis = check(line) { return (line, diagnosis) }
      }
    }
    return nil
  }

  // MARK: Setting up the process

  /// systemd cannot allocate a dynamic user whose name belongs to a group of the host, such as `video`.
  private func takenAccountName(in line: JournalLine) -> Diagnosis? {
    guard line.mentions(["217/user"]), sandbox.hasDynamicUser, let name = service.dynamicUser else {
      return nil
    }
    return Diagnosis(
      cause: "a dynamic user needs the name \(name), which a user or group of the node may have already",
      remedy: AccountName("\(name)-service").map { sandbox.advice(applying: [.user($0)]) })
  }

  private func missingNullDevice(in line: JournalLine) -> Diagnosis? {
    guard line.mentions(["208/stdin"]), sandbox.unit.values("DevicePolicy", in: "Service").last == "strict"
    else { return nil }
    return Diagnosis(
      cause: "DevicePolicy=strict denies /dev/null, which is the service's standard input",
      remedy: sandbox.advice(applying: [.adding("/dev/null rw", to: "DeviceAllow")]))
  }

  // MARK: Files

  private func missingPath(in line: JournalLine) -> Diagnosis? {
    guard line.mentions(["226/namespace", "failed at step namespace"]) else { return nil }
    let cause = "every path that the unit names has to exist"
    guard sandbox.hasDynamicUser, !service.writablePaths.isEmpty, let user = service.dynamicUser else {
      return Diagnosis(cause: cause, remedy: "correct the paths in `writes`, `state` and `sandbox.except`")
    }
    return Diagnosis(
      cause: cause + ", and `writes` creates directories only for a static user",
      remedy: sandbox.advice(applying: [.user(user)]))
  }

  private func unexecutableState(in line: JournalLine) -> Diagnosis? {
    guard line.isDenied || line.mentions(["failed to map segment"]) else { return nil }
    var paths = line.paths.map { $0.description.replacing("/var/lib/private/", with: "/var/lib/") }
    if line.mentions(["./"]), let directory = service.workingDirectory {
      paths.append(directory.value.description)
    }
    let directory = sandbox.unexecutableState.first { directory in
      paths.contains { ($0 + "/").hasPrefix(directory + "/") }
    }
    return directory.map { directory in
      Diagnosis(
        cause: "systemd lets a dynamic user execute nothing in its state",
        remedy: sandbox.advice(applying: [.adding(directory, to: "ExecPaths")]))
    }
  }

  /// Without HOME, programs put their hidden directories into `/` or into the working directory.
  private func unwritableHome(in line: JournalLine) -> Diagnosis? {
    guard line.isReadOnly || line.isDenied else { return nil }
    let isInHome = line.paths.contains { path in
      ["/.", "/nonexistent", "/root/."].contains { path.description.hasPrefix($0) }
    }
    let isRelative =
      line.isReadOnly && line.paths.isEmpty
      && (line.mentions(["~"]) || lines.contains(where: mentionsMissingHome))
    return isInHome || isRelative ? homeDiagnosis : nil
  }

  private func missingHome(in line: JournalLine) -> Diagnosis? {
    mentionsMissingHome(line) ? homeDiagnosis : nil
  }

  private func mentionsMissingHome(_ line: JournalLine) -> Bool {
    (line.text.contains("HOME") || line.mentions(["home dir"]))
      && line.mentions(["not ", "neither", "unset", "undefined", "unbound", "keyerror", "unable", "cannot"])
  }

  private var homeDiagnosis: Diagnosis? {
    guard sandbox.lacksHome else { return nil }
    return Diagnosis(
      cause: "the service has no HOME that it can write to", remedy: sandbox.advice(applying: [.home]))
  }

  /// The relaxation that creates the directory in /run which the journal shows to be missing.
  var missingRuntimeDirectory: Relaxation? { lines.lazy.compactMap(missingRuntimeDirectory(in:)).first }

  private func runtimeDirectory(in line: JournalLine) -> Diagnosis? {
    missingRuntimeDirectory(in: line).map {
      Diagnosis(cause: "the service has no directory in /run", remedy: sandbox.advice(applying: [$0]))
    }
  }

  /// Only root can create a directory in /run, even where the sandbox leaves that writable.
  private func missingRuntimeDirectory(in line: JournalLine) -> Relaxation? {
    let lacksDirectory = line.mentions(["no such file", "enoent"]) && reportsNewFile(line)
    guard line.isReadOnly || lacksDirectory || line.isDenied && reportsNewDirectory(line),
      service.runtimeDirectory == nil,
      let components = writtenDirectory(in: line)?.description.trimmingPrefix("/var").split(separator: "/"),
      components.count > 1, components[0] == "run"
    else { return nil }
    return .runtimeDirectory(String(components[1]))
  }

  /// An exception that let a service write to /run itself would also let it change the host's units.
  private func fileInRun(in line: JournalLine) -> Diagnosis? {
    guard line.isDenied || line.isReadOnly, reportsNewFile(line), let path = line.paths.last,
      path.parent?.description.trimmingPrefix("/var") == "/run"
    else { return nil }
    let directory = service.runtimeDirectory?.value ?? service.name.value.description
    let move = "change \(path) to /run/\(directory)/\(path.lastComponent)"
    return Diagnosis(
      cause: line.isReadOnly ? "the sandbox makes /run read-only" : "only root can create files in /run",
      remedy: service.runtimeDirectory == nil
        ? sandbox.advice(applying: [.runtimeDirectory(directory)]) + ", and " + move : move)
  }

  /// Returns whether a line is about the program's own PID file or socket, and not about that of a server.
  private func reportsNewFile(_ line: JournalLine) -> Bool {
    line.mentionsNearby(["pid", "write", "creat", "bind", "listen"])
      && !line.mentionsNearby(["connect", "dial"])
  }

  private func reportsNewDirectory(_ line: JournalLine) -> Bool {
    line.mentionsNearby(["mkdir", "makedirs", "create director", "creating director"])
  }

  private func readOnlyPath(in line: JournalLine) -> Diagnosis? {
    guard line.isReadOnly, sandbox.isInForce(.readOnlySystem) else { return nil }
    let cause = "ProtectSystem= makes the file system read-only"
    guard let directory = writtenDirectory(in: line) else { return Diagnosis(cause: cause) }
    // Other directives close these, and `writes` does not open them.
    guard !["/proc/", "/sys/", "/dev/"].contains(where: "\(directory)/".hasPrefix),
      !service.writablePaths.contains(where: { directory.isAtOrBelow($0.value) })
    else { return Diagnosis(cause: cause) }
    return Diagnosis(cause: cause, remedy: sandbox.advice(applying: [.writes(directory)]))
  }

  /// Returns the directory that a program could not create or write to, unless that is a shared one.
  private func writtenDirectory(in line: JournalLine) -> TargetPath? {
    // A line may begin with the path of the program, so the last path counts.
    guard let path = line.paths.last else { return nil }
    let directory = reportsNewDirectory(line) ? path : path.parent
    return directory?.isSharedDirectory == true ? nil : directory
  }

  /// A directory in `writes` keeps its owner if it exists already.
  private func foreignDirectory(in line: JournalLine) -> Diagnosis? {
    guard line.isDenied, !service.identity.isRoot,
      let directory = service.writablePaths.map(\.value).first(where: { directory in
        line.paths.contains { $0.isAtOrBelow(directory) }
      })
    else { return nil }
    return Diagnosis(
      cause: "\(directory) may belong to another account, and `writes` does not change its owner")
  }

  private func hiddenPath(in line: JournalLine) -> Diagnosis? {
    guard line.isInaccessible else { return nil }
    let hiddenPlaces: [(prefixes: [String], restriction: Restriction, effect: String)] = [
      ((1...9).map { "/proc/\($0)" }, .otherProcesses, "hides other processes in /proc"),
      (["/proc/"], .kernelFigures, "hides most of /proc"),
      (["/home/", "/root/"], .hiddenHomes, "hides /home and /root"),
      (["/dev/"], .devices, "hides most of /dev"),
    ]
    let place = hiddenPlaces.first { place in
      sandbox.isInForce(place.restriction)
        && line.paths.contains { place.prefixes.contains(where: $0.description.hasPrefix) }
    }
    return place.map { diagnosis(of: $0.restriction, effect: $0.effect) }
  }

  private func filteredDevice(in line: JournalLine) -> Diagnosis? {
    guard line.isNotPermitted, let device = line.paths.last(where: sandbox.effective.denies(device:)) else {
      return nil
    }
    let removedRules = service.sandbox.exceptions.filter { $0.key == "DeviceAllow-" }.flatMap(\.itemTexts)
    let rule = removedRules.first { ($0 + " ").hasPrefix("\(device) ") } ?? "\(device) rw"
    return Diagnosis(
      cause: "DeviceAllow= does not name \(device)",
      remedy: sandbox.advice(applying: [.adding(rule, to: "DeviceAllow")]))
  }

  // MARK: Memory and sockets

  private func generatedCode(in line: JournalLine) -> Diagnosis? {
    let isSymptom =
      line.mentions([
        "mprotect", "prot_exec", "executable memory", "write+execute", "executable stack", "setpermissions",
        "coderange", "failed to map segment", "could not reserve enough space for code",
        "memory page as executable",
      ])
      || line.mentions(["jit ", "jit:", "llvm"])
        && line.mentions(["fail", "fatal", "denied", "not permitted", "cannot", "could not"])
    guard isSymptom, sandbox.isInForce(.executableMemory) else { return nil }
    return diagnosis(of: .executableMemory, effect: "forbids code that is generated at run time")
  }

  private func addressFamily(in line: JournalLine) -> Diagnosis? {
    guard line.mentions(["address family not supported", "eafnosupport"]) else { return nil }
    let refused = ServiceSandbox.addressFamilyCandidates.filter {
      !sandbox.effective.allows(addressFamily: $0)
    }
    guard !refused.isEmpty else { return nil }
    let cause = "RestrictAddressFamilies= refuses other kinds of socket"
    guard let family = refused.last(where: { line.mentionsNearby([$0.lowercased()]) }) else {
      return Diagnosis(cause: cause)
    }
    // A packet socket also needs a capability, whose exception brings the family with it.
    let needsCapability = family == "AF_PACKET" && !sandbox.effective.grants(capability: "CAP_NET_RAW")
    let relaxation: Relaxation = needsCapability ? .capability("CAP_NET_RAW") : .addressFamily(family)
    return Diagnosis(cause: cause, remedy: sandbox.advice(applying: [relaxation]))
  }

  private func diagnosis(of restriction: Restriction, effect: String) -> Diagnosis {
    Diagnosis(cause: "\(restriction.directive)= \(effect)", remedy: sandbox.advice(lifting: restriction))
  }
}
