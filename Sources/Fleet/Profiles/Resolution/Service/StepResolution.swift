internal import Diagnostics
internal import FleetModel
internal import YAMLSources

/// The stages that resolve `join` and `setup`, the HTTP requests that a node makes at its first boot.
enum StepResolution {
  /// Returns the request with which the node joins its cluster, or `nil` if the service has none or it has an error.
  static func resolveJoin(in tree: YAMLNode, using evaluation: inout Evaluation) -> JoinStep? {
    guard let node = tree[ServiceKeys.join] else { return nil }
    let service = evaluation.service.name.value
    guard let group = evaluation.context.group(of: service) else {
      evaluation.add(
        Diagnostic(
          MeaningRules.noGroup, "\(service) joins a cluster, but no group is declared for it", at: node.span,
          help: "add one under groups in fleet.yaml"))
      return nil
    }
    let (to, address) = (node[JoinKeys.to], node[JoinKeys.address])
    guard let path = evaluation.evaluateText(of: JoinKeys.post, in: node), let json = node[JoinKeys.json],
      let leaderPort = evaluation.requirePort(named: to.value, at: to.span ?? node.span),
      let peerPort = evaluation.requirePort(named: address.value, at: address.span ?? node.span)
    else { return nil }
    checkThatNodeReachesLeader(
      of: group, at: leaderPort, writtenAt: node[written: JoinKeys.to] ?? node, using: &evaluation)
    let body = evaluation.evaluateContent(json) ?? .table([], json.origin)
    let ownEndpoint = evaluation.requireOwnEndpoint(for: peerPort, at: address.span ?? node.span)
    var step = JoinStep(
      moment: node[JoinKeys.when], path: path, leaderPort: leaderPort.number,
      leaderURL: makeLeaderURL(of: group, port: leaderPort, in: tree, for: evaluation),
      raftAddress: Sourced(ownEndpoint ?? "0.0.0.0:\(peerPort.number.value)", peerPort.number.origin),
      body: body, accepted: node[JoinKeys.ok], alreadyMember: node[JoinKeys.member],
      retry: decodeRetryPolicy(ofStep: node),
      healthTimeout: node[RequestKeys.healthTimeout], group: group.name.value)
    step.leaderRecords = node[JoinKeys.leaderSrv]
    step.form = decodeRequestForm(ofStep: node)
    return step
  }

  /// Returns the request that sets up a new cluster, or `nil` if the service has none or it has an error.
  static func resolveSetup(in tree: YAMLNode, using evaluation: inout Evaluation) -> SetupStep? {
    guard let node = tree[ServiceKeys.setup] else { return nil }
    let portName = node[SetupKeys.port]
    guard let path = evaluation.evaluateText(of: SetupKeys.post, in: node), let json = node[SetupKeys.json],
      let port = evaluation.requirePortNumber(named: portName, in: node)
    else { return nil }
    var step = SetupStep(
      port: port, path: path, body: evaluation.evaluateContent(json) ?? .table([], json.origin),
      accepted: node[SetupKeys.ok],
      alreadyDone: node[SetupKeys.done], retry: decodeRetryPolicy(ofStep: node),
      healthTimeout: node[RequestKeys.healthTimeout])
    let scheme = chooseScheme(forPort: portName.value, in: tree, for: evaluation)
    step.server = "\(scheme)://\(evaluation.ownHost(forPort: portName.value)):\(port.value)"
    step.form = decodeRequestForm(ofStep: node)
    return step
  }

  /// Returns how a step's request differs from a plain POST: another method, or headers.
  private static func decodeRequestForm(ofStep node: YAMLNode) -> RequestForm {
    let method = node[RequestKeys.method]
    let headers = (node[RequestKeys.headers]?.entries ?? []).compactMap { entry in
      entry.value.sourcedText.map { (name: entry.key, value: $0) }
    }
    return RequestForm(
      method: method.value == .post ? nil : method, headers: headers.sorted { $0.name < $1.name })
  }

  /// Returns how often a step is tried, and the first and the longest pause between its attempts.
  private static func decodeRetryPolicy(ofStep node: YAMLNode) -> RetryPolicy {
    let retry = node.section(RequestKeys.retry)
    // Merging with `backoff-` can leave fewer than two pauses.
    let written = retry[RetryKeys.backoff]
    let pauses = written + RetryKeys.backoff.defaultValues.dropFirst(written.count)
    return RetryPolicy(attempts: retry[RetryKeys.attempts], firstDelay: pauses[0], longestDelay: pauses[1])
  }

  /// Reports a node that has no network in common with its leader, or that the leader's port does not admit.
  private static func checkThatNodeReachesLeader(
    of group: QuorumGroup, at port: Port, writtenAt node: YAMLNode, using evaluation: inout Evaluation
  ) {
    guard let leader = evaluation.context.entry(group.leader.value),
      leader.name.value != evaluation.entry.name.value,
      !evaluation.context.incomplete.contains(leader.name.value)
    else { return }
    if evaluation.commonNetwork(with: leader, wanted: port.network?.value) == nil {
      let cause = port.network.map { "are not both in network \($0.value)" } ?? "have no common network"
      evaluation.reportUnreachable(
        "\(evaluation.entry.name.value) and its leader \(leader.name.value) \(cause)", at: node.span)
    } else {
      let network = evaluation.requiredNetwork(for: port, on: leader)?.value
      evaluation.requireAccess(to: port, of: group.service.value, on: leader, over: network, at: node)
    }
  }

  /// Returns the URL of a port on the group's leader, which may have overridden the port's number.
  private static func makeLeaderURL(
    of group: QuorumGroup, port: Port, in tree: YAMLNode, for evaluation: Evaluation
  ) -> Sourced<String> {
    let leader = evaluation.context.entry(group.leader.value)
    let host = leader.map { evaluation.context.fleet.fullName(of: $0) } ?? group.leader.value.description
    let number = (leader?.portOverrides[group.service.value]?[port.name.value] ?? port).number.value
    let scheme = chooseScheme(forPort: port.name.value, in: tree, for: evaluation)
    return Sourced("\(scheme)://\(host):\(number)", group.leader.origin)
  }

  /// Returns `https` or `http`, as the service's probes ask the port. Otherwise, any sign of TLS in the service means `https`.
  private static func chooseScheme(forPort name: Name, in tree: YAMLNode, for evaluation: Evaluation)
    -> String
  {
    let health = tree.section(ServiceKeys.health)
    let probes = [health[HealthKeys.live], health[HealthKeys.ready]].compactMap(\.self)
    if probes.contains(where: { $0[ProbeKeys.https]?.value == name }) { return "https" }
    if probes.contains(where: { $0[ProbeKeys.http]?.value == name }) { return "http" }
    let hasCertificate = evaluation.credentialPaths.values.contains { $0.certificate != nil }
    return hasCertificate || probes.contains { $0.contains(ProbeKeys.https) } ? "https" : "http"
  }
}
