import Diagnostics
public import FleetModel
import Hardening
public import SystemdUnits

extension UnitLines {
  /// Adds a service's sandbox, and what lets it use its own directories there.
  ///
  /// - Parameter optionalPaths: The paths in `writes` that may still be missing when systemd looks for them.
  mutating func addSandbox(
    of service: Service, on node: Node, optionalPaths: Set<TargetPath>, reportingTo report: inout Report
  ) {
    let sandbox = Hardening.directives(
      for: service.sandbox, identity: service.identity, ports: service.ports)
    report.merge(sandbox.report)
    let paths = WritablePaths(of: service, in: sandbox.value ?? [])
    add(paths.sandbox)
    paths.addLines(to: &self, optionalPaths: optionalPaths)
    addExecutableState(of: service, on: node)
    report.merge(paths.report)
    report.merge(HiddenFiles.report(on: service, in: paths.sandbox))
    guard !sandbox.report.hasErrors else { return }
    report.merge(CancelledSettings.report(on: service, of: node, directives: serviceSection(of: service)))
    report.merge(ExecutableState(of: service, on: node).report(onProgramIn: serviceSection(of: service)))
  }

  /// Returns these lines, followed by those that the profile adds to `[Service]`.
  private func serviceSection(of service: Service) -> [UnitFile.Directive] {
    directives
      + service.rawDirectives.filter { $0.section == "Service" }.map {
        UnitFile.Directive($0.key, $0.value.value, $0.value.origin)
      }
  }

  mutating func addExecutableState(of service: Service, on node: Node) {
    for path in ExecutableState(of: service, on: node).paths { addWord("ExecPaths", path.value, path.origin) }
  }

  /// Points `HOME` to the service's first state directory, where programs can keep their caches and settings.
  mutating func addHome(of service: Service, on node: Node) {
    guard let directory = service.state.first,
      !service.identity.isRoot, !service.setsHome(in: serviceSection(of: service)),
      !node.accounts.contains(where: { $0.name.value == service.user && $0.home != nil })
    else { return }
    addWord(
      "Environment", "HOME=" + directory.hostPath.value, suffix: service.isTemplate ? "/%i" : "",
      directory.path.origin)
  }
}

extension Service {
  /// Returns whether the service gets `HOME` from its variables, or from a line of its `[Service]` section.
  public func setsHome(in section: [UnitFile.Directive]) -> Bool {
    let names = plainVariables.map(\.name.value) + (secretEnvironment?.variables ?? []).map(\.name)
    let assignments = section.filter { $0.key == "Environment" }.flatMap { UnitWords.names($0.value) }
    return names.contains { $0.description == "HOME" } || assignments.contains { $0.hasPrefix("HOME=") }
  }
}
