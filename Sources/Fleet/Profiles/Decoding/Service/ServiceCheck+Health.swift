internal import Diagnostics
internal import FleetModel
internal import YAMLSources

extension ServiceCheck {
  /// Reports contradictions in the probes of `health`. Only the readiness probe may wait for a quorum.
  mutating func checkHealth() {
    guard let health = tree[ServiceKeys.health] else { return }
    if let probe = health[HealthKeys.live] {
      if let quorum = probe[ProbeKeys.quorum] {
        add(
          ProfileRules.contradiction, "the liveness check waits for a quorum", at: quorum.span,
          help: "move quorum to ready: the first node must be live before a quorum exists")
      }
      checkProbe(probe)
    }
    if let probe = health[HealthKeys.ready] { checkProbe(probe) }
    if let probe = health[HealthKeys.leader] {
      if let quorum = probe[ProbeKeys.quorum] {
        add(
          ProfileRules.contradiction, "the leader check takes no quorum", at: quorum.span,
          help: "move quorum to ready")
      }
      checkProbe(probe)
    }
  }

  /// Reports a probe's port, expected answer or command if the probe cannot work with it.
  private mutating func checkProbe(_ probe: YAMLNode) {
    for key in [ProbeKeys.tcp, ProbeKeys.http, ProbeKeys.https] {
      if let port = probe[key] {
        checkPortIsTCP(port.value, at: port.span, queriedOver: key.name.uppercased())
      }
    }
    if let json = probe[ProbeKeys.json], let body = probe[written: ProbeKeys.body] {
      add(
        ProfileRules.exclusiveKeys, "body and json cannot be combined", at: body.span,
        related: [Label("json is set here", at: json.span)],
        help: "use body for the whole response, or json for some of its fields")
    }
    if let answer = probe[ProbeKeys.answer], answer.value.width != 32 {
      add(
        ProfileRules.invalidValue, "a DNS probe must expect an IPv4 address", at: answer.span,
        help: "set the IPv4 address that the name resolves to")
    }
    if let program = probe[ProbeKeys.command]?.elements.first?.sourcedText, !program.value.hasPrefix("/"),
      !isContainer
    {
      add(
        ProfileRules.commandStart, "the probe's command must start with an absolute path", at: program.span,
        help: "write the full path of \(program.value): no shell runs this command")
    }
  }

  /// Reports a UDP port that a probe or a step queries over a protocol that needs TCP.
  mutating func checkPortIsTCP(_ name: Name, at span: Span?, queriedOver protocolName: String) {
    guard let port = tree[ServiceKeys.ports]?.member(named: name.description), port.contains(PortKeys.udp),
      !port.contains(PortKeys.tcp)
    else { return }
    add(
      ProfileRules.wrongTransport, "\(name) is a UDP port, but it is queried over \(protocolName)", at: span,
      related: [Label("the port", at: port.span)], help: "use a TCP port")
  }
}
