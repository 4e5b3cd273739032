import Bundles
import Diagnostics
import FleetModel
import Hardening
import SystemdUnits

/// The unit that runs a service's readiness check until it passes, before another service starts.
///
/// It does not remain active, so every start of the waiting service runs it again.
struct HealthWaitUnit {
  private static let retryDelay: TimeSpan = .seconds(1)
  /// The time for the check that is under way at the timeout, which may try several certificates and voters.
  private static let graceSeconds: Int = 60

  private let wait: ServiceHealthWait
  private let service: Service
  /// The service whose check has to pass.
  let awaited: Service
  private let plan: NodePlan

  /// Returns the units for all waits of a service.
  static func all(of service: Service, in plan: NodePlan) -> [HealthWaitUnit] {
    plan.node.healthWaits(of: service).compactMap { wait in
      plan.service(wait.awaitedService.value).map {
        HealthWaitUnit(wait: wait, service: service, awaited: $0, plan: plan)
      }
    }
  }

  /// The unit's file, and that of the target through which it asks for the waiting service after a timeout.
  var files: [UnitFile] { [file] + [retryTarget?.file].compactMap(\.self) }

  /// The names under which the unit runs.
  var startedUnits: [String] {
    guard wait.isTemplate else { return [wait.unitFileName] }
    return service.escapedInstances.map { "\(wait.unitStem)@\($0).service" }
  }

  var origin: Origin { wait.awaitedService.origin }

  /// Whether the waiting service never starts without the check.
  var isRequired: Bool { strength == .requires }

  /// A service without a unit waits only in its scheduled tasks, which neither start other services nor stop with them.
  private var strength: Dependency.Strength { service.isFilesOnly ? .after : wait.strength }

  /// The waiting service's unit, as this unit names it.
  private var waitingUnit: String { wait.isTemplate ? "\(service.unitName.value)@%i.service" : service.unit }

  private var retryTarget: DependantsTarget? {
    guard isRequired else { return nil }
    return DependantsTarget(ofWait: wait, requesting: NodePlan.Edge(unit: waitingUnit, origin: origin))
  }

  /// Whether this unit also states the dependency from its own side, because `simulate` reads no drop-ins.
  private var attachesItself: Bool { service.existingUnit != nil }

  /// Whether the check is a command, which may need the privileges that a rollout gives it.
  private var runsCommand: Bool {
    if case .command? = awaited.health.ready?.kind { true } else { false }
  }

  private var timeoutSeconds: Int {
    min((awaited.start.timeout.value.milliseconds + 999) / 1000, BundleManifest.Unit.Conduct.longestWait)
  }

  /// Makes the unit with these lines wait.
  func request(in lines: inout UnitLines) {
    let name = wait.unitStem + (wait.isTemplate ? "@%i.service" : ".service")
    lines.add(isRequired ? "Requires" : "Wants", name, origin)
    lines.add("After", name, origin)
  }

  private var file: UnitFile {
    var sections = [
      UnitFile.Section("Unit", unitLines.directives), UnitFile.Section("Service", serviceLines.directives),
    ]
    if attachesItself {
      let key = isRequired ? "RequiredBy" : "WantedBy"
      sections.append(UnitFile.Section("Install", [UnitFile.Directive(key, waitingUnit, origin)]))
    }
    let comments = isRequired ? ["imagegen: ignore-file[LC015] The check may pass at any time."] : []
    return UnitFile(name: wait.unitFileName, comments: [NodeUnits.comment] + comments, sections: sections)
  }

  private var unitLines: UnitLines {
    var lines = UnitLines()
    lines.addText(
      "Description", "Wait of \(service.name.value) until \(awaited.name.value) is healthy", origin)
    // Both directives end the wait at once if the awaited service is not running. Only the first one starts it.
    for unit in awaited.startedUnits {
      lines.add(strength == .after ? "Requisite" : "BindsTo", unit, origin)
      lines.add("After", unit, origin)
    }
    if !service.isFilesOnly { lines.add("PartOf", waitingUnit, origin) }
    if attachesItself { lines.add("Before", waitingUnit, origin) }
    retryTarget?.request(in: &lines)
    lines.add("StartLimitIntervalSec", "0", origin)
    return lines
  }

  private var serviceLines: UnitLines {
    var lines = UnitLines()
    lines.add("Type", "oneshot", origin)
    lines.add("ExecStart", ExecWord.line(command, paths: plan.paths), origin)
    lines.add("User", "root", origin)
    if let path = plan.node.clusterConfig?.path {
      lines.addText("LoadCredential", "cluster-config:\(path.value)", path.origin)
    }
    // A wait that is stopped has not failed. Status 1 is a timeout, after which only a required wait begins again.
    lines.add("SuccessExitStatus", isRequired ? "SIGTERM" : "1 SIGTERM", origin)
    if isRequired {
      lines.add("Restart", "on-failure", origin)
      lines.add("RestartSec", Self.retryDelay.description, origin)
    }
    lines.add("TimeoutStartSec", "\(timeoutSeconds + Self.graceSeconds)s", awaited.start.timeout.origin)
    if !runsCommand { lines.add(RootConfinement.directives(of: Hardening.firstBootPreset)) }
    return lines
  }

  private var command: [ExecWord] {
    let path = plan.node.firstBoot.executable.value
    let installer = ExecWord(.program(executable: path.lastComponent, path: path), origin)
    let texts = { (words: [String]) in words.map { ExecWord(.text($0), origin) } }
    guard awaited.container != nil, case .command(let words)? = awaited.health.ready?.kind else {
      return [installer] + texts(["health", "\(awaited.name.value)", "--timeout", "\(timeoutSeconds)"])
    }
    // first-boot.json omits commands that run in a container. The last attempt logs why the check fails.
    let script = #"timeout "$0" sh -c 'until "$@" >/dev/null; do sleep 1; done' sh "$@" || exec "$@""#
    let probe = BundleManifest.Probe(.command(words.map(\.value)), quorum: nil)
    return texts(["/bin/sh", "-c", script, "\(timeoutSeconds)"]) + [installer]
      + texts(["probe", probe.operand])
  }
}
