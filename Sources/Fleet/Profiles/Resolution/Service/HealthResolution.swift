internal import Diagnostics
internal import FleetModel
internal import YAMLSources

/// The stage that turns a service's `health` into probes.
enum HealthResolution {
  /// The headers that frame a request and its answer, which only the probe itself may set.
  private static let framingHeaders: [String] = ["connection", "content-length", "transfer-encoding"]

  /// Returns the service's probes. A probe that names an unknown port is left out.
  static func resolveHealth(in tree: YAMLNode, using evaluation: inout Evaluation) -> Health {
    let node = tree.section(ServiceKeys.health)
    var health = Health()
    health.live = node[HealthKeys.live].flatMap { resolveProbe($0, using: &evaluation) }
    health.ready = node[HealthKeys.ready].flatMap { resolveProbe($0, using: &evaluation) }
    health.leader = node[HealthKeys.leader].flatMap { resolveProbe($0, using: &evaluation) }
    health.steady = node[HealthKeys.steady].value
    return health
  }

  /// Reports a service whose probes all connect to a socket of systemd, which accepts even if the program is broken.
  static func checkProbesOfSockets(using evaluation: inout Evaluation) {
    guard evaluation.service.ports.contains(where: { $0.socket != nil }) else { return }
    let service = evaluation.service
    let probes = [service.health.live, service.health.ready].compactMap(\.self)
    let socketProbes: [(probe: Health.Probe, port: Port)] = probes.compactMap { probe in
      guard case .tcp(let number) = probe.kind else { return nil }
      let port = service.ports.first {
        $0.socket != nil && $0.transport == .tcp && $0.number.value == number.value
      }
      return port.map { (probe, $0) }
    }
    guard let last = socketProbes.last, socketProbes.count == probes.count,
      service.start.kind.value != .notify
    else { return }
    evaluation.add(
      Diagnostic(
        OutageRules.unfitSocket,
        "systemd would answer this probe even if \(service.name.value) were broken, as \(last.port.name.value) has `socket`",
        at: last.probe.origin.span,
        help: "write {http: \(last.port.name.value), path: /}, or a `command` probe that waits for an answer")
    )
  }

  /// Returns one probe of `health`, or `nil` if it names a port that it cannot use.
  private static func resolveProbe(_ node: YAMLNode, using evaluation: inout Evaluation) -> Health.Probe? {
    let quorum = node[ProbeKeys.quorum]
    if let quorum, evaluation.context.fleet.groups[quorum.value] == nil {
      evaluation.add(
        .undeclaredGroup(quorum.value.description, at: quorum.span, among: evaluation.context.fleet.groups))
    }
    guard var probe = resolveRequest(ofProbe: node, using: &evaluation) else { return nil }
    probe.quorum = quorum?.value
    let statuses = node[ProbeKeys.status]
    // The stored form of a probe lists statuses only where they differ from the default.
    if statuses.map(\.value) != ProbeKeys.status.defaultValues.map(\.value) {
      probe.statuses = statuses
      checkStatuses(statuses, ofProbe: node, using: &evaluation)
    }
    probe.followsRedirects = node[ProbeKeys.followRedirects].value
    probe.headers = resolveHeaders(ofProbe: node, using: &evaluation)
    if let port = node[ProbeKeys.tcp] ?? node[ProbeKeys.dns] {
      probe.address =
        evaluation.evaluateText(of: ProbeKeys.address, in: node).flatMap { IPAddress($0.value) }
        ?? evaluation.boundAddress(ofPort: port.value)
    }
    return probe
  }

  /// Returns a probe that says only what it asks: a TCP port, a URL, a DNS name or a command.
  private static func resolveRequest(ofProbe node: YAMLNode, using evaluation: inout Evaluation) -> Health
    .Probe?
  {
    let kind: Health.Probe.Kind
    if let name = node[ProbeKeys.tcp] {
      guard let port = evaluation.requirePortNumber(named: name, in: node) else { return nil }
      kind = .tcp(port)
    } else if let name = node[ProbeKeys.https] ?? node[ProbeKeys.http] {
      return resolveHTTPRequest(ofProbe: node, toPort: name, using: &evaluation)
    } else if let name = node[ProbeKeys.dns] {
      guard let port = evaluation.requirePortNumber(named: name, in: node) else { return nil }
      kind = .dns(
        port: port, name: evaluation.evaluateText(of: ProbeKeys.name, in: node)?.value ?? "",
        answer: evaluation.evaluateText(of: ProbeKeys.answer, in: node).flatMap { IPAddress($0.value) })
    } else if let command = node[ProbeKeys.command] {
      evaluation.checkSecretPaths(inCommand: command.elements)
      // A container's launcher runs the command inside the container.
      let launcher = evaluation.service.container.map { [$0.launcher.description, "probe"] } ?? []
      kind = .command(
        launcher.map { Sourced($0, command.origin) }
          + command.elements.compactMap { evaluation.evaluateText($0) })
    } else {
      return nil
    }
    return Health.Probe(kind: kind, origin: node.origin, quorum: nil)
  }

  /// Returns an HTTP or HTTPS probe with its URL, and with the body or the JSON fields that it expects.
  private static func resolveHTTPRequest(
    ofProbe node: YAMLNode, toPort name: Sourced<Name>, using evaluation: inout Evaluation
  ) -> Health.Probe? {
    guard let port = evaluation.requirePortNumber(named: name, in: node) else { return nil }
    let isSecure = node.contains(ProbeKeys.https)
    let explicitHost = evaluation.evaluateText(of: ProbeKeys.host, in: node).map {
      IPAddress($0.value)?.bracketed ?? $0.value
    }
    let host = explicitHost ?? evaluation.ownHost(forPort: name.value)
    if isSecure, explicitHost == nil {
      checkThatGivenCertificatesCover(host, at: node.span, using: &evaluation)
    }
    let path = (evaluation.evaluateText(of: ProbeKeys.path, in: node) ?? ProbeKeys.path.defaultValue).value
    let url = "\(isSecure ? "https" : "http")://\(host):\(port.value)\(path)"
    let fields = (node[ProbeKeys.json]?.entries ?? []).map {
      (key: $0.key, value: evaluation.evaluateText($0.value)?.value ?? "")
    }
    let body = evaluation.evaluateText(of: ProbeKeys.body, in: node)?.value
    var probe = Health.Probe(
      kind: .http(url: Sourced(url, node.origin), secure: isSecure, fields: fields, body: body),
      origin: node.origin,
      quorum: nil)
    if !isSecure { probe.plainRequest = (host, port.value, path) }
    return probe
  }

  /// Reports accepted statuses with which a probe would pass although the pages of the service fail.
  private static func checkStatuses(
    _ statuses: [Sourced<Int>], ofProbe node: YAMLNode, using evaluation: inout Evaluation
  ) {
    let accepted = Set(statuses.map(\.value))
    if let badRequest = statuses.first(where: { $0.value == 400 }), accepted.contains(200) {
      evaluation.add(
        Diagnostic(
          IntentRules.lenientProbe, "the probe accepts 400, so it can pass a release whose pages all fail",
          at: badRequest.span,
          help:
            "remove 400; if the app allows only certain names, add `headers: {Host: NAME, X-Forwarded-Proto: https}`"
        ))
    }
    if !node.contains(ProbeKeys.followRedirects),
      accepted.isSuperset(of: [200] + Health.Probe.redirectStatuses)
    {
      evaluation.add(
        Diagnostic(
          IntentRules.unfollowedRedirect, "the probe accepts every redirect, even one to a page that fails",
          at: node[written: ProbeKeys.status]?.span, help: "add `follow-redirects: true` to the probe"))
    }
  }

  /// Returns a probe's headers sorted by name, and reports those that it sets twice or must not set.
  private static func resolveHeaders(
    ofProbe node: YAMLNode, using evaluation: inout Evaluation
  ) -> [(name: String, value: Sourced<String>)] {
    guard let entries = node[ProbeKeys.headers]?.entries else { return [] }
    var headers: [(name: String, value: Sourced<String>)] = []
    for entry in entries {
      evaluation.checkSecretPath(entry.value, named: entry.key, .header)
      let name = entry.key.lowercased()
      if framingHeaders.contains(name) {
        evaluation.add(
          Diagnostic(
            ProfileRules.invalidValue, "a probe cannot set the header \(entry.key)", at: entry.keySpan,
            help: "remove it"))
      } else if let first = headers.first(where: { $0.name.lowercased() == name }) {
        evaluation.add(
          Diagnostic(
            ProfileRules.contradiction, "\(entry.key) and \(first.name) are the same header",
            at: entry.keySpan,
            help: "remove one of the two"))
      } else if let value = evaluation.evaluateText(entry.value, checkedAgainst: Grammar.headerValue) {
        headers.append((entry.key, value))
      }
    }
    return headers.sorted { $0.name < $1.name }
  }

  /// Reports an HTTPS probe of `host` if the service has only user-supplied certificates, and none is valid for that name.
  private static func checkThatGivenCertificatesCover(
    _ host: String, at span: Span, using evaluation: inout Evaluation
  ) {
    let certificates = evaluation.credentialPaths.values.filter { $0.certificate != nil }
    let names = certificates.flatMap { $0.declaration?.names.map(\.value) ?? [host] }
    let wildcard = "*" + host.drop { $0 != "." }
    guard !names.isEmpty, !names.contains(host), !names.contains(wildcard) else { return }
    evaluation.add(
      Diagnostic(
        SecretValueRules.unverifiableProbe,
        "the probe asks for the node's own name, which the user-supplied certificate does not cover",
        at: span,
        help: "use a tcp or http probe, or a command probe that runs `curl --resolve`"))
  }
}
