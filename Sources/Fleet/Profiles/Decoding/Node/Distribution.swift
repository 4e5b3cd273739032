internal import Diagnostics
internal import FleetModel
internal import YAMLSources

/// What os-release(5) contains on the distributions that people run. Others may be right as well, so only a near miss of
/// one of these is a finding.
enum Distribution {
  private static let known = [
    "almalinux", "amzn", "arch", "centos", "debian", "fedora", "flatcar", "kali", "ol", "opensuse-leap",
    "opensuse-tumbleweed", "photon", "raspbian", "rhel", "rocky", "sles", "ubuntu",
  ]

  static func report(on target: YAMLNode) -> Report {
    var report = Report()
    guard let distribution = target[TargetKeys.distribution] else { return report }
    let name = distribution.value
    guard known.contains(name) else {
      if let meant = Suggestion.nearest(to: name, in: known) {
        report.add(
          Diagnostic(
            ProfileRules.unknownDistribution, "unknown distribution \(name)", at: distribution.span,
            help: "did you mean \(meant)?"))
      }
      return report
    }
    let version = target[TargetKeys.version]
    if let system = KnownSystem.of(.distribution(id: name, version: version?.value ?? "")),
      let systemd = target[TargetKeys.systemd], systemd.value > system.systemdVersion
    {
      report.add(
        Diagnostic(
          ProfileRules.unknownDistribution,
          "\(system.title) has systemd \(system.systemdVersion), not \(systemd.value)", at: systemd.span,
          help: "remove `systemd`"))
    }
    // VERSION_ID of all of them is a number, unlike VERSION_CODENAME.
    if let version, version.value.first?.isNumber != true {
      report.add(
        Diagnostic(
          ProfileRules.unknownDistribution, "\(name) has no version \(version.value)", at: version.span,
          help: "set it to VERSION_ID in /etc/os-release of the node, such as \"12\""))
    }
    return report
  }
}
