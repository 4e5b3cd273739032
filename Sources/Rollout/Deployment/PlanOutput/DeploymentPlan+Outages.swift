internal import FleetAccess
internal import FleetModel

extension DeploymentPlan {
  /// Services whose clients the plan leaves without an answer: they have one node, and neither a twin nor a socket, or a
  /// socket that changes.
  var servicesWithOutage: [Service] {
    orderedSteps.flatMap { step in
      step.node.services.filter { service in
        let own: Service = service.profile
        let isInterrupted: Bool =
          own.hasOutageKey
          ? own.socketUnits.contains(where: step.restartedUnits.contains)
          : !own.ports.isEmpty && service.units.contains(where: step.restartedUnits.contains)
        return isInterrupted && singleNodeServices.contains(service.name) && step.runs(service)
      }.map(\.profile)
    }
  }

  var outageNotes: [String] {
    let (moving, bare): ([Service], [Service]) = (
      servicesWithOutage.filter(\.hasOutageKey), servicesWithOutage.filter { !$0.hasOutageKey }
    )
    let notes: [String] = moving.map {
      "outage: the socket of \($0.name.value) changes, so requests fail during the restart"
    }
    guard !bare.isEmpty else { return notes }
    let isRelease: Bool = orderedSteps.contains(where: \.changesRelease)
    // A package's unit and a container can have neither key. Only a new release has a twin, and none on NixOS.
    let key: String = isRelease && !nodes.allSatisfy(\.system.isWholeSystem) ? "try-first" : "socket"
    return notes + [
      "outage: \(bare.map(\.name.value).abridged) \(bare.count == 1 ? "has" : "each have") one node, so requests fail during the "
        + (isRelease ? "restart, and until a broken release has rolled back" : "restart")
        + (bare.contains { $0.isGenerated && $0.container == nil } ? "; see `imagegen explain \(key)`" : "")
    ]
  }
}

extension DeploymentStep {
  /// What to look at first if one of these services fails with a socket that is new.
  func socketAdvice(for services: Set<Name>) -> String? {
    node.profile.services.first {
      services.contains($0.name.value) && $0.socketUnits.contains(where: restartedUnits.contains)
    }.map {
      "let the program of \($0.name.value) take its socket from systemd or remove `socket`, or fix another cause"
    }
  }
}

extension Service {
  fileprivate var hasOutageKey: Bool { twin != nil || !socketUnits.isEmpty }
}
