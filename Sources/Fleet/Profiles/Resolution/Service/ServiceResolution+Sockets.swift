internal import Diagnostics
internal import FleetModel
internal import YAMLSources

/// `ports.NAME.socket`.
extension ServiceResolution {
  mutating func sockets() {
    for (index, port) in evaluation.service.ports.enumerated() {
      guard let key = template.tree["ports"]?["\(port.name.value)"]?.sourced("socket", Grammar.truth),
        key.value,
        let span = key.span, isFitForSocket(at: span),
        evaluation.requireSingleNumber(of: port, for: "a socket", at: span),
        let address = evaluation.socketAddress(of: port, at: span)
      else { continue }
      // NixOS leaves a socket unit that has changed as it is, but it replaces one that has another name.
      let place: String = evaluation.isNixOS ? "-" + address.filter { $0 != "[" && $0 != "]" } : ""
      evaluation.service.ports[index].socket = PortSocket(
        unit: "\(evaluation.service.unitName.value)-\(port.name.value)\(place).socket",
        address: Sourced(address, key.origin))
    }
  }

  private mutating func isFitForSocket(at span: Span) -> Bool {
    let service: Service = evaluation.service
    let flaw: (reason: String, help: String)
    if !service.isGenerated {
      flaw = ("has a unit that imagegen does not write", "remove `socket`; `reload` keeps connections too")
    } else if !service.instances.isEmpty {
      flaw = ("has instances", "remove `socket`, or let one process start the workers")
    } else if service.start.kind.value == .oneshot {
      flaw = ("does not keep running", "remove `socket`, or `type: oneshot`")
    } else {
      return true
    }
    evaluation.add(
      Diagnostic(
        OutageRules.unfitSocket,
        "\(service.name.value) cannot take a socket from systemd, as it \(flaw.reason)",
        at: span, help: flaw.help))
    return false
  }

  /// systemd takes the connection whatever the program does.
  mutating func checkProbesOfSockets() {
    let service: Service = evaluation.service
    let probes: [Health.Probe] = [service.health.live, service.health.ready].compactMap(\.self)
    let blind: [(probe: Health.Probe, port: Port)] = probes.compactMap { probe in
      guard case .tcp(let number) = probe.kind else { return nil }
      return service.ports.first {
        $0.socket != nil && $0.transport == .tcp && $0.number.value == number.value
      }
      .map { (probe, $0) }
    }
    guard let last = blind.last, blind.count == probes.count, service.start.kind.value != .notify else {
      return
    }
    evaluation.add(
      Diagnostic(
        OutageRules.unfitSocket,
        "systemd would answer this probe even if \(service.name.value) were broken, as \(last.port.name.value) has `socket`",
        at: last.probe.origin.span,
        help: "write {http: \(last.port.name.value), path: /}, or a `command` probe that waits for an answer")
    )
  }
}
