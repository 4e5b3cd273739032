public import FleetModel

extension ScriptProbe {
  /// The probes of each of a node's services that has an existing unit.
  public static func checks(of node: Node) -> [String: [ScriptProbe]] {
    var checks: [String: [ScriptProbe]] = [:]
    for service in node.services where service.existingUnit != nil {
      let probes: [Health.Probe] = [service.health.live, service.health.ready].compactMap(\.self)
      checks[service.name.value.description] = probes.map { ScriptProbe($0, of: service, on: node) }
    }
    return checks
  }

  /// A probe of a profile.
  init(_ probe: Health.Probe, of service: Service, on node: Node) {
    // On Linux, a connection to a wildcard address reaches the loopback interface.
    let address = probe.address?.description ?? "127.0.0.1"
    switch probe.kind {
    case .tcp(let port): self.init(tcp: Int(port.value.value), address: address)
    case .dns(let port, let name, let answer):
      self.init(dns: Int(port.value.value), address: address, name: name, answer: answer?.description)
    case .command(let words): self.init(command: words.map(\.value))
    case .http(let url, let isSecure, let fields, let body):
      self.init(
        url: url.value, headers: probe.headers.map { ($0.name, $0.value.value) },
        statuses: probe.statuses.isEmpty ? [200] : probe.statuses.map(\.value), body: body, fields: fields,
        followsRedirects: probe.followsRedirects, clients: isSecure ? Self.clients(of: service, on: node) : []
      )
    }
  }

  /// The service's certificates from the fleet's CAs, which the node's system does not trust.
  private static func clients(of service: Service, on node: Node) -> [Client] {
    let own: [Delivery] = node.deliveries.filter { service.secretPaths.contains($0.path.value) }
    let path = { (reference: SecretReference) -> String? in
      own.first { $0.reference == reference }?.path.value.description
    }
    return own.compactMap { delivery -> Client? in
      guard case .certificate(let request) = delivery.reference, let key = path(.certificateKey(request)),
        let authority = path(.authorityCertificate(request.authority))
      else { return nil }
      return (authority, delivery.path.value.description, key)
    }
  }
}
