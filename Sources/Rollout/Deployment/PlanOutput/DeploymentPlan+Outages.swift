internal import FleetAccess
internal import FleetModel

extension DeploymentPlan {
  /// The services whose requests fail during the rollout. They restart on their only node, and either have
  /// neither a trial instance nor a socket, or have a socket that changes.
  var servicesWithOutage: [Service] {
    orderedSteps.flatMap { step in
      step.node.services.filter { service in
        let profile = service.profile
        let isInterrupted =
          profile.hasTrialInstanceOrSocket
          ? profile.socketUnits.contains(where: step.restartedUnits.contains)
          : !profile.ports.isEmpty && service.units.contains(where: step.restartedUnits.contains)
        return isInterrupted && singleNodeServices.contains(service.name) && step.runs(service)
      }.map(\.profile)
    }
  }

  /// The lines that explain the outages of `servicesWithOutage`.
  var outageNotes: [String] {
    let services = servicesWithOutage
    let socketNotes = services.filter(\.hasTrialInstanceOrSocket).map {
      "outage: the socket of \($0.name.value) changes, so requests fail during the restart"
    }
    let unprotectedServices = services.filter { !$0.hasTrialInstanceOrSocket }
    return unprotectedServices.isEmpty
      ? socketNotes : socketNotes + [singleNodeOutageNote(for: unprotectedServices)]
  }

  /// Returns the line that warns of an outage of these services, and names the profile key that would avoid
  /// it.
  private func singleNodeOutageNote(for services: [Service]) -> String {
    let changesRelease = orderedSteps.contains(where: \.changesRelease)
    let verb = services.count == 1 ? "has" : "each have"
    var note =
      "outage: \(services.map(\.name.value).abridged) \(verb) one node, so requests fail during the restart"
    if changesRelease { note += ", and until a broken release has rolled back" }
    // A package's unit and a container can have neither key.
    guard services.contains(where: { $0.isGenerated && $0.container == nil }) else { return note }
    // Only a new release has a trial instance, and never on NixOS.
    let key = changesRelease && !nodes.allSatisfy(\.system.isWholeSystem) ? "try-first" : "socket"
    return note + "; see `imagegen explain \(key)`"
  }
}

extension Service {
  fileprivate var hasTrialInstanceOrSocket: Bool { twin != nil || !socketUnits.isEmpty }
}
