internal import Diagnostics
internal import FleetModel
internal import YAMLSources

extension ServiceResolution {
  mutating func join() -> JoinStep? {
    guard let node = template.tree["join"] else { return nil }
    let service = evaluation.service.name.value
    guard let group = evaluation.context.group(of: service) else {
      evaluation.add(
        Diagnostic(
          MeaningRules.noGroup, "\(service) joins a cluster, but no group is declared for it",
          at: node.span,
          help: "add one under groups in fleet.yaml"))
      return nil
    }
    let leaderPort = node.sourced("to") { Name(String($0.dropFirst(7))) }?.value.description ?? "api"
    let addressPort = node["address"]?.scalarText ?? "raft"
    guard let path = value("post", of: node, as: Grammar.urlPath), let bodyNode = node["json"],
      let api = port(named: leaderPort, at: (node["to"] ?? node).span),
      let raft = port(named: addressPort, at: (node["address"] ?? node).span)
    else { return nil }
    checkLeader(of: group, by: api, at: node["to"] ?? node)
    let body = evaluation.content(bodyNode) ?? .table([], bodyNode.origin)
    let address = evaluation.chooseOwnAddress(for: raft)
    if address == nil {
      let place = (node["address"] ?? node).span
      _ = evaluation.unreachable(
        "\(evaluation.lack(of: evaluation.entry)) for port \(addressPort)", at: place)
    }
    var step = JoinStep(
      moment: node.sourced("when", JoinStep.Moment.init(rawValue:), default: .afterLive, named: "join.when"),
      path: path,
      leaderPort: api.number, leaderURL: leaderURL(of: group, port: api),
      raftAddress: Sourced(
        "\(address?.bracketed ?? "0.0.0.0"):\(raft.number.value)", raft.number.origin),
      body: body, accepted: statuses(node, "ok", [200, 201]), alreadyMember: statuses(node, "member", [409]),
      retry: retry(node["retry"]), healthTimeout: healthTimeout(node), group: group.name.value)
    step.leaderRecords = node.text("leader-srv")
    step.form = form(node)
    return step
  }

  mutating func setup() -> SetupStep? {
    guard let node = template.tree["setup"] else { return nil }
    guard let path = value("post", of: node, as: Grammar.urlPath), let bodyNode = node["json"],
      let port = port(node, "port", default: "api")
    else {
      return nil
    }
    let body = evaluation.content(bodyNode) ?? .table([], bodyNode.origin)
    let name = node["port"]?.scalarText ?? "api"
    var step = SetupStep(
      port: port, path: path, body: body, accepted: statuses(node, "ok", [200, 201]),
      alreadyDone: statuses(node, "done", [409]), retry: retry(node["retry"]),
      healthTimeout: healthTimeout(node))
    step.server = "\(scheme(ofPort: name))://\(ownHost(forPort: name)):\(port.value)"
    step.form = form(node)
    return step
  }

  private func form(_ node: YAMLNode) -> RequestForm {
    RequestForm(
      method: node.sourced("method", RequestForm.Method.init(rawValue:)).flatMap {
        $0.value == .post ? nil : $0
      },
      headers: (node["headers"]?.entries ?? []).compactMap { entry in
        entry.value.scalarText.map { (name: entry.key, value: Sourced($0, entry.value.origin)) }
      }.sorted { $0.name < $1.name })
  }

  /// A node that joins has to reach the leader: by a network they share.
  private mutating func checkLeader(of group: QuorumGroup, by port: Port, at node: YAMLNode) {
    let context = evaluation.context
    guard let leader = context.entry(group.leader.value), leader.name.value != evaluation.entry.name.value,
      !context.incomplete.contains(leader.name.value)
    else { return }
    guard evaluation.commonNetwork(with: leader, wanted: port.network?.value) == nil else {
      let service = group.service.value
      let network = evaluation.requiredNetwork(for: port, on: leader)?.value
      _ = evaluation.isOpen(port, of: service, to: leader, over: network, at: node)
      return
    }
    let network = port.network.map { "are not both in network \($0.value)" } ?? "have no common network"
    _ = evaluation.unreachable(
      "\(evaluation.entry.name.value) and its leader \(leader.name.value) \(network)",
      at: node.span)
  }

  private func healthTimeout(_ node: YAMLNode) -> Sourced<TimeSpan> {
    node.sourced("health-timeout", TimeSpan.init, default: .seconds(120), named: "step.health-timeout")
  }

  private func retry(_ node: YAMLNode?) -> RetryPolicy {
    let pauses = node?.list("backoff", TimeSpan.init) ?? []
    let pause = { (index: Int, seconds: Int) in
      pauses.indices.contains(index)
        ? pauses[index] : Sourced(TimeSpan.seconds(seconds), .standard("retry.backoff"))
    }
    return RetryPolicy(
      attempts: node?.integer("attempts") ?? Sourced(5, .standard("retry.attempts")), firstDelay: pause(0, 1),
      longestDelay: pause(1, 16))
  }
}
