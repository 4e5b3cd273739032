internal import FleetModel
internal import NodeConnections

extension ScriptProbe {
  /// A probe of a profile.
  init(_ probe: Health.Probe) {
    // On Linux, a connection to a wildcard address reaches the loopback interface.
    let address = probe.address?.description ?? "127.0.0.1"
    switch probe.kind {
    case .tcp(let port): self.init(tcp: Int(port.value.value), address: address)
    case .dns(let port, let name, let answer):
      self.init(dns: Int(port.value.value), address: address, name: name, answer: answer?.description)
    case .command(let words): self.init(command: words.map(\.value))
    case .http(let url, _, let fields, let body):
      self.init(
        url: url.value, headers: probe.headers.map { ($0.name, $0.value.value) },
        statuses: probe.statuses.isEmpty ? [200] : probe.statuses.map(\.value), body: body, fields: fields)
    }
  }
}
