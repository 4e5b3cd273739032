import Diagnostics
import FleetModel
import Hardening
import SystemdUnits

/// Opens a sandbox for the paths in a service's `writes`.
struct WritablePaths {
  private let service: Service
  /// The sandbox, in which an empty directory replaces a hidden /home if a path has to be mounted there.
  let sandbox: [UnitFile.Directive]

  init(of service: Service, in sandbox: [UnitFile.Directive]) {
    self.service = service
    let inHome = service.writablePaths.first {
      SandboxedDirectories.directive(hiding: $0.value.description) == "ProtectHome"
    }
    self.sandbox = sandbox.map { directive in
      guard let inHome, directive.key == "ProtectHome", ValueReading.boolean(directive.value) == true else {
        return directive
      }
      return UnitFile.Directive(directive.key, "tmpfs", inHome.origin)
    }
  }

  func addLines(to lines: inout UnitLines, optionalPaths: Set<TargetPath>) {
    for path in service.writablePaths {
      let text = (optionalPaths.contains(path.value) ? "-" : "") + path.value.description
      if isHidden(path.value) { lines.addWord("BindPaths", text, path.origin) }
      if isReadOnly(path.value) { lines.addWord("ReadWritePaths", text, path.origin) }
    }
  }

  var report: Report {
    guard isDynamic else { return Report() }
    return service.writablePaths.reduce(into: Report()) { report, path in
      report.add(
        Diagnostic(
          NodeUnitRules.transientWriter,
          "`\(service.name.value)` writes to \(path.value), but uses DynamicUser=", at: path.span,
          help: "set `user` for the service, or keep the data in a state directory"))
    }
  }

  private var isDynamic: Bool { service.user == nil }

  private func isHidden(_ path: TargetPath) -> Bool {
    switch SandboxedDirectories.directive(hiding: path.description) {
    case "ProtectHome": value(of: "ProtectHome") == "tmpfs"
    case "PrivateTmp": isDynamic || isOn("PrivateTmp")
    default: false
    }
  }

  private func isReadOnly(_ path: TargetPath) -> Bool {
    if isDynamic || value(of: "ProtectSystem") == "strict" || isOn("ReadOnlyPaths") { return true }
    if SandboxedDirectories.directive(hiding: path.description) == "ProtectHome" {
      return value(of: "ProtectHome") == "read-only"
    }
    let protected = [
      "/boot": "ProtectSystem", "/efi": "ProtectSystem", "/etc": "ProtectSystem", "/usr": "ProtectSystem",
      "/proc": "ProtectKernelTunables", "/sys": "ProtectKernelTunables",
    ]
    return path.steps.first.flatMap { protected[$0.description] }.map(isOn) ?? false
  }

  private func value(of key: String) -> String? { sandbox.last { $0.key == key }?.value }

  private func isOn(_ key: String) -> Bool { EffectiveSandbox.isOn(value(of: key)) }
}
