internal import Diagnostics

/// The wait of one service for the readiness check of another, which `SERVICE.healthy` asks for.
public struct ServiceHealthWait: Sendable {
  /// The service whose check has to pass.
  public let awaitedService: Sourced<Name>
  /// The strongest of the dependencies that ask for this wait.
  public let strength: Dependency.Strength
  /// The name of the unit that waits, without an instance or a suffix, such as `web-awaits-store`.
  public let unitStem: String
  /// Whether the unit is a template, which has an instance for each instance of the waiting service.
  public let isTemplate: Bool

  /// The name of the unit's file.
  public var unitFileName: String { unitStem + (isTemplate ? "@.service" : ".service") }

  /// The text between the names of the two services in the name of the unit that waits.
  public static let unitNameInfix: String = "-awaits-"
}

extension Service {
  /// One wait for each service that it names with `.healthy`, whether or not its node runs that service.
  public var declaredHealthWaits: [ServiceHealthWait] {
    guard dependencies.contains(where: { $0.point == .healthy }) else { return [] }
    var awaitedNames: Set<Name> = []
    return Dependency.Strength.allCases.flatMap { strength in
      dependencies.compactMap { dependency in
        guard dependency.strength == strength, dependency.point == .healthy,
          awaitedNames.insert(dependency.service.value).inserted
        else { return nil }
        return ServiceHealthWait(
          awaitedService: dependency.service, strength: strength,
          unitStem: "\(name.value)\(ServiceHealthWait.unitNameInfix)\(dependency.service.value)",
          isTemplate: !instances.isEmpty)
      }
    }
  }

  /// The unit files that its waits have if its node runs the awaited services.
  public var healthWaitUnitFiles: [String] { declaredHealthWaits.map(\.unitFileName) }

  /// Whether systemd starts anything for it: its own unit, or a scheduled task.
  public var hasUnitsToStart: Bool { !isFilesOnly || tasks.contains { $0.schedule != nil } }
}

extension Node {
  /// Returns the waits of a service that become units on this node.
  public func healthWaits(of service: Service) -> [ServiceHealthWait] {
    service.declaredHealthWaits.filter { wait in
      ownConfiguration == nil && service.hasUnitsToStart
        && services.contains { $0.name.value == wait.awaitedService.value }
    }
  }

  /// Whether any of its services waits for the health of another.
  public var hasHealthWaits: Bool { services.contains { !healthWaits(of: $0).isEmpty } }

  /// Whether the node gets `first-boot.json`, from which first-boot steps and waits take their health checks.
  public var hasFirstBootPlan: Bool { firstBoot.isEnabled.value || hasHealthWaits }
}
