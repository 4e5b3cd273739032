internal import Diagnostics
public import FleetModel

/// What of a node matters while its fleet comes up. Small, because all nodes of a fleet are held at once.
public struct StartingNode: Sendable {
  struct Service: Sendable {
    /// Another service of the node, and how far it must be.
    struct Need: Sendable {
      let service: Name
      let point: Dependency.Point
      /// Otherwise it is only an order: who never comes is waited for until a time-out.
      let isRequired: Bool
      /// Where the profile states the dependency.
      let span: Span?
    }

    /// How it becomes a member of its group.
    struct Join: Sendable {
      let moment: JoinStep.Moment
      let group: Name
    }

    let name: Name
    let span: Span?
    let needs: [Need]
    /// Milliseconds until it takes connections.
    let estimate: Int
    /// When systemd takes it for started.
    let started: FleetStart.Moment
    /// The group without whose majority it can do no work.
    let quorum: Name?
    let join: Join?
  }

  /// The node.
  public let name: Name
  /// Whether it forms the cluster, or is a member already, and so asks nobody.
  let isMember: Bool
  let services: [Service]
}

extension StartingNode {
  /// Takes what matters of a node.
  public init(_ node: Node, in fleet: Fleet) {
    name = node.name.value
    let votes = fleet.groups.values.contains { $0.voters.contains { $0.value == node.name.value } }
    isMember = fleet.formed.value ? votes : node.mode.value == .bootstrap
    let hasSteps = node.firstBoot.isEnabled.value
    services = node.services.map { service in
      Service(
        name: service.name.value, span: service.name.span,
        needs: service.dependencies.map {
          Service.Need(
            service: $0.service.value, point: $0.point, isRequired: $0.strength == .requires,
            span: $0.service.span)
        },
        estimate: service.start.estimate.value.milliseconds, started: Self.started(service.start),
        quorum: service.health.ready?.quorum,
        join: hasSteps ? service.join.map { Service.Join(moment: $0.moment.value, group: $0.group) } : nil)
    }
  }

  /// systemd.service(5), `Type=`.
  private static func started(_ policy: StartPolicy) -> FleetStart.Moment {
    switch policy.kind.value {
    case .simple, .exec: .begun
    case .notify where policy.notifies?.value == .ready: .ready
    case .notify, .forking, .oneshot: .live
    }
  }
}
