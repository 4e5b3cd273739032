import Bundles
import Diagnostics
import FleetModel
import Hardening
import SystemdUnits

/// The oneshot units of the first boot: a step runs once, leaves a marker, and is skipped from then on.
///
/// Steps run as root without a single capability. Root, because they read `cluster-config.json` and
/// the node's key, which are root's with mode 0600, and because the markers of all steps lie in one
/// directory that operators look at and clean by hand; without capabilities, in a read-only system,
/// because they talk to other machines.
struct FirstBootUnits {
  /// What a request may take at most, beside the pauses between tries.
  private static let requestLimit = TimeSpan.seconds(10)
  /// What starting, certificates and a slow disk may take on top.
  private static let slack = TimeSpan.seconds(30)
  private static let restartDelay = TimeSpan.seconds(10)
  /// Tries before systemd gives up: about ten minutes where a step fails at once, some hours where
  /// it waits for a leader each time. Then a person is needed, and `systemctl start` counts anew
  /// after `systemctl reset-failed`.
  private static let tries = 60

  private let plan: NodePlan

  init(_ plan: NodePlan) { self.plan = plan }

  /// `SERVICE-cluster-join.service`: forms the cluster or joins it, as the node's mode says.
  func join(_ service: Service, _ step: JoinStep) -> UnitFile {
    let isJoining = plan.node.mode.value == .join
    let name = service.name.value.description
    let verb = isJoining ? "join" : "bootstrap"
    let comesFirst = plan.joinsBeforeStart(step)
    var unit = UnitLines()
    unit.addText(
      "Description", "Cluster \(verb) for \(name) at first boot", .standard("first-boot.description"))
    // Whichever of the two is there: a member stays one, even if its profile changes its mode.
    let markers = isJoining ? ["joined", "initialized"] : ["initialized", "joined"]
    for marker in markers { addMarker("\(name)-\(marker)", plan.node.mode.origin, &unit) }
    unit.addNetwork()
    if let origin = plan.quorumBeforeStarted(service), !comesFirst {
      // Side by side: the step itself waits until the service lives.
      for started in service.startedUnits { unit.add("Wants", started, origin) }
    } else if !comesFirst {
      addRequirements(service.startedUnits, step.path.origin, &unit)
    }
    addEarlierJoins(of: service, &unit)
    DependantsTarget(ofJoinOf: service, plan)?.request(in: &unit)
    let tries = isJoining ? tries(step.retry) : 0
    let timeout = total([
      comesFirst ? 0 : step.healthTimeout.milliseconds, tries, Self.slack.milliseconds,
    ])
    return finish(
      service.joinUnit, unit, service: [verb, name], timeout: (timeout, step.healthTimeout.origin)
    ) { lines in
      // 2 says: is a member already, and the marker is written (WARN in the journal).
      lines.add("SuccessExitStatus", "2", .standard("first-boot.exit-status"))
    }
  }

  /// `SERVICE-initial-setup.service`: first accounts and tokens.
  func setup(_ service: Service, _ step: SetupStep) -> UnitFile {
    let name = service.name.value.description
    var unit = UnitLines()
    unit.addText(
      "Description", "Initial setup for \(name) at first boot", .standard("first-boot.description"))
    addMarker("\(name)-initialized", step.path.origin, &unit)
    unit.addNetwork()
    addRequirements(service.startedUnits, step.path.origin, &unit)
    if plan.join(of: service) != nil {
      addRequirements([service.joinUnit], step.path.origin, &unit)
    }
    addEarlierJoins(of: service, &unit)
    let timeout = total([
      step.healthTimeout.milliseconds, tries(step.retry), Self.slack.milliseconds,
    ])
    return finish(
      service.setupUnit, unit, service: ["setup", name],
      timeout: (timeout, step.healthTimeout.origin))
  }

  /// `cluster-health-check.service`: asks every endpoint, at every boot. It requires nothing, so that
  /// it can say what is missing.
  func clusterHealth() -> UnitFile {
    let node = plan.node
    var unit = UnitLines()
    unit.addText("Description", "Cluster health check after boot", .standard("first-boot.description"))
    unit.addNetwork()
    for service in node.services {
      let origin = node.firstBoot.clusterHealth.origin
      for started in service.startedUnits { unit.add("After", started, origin) }
      if plan.join(of: service) != nil { unit.add("After", service.joinUnit, origin) }
      if plan.setup(of: service) != nil { unit.add("After", service.setupUnit, origin) }
    }
    let wait = node.firstBoot.clusterHealthTimeout
    // Who hangs is asked to the end once more when time is up: what is wrong is to be reported.
    let last = node.services.count * Self.requestLimit.milliseconds
    let timeout = total([wait.milliseconds, last, Self.slack.milliseconds])
    return finish(
      BundleManifest.Unit.clusterHealth, unit, service: ["cluster-health"], timeout: (timeout, wait.origin),
      isRepeated: true)
  }

  // MARK: Parts

  private var stateDirectory: (name: String, path: String, origin: Origin) {
    let directory = plan.node.firstBoot.stateDirectory
    let prefix = "/var/lib/"
    let name =
      directory.value.hasPrefix(prefix)
      ? String(directory.value.dropFirst(prefix.utf8.count)) : directory.value
    return (name, prefix + name, directory.origin)
  }

  private func addMarker(_ name: String, _ origin: Origin, _ lines: inout UnitLines) {
    lines.addText("ConditionPathExists", "!\(stateDirectory.path)/.\(name)", origin)
  }

  private func addRequirements(_ units: [String], _ origin: Origin, _ lines: inout UnitLines) {
    for unit in units {
      lines.add("Requires", unit, origin)
      lines.add("After", unit, origin)
    }
  }

  /// A cluster is joined after those that its service builds on.
  private func addEarlierJoins(of service: Service, _ lines: inout UnitLines) {
    for earlier in plan.earlierJoins(of: service) {
      lines.add(earlier.isRequired ? "Requires" : "Wants", earlier.unit, earlier.origin)
      lines.add("After", earlier.unit, earlier.origin)
    }
  }

  private func tries(_ retry: RetryPolicy) -> Int {
    total([retry.total.milliseconds, max(retry.attempts.value, 1) * Self.requestLimit.milliseconds])
  }

  /// A sum that no profile can make overflow: a week is more than any step needs.
  private func total(_ milliseconds: [Int]) -> Int {
    milliseconds.reduce(0) { min($0 + min(max($1, 0), 604_800_000), 604_800_000) }
  }

  private func finish(
    _ name: String, _ head: UnitLines, service words: [String], timeout: (milliseconds: Int, origin: Origin),
    isRepeated: Bool = false, more: (inout UnitLines) -> Void = { _ in }
  ) -> UnitFile {
    var unit = head
    let state = stateDirectory
    unit.addWord("RequiresMountsFor", state.path, state.origin)
    let limit = Self.tries * (timeout.milliseconds + Self.restartDelay.milliseconds)
    if !isRepeated {
      unit.add("StartLimitIntervalSec", seconds(limit), .standard("first-boot.start-limit"))
      unit.add("StartLimitBurst", String(Self.tries), .standard("first-boot.start-limit"))
    }
    var install = UnitLines()
    let target = isRepeated && plan.node.target.isNixOS ? ClusterHealthTarget.name : "multi-user.target"
    install.add("WantedBy", target, .standard("unit.install"))
    return UnitFile(
      name: name, comments: ["Generated by imagegen. Edit the profile instead."],
      sections: [
        UnitFile.Section("Unit", unit.directives),
        UnitFile.Section(
          "Service", serviceLines(words, timeout, isRepeated: isRepeated, more: more).directives),
        UnitFile.Section("Install", install.directives),
      ])
  }

  private func serviceLines(
    _ words: [String], _ timeout: (milliseconds: Int, origin: Origin), isRepeated: Bool,
    more: (inout UnitLines) -> Void
  ) -> UnitLines {
    let executable = plan.node.firstBoot.executable
    let command =
      [
        ExecWord(
          .program(executable: executable.value.lastComponent, path: executable.value), executable.origin)
      ] + words.map { ExecWord(.text($0), executable.origin) }
    var lines = UnitLines()
    lines.add("Type", "oneshot", .standard("first-boot.type"))
    if !isRepeated { lines.add("RemainAfterExit", "yes", .standard("first-boot.type")) }
    lines.add("ExecStart", ExecWord.line(command, paths: plan.paths), executable.origin)
    lines.add("User", "root", .standard("first-boot.account"))
    lines.addWord("StateDirectory", stateDirectory.name, stateDirectory.origin)
    if let config = plan.node.clusterConfig {
      lines.addText(
        "LoadCredential", "cluster-config:\(config.path.value)", config.path.origin)
    }
    if !isRepeated {
      lines.add("Restart", "on-failure", .standard("first-boot.restart"))
      lines.add("RestartSec", Self.restartDelay.description, .standard("first-boot.restart"))
      // 3 says: wrong arguments. Those do not heal.
      lines.add("RestartPreventExitStatus", "3", .standard("first-boot.exit-status"))
    }
    lines.add("TimeoutStartSec", seconds(timeout.milliseconds), timeout.origin)
    more(&lines)
    let preset = Hardening.firstBootPreset
    lines.add(asksSystemd ? Hardening.directives(of: preset) : RootConfinement.directives(of: preset))
    return lines
  }

  /// Whether a health check of the node is a command that needs systemd or the system bus. The steps run these checks.
  private var asksSystemd: Bool {
    let busPrograms: Set = ["busctl", "dbus-send", "networkctl", "resolvectl", "systemctl", "timedatectl"]
    return plan.node.services.flatMap { [$0.health.live, $0.health.ready] }.contains { probe in
      guard case .command(let words)? = probe?.kind, let program = words.first?.value else { return false }
      return busPrograms.contains(String(program.split(separator: "/").last ?? ""))
        || words.contains { $0.value.contains("systemctl is-active") }
    }
  }

  private func seconds(_ milliseconds: Int) -> String { "\((milliseconds + 999) / 1000)s" }
}
