public import Diagnostics
public import FleetModel

/// Checks one node: what its services need of each other, and who owns which port.
public enum NodeCheck {
  /// Everything found, in no particular order.
  public static func report(on node: Node) -> Report {
    var report = requirements(of: node)
    report.merge(HealthWaitCheck.report(on: node))
    report.merge(PortConflictCheck.report(on: node))
    report.merge(directories(of: node))
    guard node.ownConfiguration == nil else { return report }
    report.merge(DistributionCheck.report(on: node))
    report.merge(PeopleCheck.report(on: node))
    report.merge(PathEntryCheck.report(on: node))
    report.merge(ContainerCheck.report(on: node))
    report.merge(OpenPortCheck.report(on: node))
    report.merge(PortSourceCheck.report(on: node))
    report.merge(SSHPortCheck.report(on: node))
    report.merge(BroadcastPortCheck.report(on: node))
    report.merge(RestoreCheck.report(on: node))
    report.merge(LinkCheck.report(on: node))
    report.merge(ReachCheck.report(on: node))
    return report
  }

  private static func requirements(of node: Node) -> Report {
    var report = Report()
    // By place: a service has a hundred fields, and thousands of nodes many services.
    let services = node.services
    let places = Dictionary(
      services.indices.map { (services[$0].name.value, $0) }, uniquingKeysWith: { first, _ in first })
    for place in services.indices {
      for dependency in services[place].dependencies where !dependency.isRemote {
        let name = dependency.service.value
        let other = places[name]
        let joins = other.map { services[$0].join != nil } ?? false
        let lacksStep = dependency.point == .joined && (!joins || !node.firstBoot.isEnabled.value)
        if let other, dependency.point == .ready {
          report.merge(readiness(of: services[other], dependency, node))
        }
        guard dependency.strength != .after, other == nil || lacksStep else { continue }
        let reason =
          other == nil
          ? "\(name), which this node does not run"
          : "\(name).joined, but \(!joins ? "\(name) has no join step" : "first boot is not enabled")"
        report.add(
          Diagnostic(
            FleetRules.requirementMissing,
            "\(services[place].name.value) \(dependency.strength.rawValue) \(reason)",
            at: dependency.service.span, related: node.name.span.map { [Label("the node", at: $0)] } ?? [],
            help: other == nil
              ? "add \(name) to the node's services"
              : !joins
                ? "use \(name) instead, or add a join step to \(name)"
                : "enable first-boot, or use \(name) instead",
            severity: dependency.strength == .requires || lacksStep ? .error : .warning,
            node: node.name.value.description))
      }
    }
    return report
  }

  /// `ready` says something only of a service that tells systemd when it is.
  private static func readiness(
    of other: Service, _ dependency: Dependency, _ node: Node
  ) -> Report {
    let kind = other.start.kind
    guard other.isGenerated, ![StartPolicy.Kind.notify, .forking].contains(kind.value) else {
      return Report()
    }
    let name = other.name.value
    let wait =
      other.health.ready == nil
      ? "add `health.ready` to \(name) and use \(name).healthy"
      : "use \(name).healthy to wait for its readiness check"
    return Report(
      Diagnostic(
        FleetRules.neverReady,
        "\(other.name.value) has type \(kind.value.rawValue), which cannot report readiness",
        at: dependency.service.span, related: kind.span.map { [Label("its type", at: $0)] } ?? [],
        help: "\(wait), or set its type to notify if the program supports that",
        node: node.name.value.description))
  }

  /// Directories that systemd makes for a service are that service's alone.
  private static func directories(of node: Node) -> Report {
    var report = Report()
    var owners: [String: (service: Name, span: Span?)] = [:]
    for service in node.services {
      var paths = service.state.map { ($0.hostPath.value, $0.path.span ?? $0.name.span) }
      if let directory = service.runtimeDirectory {
        paths.append(("/run/" + directory.value, directory.span))
      }
      for (path, span) in paths {
        guard let first = owners[path], first.service != service.name.value else {
          owners[path] = owners[path] ?? (service.name.value, span)
          continue
        }
        report.add(
          Diagnostic(
            FleetRules.directoryShared,
            "\(first.service) and \(service.name.value) both use the directory \(path)",
            at: span,
            related: first.span.map { [Label("the other one is here", at: $0)] } ?? [],
            help: "use a different directory for each service",
            node: node.name.value.description))
      }
    }
    return report
  }
}
