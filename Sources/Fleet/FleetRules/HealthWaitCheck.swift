internal import Diagnostics
internal import FleetModel

/// Checks that each `SERVICE.healthy` on a node has a check to wait for, and something that can wait.
enum HealthWaitCheck {
  static let missingCheckRule: Rule = .init(
    "FL120", "no-readiness-check",
    finds: "A service that waits for another one to be healthy, although that one has no readiness check.",
    why: "Nothing would say when the wait is over.",
    example: "requires: [store.healthy]  # where store has no `health.ready`",
    instead: "health: {ready: {http: api, path: /health}}  # in store")
  static let noEffectRule: Rule = .init(
    "FL121", "health-wait-without-effect", .warning,
    finds: "A wait for a service's health that no unit of the node can carry out.",
    why: """
      A node runs only the checks of its own services, and only units that imagegen starts can wait for them. The \
      service would start without waiting.
      """,
    example: "requires: [store.healthy]  # where only other nodes run store", instead: "requires: [store]")

  static func report(on node: Node) -> Report {
    var report = Report()
    for service in node.services {
      for dependency in service.dependencies where dependency.point == .healthy {
        if let diagnostic = check(dependency, of: service, on: node) { report.add(diagnostic) }
      }
    }
    return report
  }

  private static func check(_ dependency: Dependency, of service: Service, on node: Node) -> Diagnostic? {
    let name = dependency.service.value
    if let reason = reasonForNoEffect(of: dependency, of: service, on: node) {
      return Diagnostic(
        noEffectRule, "\(service.name.value) cannot wait for \(name) to be healthy, because \(reason)",
        at: dependency.service.span, help: "use \(name) instead", node: node.name.value.description)
    }
    guard let awaited = node.services.first(where: { $0.name.value == name }), awaited.health.ready == nil
    else { return nil }
    return Diagnostic(
      missingCheckRule,
      "\(service.name.value) waits for \(name) to be healthy, but \(name) has no readiness check",
      at: dependency.service.span, help: "add `health.ready` to \(name), or use \(name) instead",
      node: node.name.value.description)
  }

  private static func reasonForNoEffect(of dependency: Dependency, of service: Service, on node: Node)
    -> String?
  {
    if node.ownConfiguration != nil { return "your own flake defines the units" }
    if dependency.isRemote { return "only other nodes run \(dependency.service.value)" }
    return service.hasUnitsToStart ? nil : "it has neither a unit nor a scheduled task"
  }
}
