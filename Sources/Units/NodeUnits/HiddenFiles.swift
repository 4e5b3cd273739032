internal import Diagnostics
internal import FleetModel
internal import SystemdUnits

/// Configuration files in places that their service's sandbox hides from it.
enum HiddenFiles {
  private static let hiding = [
    ("/home/", "ProtectHome"), ("/root/", "ProtectHome"), ("/var/tmp/", "PrivateTmp"),
  ]

  static func report(on service: Service, in sandbox: [UnitFile.Directive]) -> Report {
    var report = Report()
    for file in service.files {
      guard let (_, key) = hiding.first(where: { file.path.value.description.utf8.starts(with: $0.0.utf8) }),
        let value = sandbox.last(where: { $0.key == key })?.value,
        value == "tmpfs" || ValueReading.boolean(value) == true
      else { continue }
      report.add(
        Diagnostic(
          NodeUnitRules.hiddenFile, "\(key)=\(value) hides \(file.path.value) from `\(service.name.value)`",
          at: file.path.span, help: "use a path in /etc/\(service.name.value)"))
    }
    return report
  }
}
