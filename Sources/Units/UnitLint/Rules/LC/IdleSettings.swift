import Diagnostics
import SystemdUnits
import UnitGraphs

/// LC013, LC030, LC033
enum IdleSettings {
  static let rule = Rule(
    "LC013", "setting-without-effect", .note,
    finds: """
      A setting that has no effect with the unit's other settings: WatchdogSec= or RuntimeMaxSec= of a \
      oneshot, RestartSec= without Restart=, Persistent= without OnCalendar=, FixedRandomDelay= without \
      RandomizedDelaySec=, MakeDirectory= with PathExists= alone.
      """,
    why: "It misleads readers, who expect it to work.",
    example: "[Service]\nExecStart=/bin/serverd\nRestartSec=5s",
    instead: "[Service]\nExecStart=/bin/serverd\nRestart=always\nRestartSec=5s")
  static let limit = Rule(
    "LC030", "oneshot-without-limit", .warning,
    finds: "RuntimeMaxSec= or WatchdogSec= in a oneshot without TimeoutStartSec=.",
    why: "systemd applies neither to a oneshot, so a job that hangs runs forever.",
    example: "[Service]\nExecStart=/bin/a\nType=oneshot\nRuntimeMaxSec=1h",
    instead: "[Service]\nExecStart=/bin/a\nType=oneshot\nTimeoutStartSec=1h")
  static let halfBackoff = Rule(
    "LC033", "half-of-a-backoff", .error,
    finds: "RestartSteps= without RestartMaxDelaySec=, or the other way round.",
    why: "systemd logs a warning and ignores the setting, so the delay between restarts does not grow.",
    example: "[Service]\nExecStart=/bin/a\nRestart=always\nRestartSteps=5",
    instead: "[Service]\nExecStart=/bin/a\nRestart=always\nRestartSteps=5\nRestartMaxDelaySec=1min")

  static let unitRule = UnitRule(
    rule, splits: [limit, halfBackoff],
    .unit { item, report in
      for (key, reason) in reasons(item) {
        guard let index = item.unit.index(of: key), !item.hasMisspelt(.restart) else { continue }
        let partners: [SettingKey: SettingKey] = [
          .restartSteps: .restartMaxDelaySec, .restartMaxDelaySec: .restartSteps,
        ]
        if let partner = partners[key], !item.unit.has(partner),
          !["0", "infinity"].contains(item.unit.settings[index].value)
        {
          report.add(
            item.finding(
              halfBackoff, "systemd ignores \(key.rawValue)= without \(partner.rawValue)=", at: index,
              help: "add \(partner.rawValue)=, or remove the line"))
          continue
        }
        let lacksLimit = [.runtimeMaxSec, .watchdogSec].contains(key) && item.startTimeout == nil
        report.add(
          item.finding(
            lacksLimit ? limit : rule, "\(key.rawValue)= has no effect: \(reason)", at: index,
            help: lacksLimit ? "set TimeoutStartSec= to limit the run time" : "remove the line",
            fix: lacksLimit ? nil : item.removal(of: index)))
      }
    })

  private static func reasons(_ item: UnitCase) -> [(SettingKey, String)] {
    let unit = item.unit
    // Of a unit that is elsewhere only the drop-ins are known.
    guard item.isKnown else { return [] }
    switch unit.name.type {
    case .service: return serviceReasons(item)
    case .timer:
      var found: [(SettingKey, String)] = []
      if unit.flag(.persistent, false), unit.indices(of: .onCalendar).isEmpty {
        found.append((.persistent, "it only works with OnCalendar="))
      }
      if unit.flag(.fixedRandomDelay, false), item.seconds(.randomizedDelaySec, 0) == 0 {
        found.append((.fixedRandomDelay, "RandomizedDelaySec= is not set"))
      }
      return found
    case .path:
      let others = [SettingKey.pathChanged, .pathModified, .directoryNotEmpty]
      guard unit.flag(.makeDirectory, false), unit.has(.pathExists), !others.contains(where: unit.has) else {
        return []
      }
      return [(.makeDirectory, "it does not apply to PathExists=")]
    default: return []
    }
  }

  private static func serviceReasons(_ item: UnitCase) -> [(SettingKey, String)] {
    let unit = item.unit
    var found: [(SettingKey, String)] = []
    if unit.value(.type) == "oneshot" {
      if item.seconds(.runtimeMaxSec, .infinity).isFinite {
        found.append((.runtimeMaxSec, "a oneshot ends with its start; use TimeoutStartSec="))
      }
      if item.seconds(.watchdogSec, 0) > 0 { found.append((.watchdogSec, "a oneshot has no watchdog")) }
    }
    if (unit.value(.restart) ?? "no") == "no", !unit.has(.restartForceExitStatus) {
      for key in [SettingKey.restartSec, .restartSteps, .restartMaxDelaySec, .restartPreventExitStatus] {
        found.append((key, "Restart= is not set"))
      }
    } else {
      if !unit.has(.restartMaxDelaySec) { found.append((.restartSteps, "RestartMaxDelaySec= is not set")) }
      if !unit.has(.restartSteps) { found.append((.restartMaxDelaySec, "RestartSteps= is not set")) }
    }
    if !unit.has(.runtimeMaxSec) {
      found.append((.runtimeRandomizedExtraSec, "RuntimeMaxSec= is not set"))
    }
    let (running, job) = (
      item.seconds(.jobRunningTimeoutSec, .infinity), item.seconds(.jobTimeoutSec, .infinity)
    )
    if running.isFinite, job.isFinite, job > 0, running > job {
      found.append((.jobRunningTimeoutSec, "JobTimeoutSec= is shorter"))
    }
    return found
  }
}

extension UnitCase {
  /// Whether a line was meant to set a directive, and systemd ignores it because of its name.
  func hasMisspelt(_ key: SettingKey) -> Bool {
    unit.settings.contains {
      $0.directive == nil && SpellingHints.nearest(to: $0.name, among: [key.rawValue]) != nil
    }
  }

  /// Takes a setting's lines out.
  func removal(of setting: Int) -> Fix? {
    guard let source = unit.fragment(of: setting).source, let assignment = unit.settings[setting].assignment,
      let element = source.element(withAssignment: assignment)
    else { return nil }
    return Fix(.unsafe, [.init(source.span(element.range), "")])
  }
}
