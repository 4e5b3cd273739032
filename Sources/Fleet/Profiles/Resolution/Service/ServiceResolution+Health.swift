internal import Diagnostics
internal import FleetModel
internal import YAMLSources

extension ServiceResolution {
  mutating func health() -> Health {
    var health = Health()
    let node = template.tree["health"]
    health.live = node?["live"].flatMap { probe($0) }
    health.ready = node?["ready"].flatMap { probe($0) }
    health.leader = node?["leader"].flatMap { probe($0) }
    if let steady = node?.sourced("steady", TimeSpan.init) { health.steady = steady.value }
    return health
  }

  private mutating func probe(_ node: YAMLNode) -> Health.Probe? {
    let quorum = node.sourced("quorum", Name.init)
    if let quorum, evaluation.context.fleet.groups[quorum.value] == nil {
      evaluation.unknownGroup(quorum.value.description, at: quorum.span)
    }
    evaluation.checkSecretPaths(inCommand: node["command"]?.elements ?? [])
    var plainRequest: (host: String, port: PortNumber, path: String)?
    let kind: Health.Probe.Kind? =
      if let port = port(node, "tcp") {
        .tcp(port)
      } else if let port = port(node, "https") ?? port(node, "http") {
        http(node, port: port, isSecure: node["https"] != nil, &plainRequest)
      } else if let port = port(node, "dns") {
        .dns(
          port: port, name: value("name", of: node, as: Grammar.domain.scalarType)?.value ?? "",
          answer: value("answer", of: node, as: Grammar.address.scalarType).flatMap { IPAddress($0.value) })
      } else if let command = node["command"] {
        .command(launcher(of: command) + command.elements.compactMap { evaluation.text($0) })
      } else {
        nil
      }
    guard let kind else { return nil }
    var probe = Health.Probe(kind: kind, origin: node.origin, quorum: quorum?.value)
    probe.plainRequest = plainRequest
    // 200 alone is what holds without the key.
    let statuses = node.list("status", Grammar.decimal)
    if statuses.map(\.value) != [200] { probe.statuses = statuses }
    if let refusal = statuses.first(where: { $0.value == 400 }), statuses.contains(where: { $0.value == 200 })
    {
      evaluation.add(
        Diagnostic(
          IntentRules.lenientProbe, "the probe accepts 400, so it can pass a release whose pages all fail",
          at: refusal.span,
          help:
            "remove 400; if the app allows only certain names, add `headers: {Host: NAME, X-Forwarded-Proto: https}`"
        ))
    }
    probe.followsRedirects = node.sourced("follow-redirects", Grammar.truth)?.value ?? false
    if node["follow-redirects"] == nil,
      Set(statuses.map(\.value)).isSuperset(of: [200] + Health.Probe.redirectStatuses)
    {
      evaluation.add(
        Diagnostic(
          IntentRules.unfollowedRedirect, "the probe accepts every redirect, even one to a page that fails",
          at: node["status"]?.span, help: "add `follow-redirects: true` to the probe"))
    }
    probe.headers = headers(ofProbe: node)
    if let port = node.text("tcp") ?? node.text("dns") {
      probe.address =
        value("host", of: node, as: Grammar.address.scalarType).flatMap { IPAddress($0.value) }
        ?? address(ofPort: port.value)
    }
    return probe
  }

  /// The words that run a command probe in the service's container.
  private func launcher(of command: YAMLNode) -> [Sourced<String>] {
    guard let container = evaluation.service.container else { return [] }
    return [container.launcher.description, "probe"].map { Sourced($0, command.origin) }
  }

  /// They say how the request and its answer are framed, which only the probe itself knows.
  private static let ownHeaders = ["connection", "content-length", "transfer-encoding"]

  private mutating func headers(ofProbe probe: YAMLNode) -> [(name: String, value: Sourced<String>)] {
    guard let node = probe["headers"] else { return [] }
    var headers: [(name: String, value: Sourced<String>)] = []
    for entry in node.entries {
      evaluation.checkSecretPath(entry.value, named: entry.key, .header)
      let name = entry.key.lowercased()
      if Self.ownHeaders.contains(name) {
        evaluation.add(
          Diagnostic(
            ProfileRules.invalidValue, "a probe cannot set the header \(entry.key)", at: entry.keySpan,
            help: "remove it"))
      } else if let first = headers.first(where: { $0.name.lowercased() == name }) {
        evaluation.add(
          Diagnostic(
            ProfileRules.contradiction, "\(entry.key) and \(first.name) are the same header",
            at: entry.keySpan, help: "remove one of the two"))
      } else if let value = value(entry.key, of: node, as: Grammar.headerValue) {
        headers.append((entry.key, value))
      }
    }
    return headers.sorted { $0.name < $1.name }
  }

  private mutating func checkGivenCertificates(cover host: String, at span: Span) {
    let certificates = evaluation.credentialPaths.values.filter { $0.certificate != nil }
    let names = certificates.flatMap { $0.declaration?.names.map(\.value) ?? [host] }
    let wildcard = "*" + host.drop { $0 != "." }
    guard !names.isEmpty, !names.contains(host), !names.contains(wildcard) else { return }
    evaluation.add(
      Diagnostic(
        SecretValueRules.unverifiableProbe,
        "the probe asks for the node's own name, which the user-supplied certificate does not cover",
        at: span, help: "use a tcp or http probe, or a command probe that runs `curl --resolve`"))
  }

  private mutating func http(
    _ node: YAMLNode, port: Sourced<PortNumber>, isSecure: Bool,
    _ plainRequest: inout (host: String, port: PortNumber, path: String)?
  ) -> Health.Probe.Kind {
    let given = value("host", of: node, as: Grammar.host).map { IPAddress($0.value)?.bracketed ?? $0.value }
    let host = given ?? ownHost(forPort: node.text(isSecure ? "https" : "http")?.value)
    if isSecure, given == nil { checkGivenCertificates(cover: host, at: node.span) }
    let path = value("path", of: node, as: Grammar.urlPath)?.value ?? "/"
    let url = "\(isSecure ? "https" : "http")://\(host):\(port.value)\(path)"
    if !isSecure { plainRequest = (host, port.value, path) }
    var fields: [(key: String, value: String)] = []
    for entry in node["json"]?.entries ?? [] {
      fields.append((entry.key, evaluation.text(entry.value)?.value ?? ""))
    }
    return .http(
      url: Sourced(url, node.origin), secure: isSecure, fields: fields,
      body: value("body", of: node, as: Grammar.text)?.value)
  }
}
