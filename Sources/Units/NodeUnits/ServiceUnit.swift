import Bundles
import Diagnostics
import FleetModel
import Hardening
import SystemdUnits

/// Makes the unit of one service. Directives stand in one fixed order, whatever the profile's was.
struct ServiceUnit {
  private let plan: NodePlan
  private let service: Service

  init(_ plan: NodePlan, _ service: Service) {
    self.plan = plan
    self.service = service
  }

  func make(_ report: inout Report) -> UnitFile {
    let lines: UnitLines =
      switch service.kind {
      case .generated, .existing, .files: serviceLines(&report)
      case .container(let container): containerLines(container, &report)
      }
    var sections = [
      section("Unit", unitLines(), &report), section("Service", lines, &report),
      section("Install", installLines(), &report),
    ]
    let known = Set(sections.map(\.name))
    for name in Set(service.rawDirectives.map(\.section)).subtracting(known).sorted() {
      sections.append(section(name, UnitLines(), &report))
    }
    return UnitFile(name: service.unitFileName, comments: comments, sections: sections)
  }

  /// What the profile adds to a package's unit. The package keeps its say in all that the profile does not set.
  func makeDropIn(_ report: inout Report) -> UnitFile {
    var unit = UnitLines()
    for uri in service.documentation { unit.addText("Documentation", uri.value, uri.origin) }
    if NetworkNeed.waits(service, on: plan.node) { unit.addNetwork() }
    addDependencies(&unit)
    unit.addMounts(of: service, on: plan.node)
    let settings =
      service.hasProcess
      ? section("Service", existingServiceLines(), &report)
      : section(NodeUnits.installerSection, installerLines(), &report)
    return UnitFile(
      name: service.dropInName, comments: comments, sections: [section("Unit", unit, &report), settings])
  }

  /// What the installer needs to know of a unit without a process: where its data is, and how long to wait for it.
  private func installerLines() -> UnitLines {
    var lines = UnitLines()
    addWrittenPaths(&lines, optional: [])
    addGivenTimeouts(&lines)
    return lines
  }

  private func existingServiceLines() -> UnitLines {
    var lines = UnitLines()
    let optional: Set<TargetPath> = addOwnedDirectories(&lines).union(addPreparation(&lines))
    addReload(&lines)
    if let path = service.workingDirectory {
      lines.addText("WorkingDirectory", Self.text(of: path.value, optional), path.origin)
    }
    addEnvironment(&lines)
    addWrittenPaths(&lines, optional: optional)
    lines.addCredentials(service.credentials)
    addGivenTimeouts(&lines)
    addLimits(&lines)
    return lines
  }

  private func addWrittenPaths(_ lines: inout UnitLines, optional: Set<TargetPath>) {
    for path in service.ownedDirectories + service.writablePaths {
      lines.addWord("ReadWritePaths", Self.text(of: path.value, optional), path.origin)
    }
  }

  private func addGivenTimeouts(_ lines: inout UnitLines) {
    for (key, time) in [
      ("TimeoutStartSec", service.start.timeout), ("TimeoutStopSec", service.start.stopTimeout),
    ]
    where time.span != nil { lines.add(key, time.value.description, time.origin) }
  }

  /// Raw directives come last, so that they win.
  private func section(_ name: String, _ lines: UnitLines, _ report: inout Report) -> UnitFile.Section {
    var lines = lines
    for directive in service.rawDirectives where directive.section == name { lines.addRaw(directive) }
    report.merge(lines.report)
    return UnitFile.Section(name, lines.directives)
  }

  private var comments: [String] {
    [NodeUnits.comment]
      + service.sandbox.exceptions.map { exception in
        let text = "Sandbox exception \(exception.key): \(exception.reason.value)"
        return String(String.UnicodeScalarView(text.unicodeScalars.map { $0.value < 0x20 ? " " : $0 }))
      }
  }

  // MARK: [Unit]

  private func unitLines() -> UnitLines {
    var lines = UnitLines()
    lines.addText("Description", service.description.value, service.description.origin)
    for uri in service.documentation { lines.addText("Documentation", uri.value, uri.origin) }
    if NetworkNeed.waits(service, on: plan.node) { lines.addNetwork() }
    for socket in service.ports.compactMap(\.socket) {
      for key in ["Requires", "After"] { lines.add(key, socket.unit, socket.address.origin) }
    }
    addDependencies(&lines)
    lines.addMounts(of: service, on: plan.node)
    if service.start.restart.value != .no {
      // A member whose peers are away for an hour has to come back when they do: no limit on starts,
      // RestartSec= is the brake.
      lines.add("StartLimitIntervalSec", "0", .standard("unit.start-limit"))
    }
    return lines
  }

  private func addDependencies(_ lines: inout UnitLines) {
    for dependency in service.dependencies where !isImplied(dependency) {
      let origin = dependency.service.origin
      for unit in plan.units(of: dependency) {
        switch dependency.strength {
        case .requires: lines.add("Requires", unit, origin)
        case .wants: lines.add("Wants", unit, origin)
        case .after: break
        }
        lines.add("After", unit, origin)
        if let later = plan.node.completion(of: unit) { lines.add("After", later, origin) }
      }
    }
    for wait in HealthWaitUnit.all(of: service, in: plan) { wait.request(in: &lines) }
    if MountWatchUnit.watches(service, on: plan.node) { MountWatchUnit.request(for: service, in: &lines) }
    if let step = plan.join(of: service), plan.joinsBeforeStart(step) {
      lines.add("Requires", service.joinUnit, step.path.origin)
      lines.add("After", service.joinUnit, step.path.origin)
    }
    DependantsTarget(of: service, plan)?.request(in: &lines)
  }

  /// Returns whether a dependency on a service's health needs no lines beside its wait, because another has the same.
  private func isImplied(_ dependency: Dependency) -> Bool {
    dependency.point == .healthy
      && service.dependencies.contains { other in
        other.point != .healthy && other.service.value == dependency.service.value
          && (other.strength == dependency.strength || other.strength == .requires
            || dependency.strength == .after)
      }
  }

  // MARK: [Service]

  private func serviceLines(_ report: inout Report) -> UnitLines {
    var lines = UnitLines()
    let words = NodeUnits.execStart(service)
    lines.add("Type", service.start.kind.rawValue, service.start.kind.origin)
    if service.start.kind.value == .oneshot {
      lines.add("RemainAfterExit", "yes", service.start.kind.origin)
    }
    let optional = addPreparation(&lines)
    lines.add(
      "ExecStart", ExecWord.line(words, paths: plan.paths),
      words.first?.origin ?? service.name.origin)
    addReload(&lines)
    if let path = service.workingDirectory {
      lines.addText(
        "WorkingDirectory", inRelease(path.value) ?? Self.text(of: path.value, optional), path.origin)
    }
    lines.addHome(of: service, on: plan.node)
    addEnvironment(&lines)
    addIdentity(&lines)
    addDirectories(&lines, &report)
    lines.addCredentials(service.credentials)
    addStart(&lines, &report)
    addLimits(&lines)
    lines.addSandbox(of: service, on: plan.node, optionalPaths: optional, reportingTo: &report)
    // NixOS would stop it before it loads the new unit, and a connection would start the old one again.
    if plan.node.target.isNixOS, let socket = service.ports.lazy.compactMap(\.socket).first {
      lines.add(NodeUnits.stopsIfChanged, "false", socket.address.origin)
    } else if plan.node.target.isNixOS, runsContainers {
      // The old unit may be one that ends the containers.
      lines.add(NodeUnits.stopsIfChanged, "false", service.sandbox.preset.origin)
    }
    return lines
  }

  /// Podman runs as root, and confines the container itself. `StateDirectory=` would give the image's data to root.
  private func containerLines(_ container: Container, _ report: inout Report) -> UnitLines {
    var lines: UnitLines = UnitLines()
    let (origin, isJob): (Origin, Bool) = (container.origin, service.start.kind.value == .oneshot)
    lines.add("Type", isJob ? "oneshot" : "notify", origin)
    lines.add(isJob ? "RemainAfterExit" : "NotifyAccess", isJob ? "yes" : "all", origin)
    _ = addPreparation(&lines)
    lines.add(
      "ExecStart", ExecWord.line(ContainerLauncher(service)?.startWords ?? [], paths: .native), origin)
    if !isJob {
      // Podman sends the image's own signal. A program that this ends has stopped as it should.
      lines.add("ExecStop", ContainerLauncher.line("stop", of: service), origin)
      lines.add("SuccessExitStatus", "130 143", origin)
    }
    lines.add("ExecStopPost", ContainerLauncher.line("clean", of: service), origin)
    if let path = service.secretEnvironment?.path {
      // Optional, as it may be gone before the unit stops. The script demands its variables.
      lines.addText("EnvironmentFile", "-" + path.value.description, path.origin)
    }
    lines.add("Delegate", "yes", origin)
    addStart(&lines, &report)
    addLimits(&lines)
    return lines
  }

  /// Creates those that systemd-tmpfiles cannot, and returns them. `StateDirectory=` would give a directory that exists, with
  /// all that is in it, to the unit's user, and that is root for many a package.
  private func addOwnedDirectories(_ lines: inout UnitLines) -> Set<TargetPath> {
    guard !WrittenDirectories(plan.node).leavesToTemporaryFiles(service) else { return [] }
    // systemd sets USER to the unit's own, also for a command that runs as root.
    let owner: String = service.user?.description ?? "${USER:-root}"
    let script: String =
      #"test -e "$1" || exec install -d -m \#(service.user == nil ? "0755" : "0700") -o "\#(owner)" -g "$(id -g "\#(owner)")" "$1""#
    // Without `user`, only the node knows for whom to create the directories of `writes`.
    let paths = service.ownedDirectories + (service.user == nil ? service.writablePaths : [])
    for path in paths {
      lines.add(
        "ExecStartPre", "+" + UnitQuoting.execLine(["/bin/sh", "-c", script, "sh", path.value.description]),
        path.origin)
    }
    return Set(paths.map(\.value))
  }

  /// Returns the directories that it creates. systemd looks for these before ExecStartPre= too, when they may still be missing.
  private func addPreparation(_ lines: inout UnitLines) -> Set<TargetPath> {
    let created = WrittenDirectories(plan.node).created(by: service)
    for directory in created {
      lines.add(
        "ExecStartPre", "+" + ExecWord.line(directory.command, paths: plan.paths), directory.path.origin)
    }
    let made: [Sourced<TargetPath>] = service.files.filter(\.isMadeOnNode).map(\.path)
    if let first = made.first {
      let words: [String] =
        [plan.node.firstBoot.executable.value.description, "fill"] + made.map(\.value.description)
      lines.add("ExecStartPre", "+" + UnitQuoting.execLine(words), first.origin)
    }
    return Set(created.map(\.path.value))
  }

  private func addReload(_ lines: inout UnitLines) {
    guard let reload = service.reload else { return }
    let line: String
    switch reload.value {
    case .own: return
    // The shell has a kill of its own, and a bare system no other.
    case .signal(let name): line = UnitQuoting.execLine(["/bin/sh", "-c", "kill -s \(name) \"$MAINPID\""])
    case .command(let words): line = UnitQuoting.execLine(words)
    }
    if !service.isGenerated { lines.add("ExecReload", "", reload.origin) }
    lines.add("ExecReload", line, reload.origin)
  }

  private func addLimits(_ lines: inout UnitLines) {
    for limit in service.limits {
      lines.addText("Limit" + limit.name.uppercased(), limit.value.value, limit.value.origin)
    }
  }

  /// A source's directory as the release has it, with files in place of links: programs refuse assets that lead out of
  /// their directory. What a service writes there is not in the release.
  private func inRelease(_ directory: TargetPath) -> String? {
    let isInside = { (path: TargetPath) -> Bool in path.steps.contains(directory) }
    guard plan.paths == .native, plan.node.outputs.contains(.bundle),
      service.programs.contains(where: {
        $0.isFromSource && $0.path.value.description == "\(directory)/\($0.executable.value)"
      }),
      !plan.node.services.contains(where: { $0.writablePaths.contains { isInside($0.value) } })
    else { return nil }
    return "/" + BundleManifest.activeFiles + directory.description
  }

  private static func text(of path: TargetPath, _ optional: Set<TargetPath>) -> String {
    (optional.contains(path) ? "-" : "") + path.description
  }

  private func addEnvironment(_ lines: inout UnitLines) {
    if service.isTemplate {
      lines.add("Environment", "INSTANCE=%i", .standard("unit.instance"))
    }
    for entry in service.environment { lines.addVariable(entry) }
    if let file = service.environmentFile {
      lines.addText("EnvironmentFile", file.path.value.description, file.path.origin)
    }
    if let path = service.secretEnvironment?.path {
      lines.addText("EnvironmentFile", path.value.description, path.origin)
    }
  }

  private func addIdentity(_ lines: inout UnitLines) {
    switch service.identity {
    case .dynamic(let origin):
      lines.add("DynamicUser", "yes", origin)
      if let name = service.dynamicUser { lines.add("User", name.description, origin) }
    case .account(let account):
      // Without `Group=`, an account that exists keeps its primary group.
      lines.add("User", account.value.description, account.origin)
    }
  }

  private func addDirectories(_ lines: inout UnitLines, _ report: inout Report) {
    // Instances of one template must not share what they own.
    let suffix = service.isTemplate ? "/%i" : ""
    for directory in service.state {
      lines.addWord("StateDirectory", directory.path.value, suffix: suffix, directory.path.origin)
      checkMountPoint(directory, &report)
    }
    if !service.state.isEmpty {
      lines.add("StateDirectoryMode", "0700", .standard("unit.state-mode"))
    }
    if let directory = service.runtimeDirectory {
      lines.addWord("RuntimeDirectory", directory.value, suffix: suffix, directory.origin)
    }
  }

  private func checkMountPoint(_ directory: StateDirectory, _ report: inout Report) {
    guard case .dynamic = service.identity, let disk = plan.node.disk else { return }
    let path = directory.hostPath.value
    for volume in disk.mountedVolumes where volume.mountPoint.value == path {
      report.add(
        Diagnostic(
          NodeUnitRules.stateOnMountPoint,
          "`\(path)` is a mount point, but `\(service.name.value)` uses DynamicUser=",
          at: volume.mountPoint.span,
          related: directory.path.span.map { [Label("its state directory", at: $0)] } ?? [],
          help: "mount the volume on /var/lib, or set `user` for the service",
          node: plan.node.name.value.description))
    }
  }

  private func addStart(_ lines: inout UnitLines, _ report: inout Report) {
    let start = service.start
    if let file = start.pidFile { lines.addText("PIDFile", file.value.description, file.origin) }
    var restart = start.restart
    if start.kind.value == .oneshot, restart.value == .always {
      if let span = restart.span {
        report.add(
          Diagnostic(
            NodeUnitRules.oneshotRestart, "a oneshot service cannot have `restart: always`", at: span,
            help: "set `restart: on-failure`"))
      }
      restart.value = .onFailure
    }
    lines.add("Restart", restart.rawValue, restart.origin)
    if restart.value != .no {
      lines.add("RestartSec", start.restartDelay.description, start.restartDelay.origin)
    }
    lines.add("TimeoutStartSec", start.timeout.description, start.timeout.origin)
    lines.add("TimeoutStopSec", start.stopTimeout.description, start.stopTimeout.origin)
    let shell: ShellCommand? = ShellCommand(service)
    if let finding = shell?.finding { report.add(finding) }
    // The main process stops its workers in its own order, but a shell does not: there, all get SIGTERM at once.
    if !service.rawDirectives.contains(where: { $0.section == "Service" && $0.key == "KillMode" }) {
      let mode = runsContainers ? "process" : shell?.keepsSignals == true ? "control-group" : "mixed"
      lines.add("KillMode", mode, .standard("unit.kill-mode"))
    }
    if runsContainers { lines.add("ExecStopPost", ContainerShutdown.command, service.sandbox.preset.origin) }
  }

  private var runsContainers: Bool { service.sandbox.runsContainers }

  // MARK: [Install]

  private func installLines() -> UnitLines {
    var lines = UnitLines()
    lines.add("WantedBy", "multi-user.target", .standard("unit.install"))
    if let instance = service.instances.first {
      lines.add("DefaultInstance", UnitEscaping.escape(instance.value), instance.origin)
    }
    return lines
  }
}
