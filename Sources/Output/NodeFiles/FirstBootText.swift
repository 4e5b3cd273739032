internal import BundleEmission
internal import Bundles
internal import Diagnostics
internal import Encodings
internal import FleetModel

/// `/etc/imagegen/first-boot.json`: the first-boot steps as data, for the on-node executable. Which
/// peers and which leader, it reads from `cluster-config.json`; secrets it reads by path.
struct FirstBootText {
  let node: Node
  private(set) var report = Report()

  init(node: Node) { self.node = node }

  mutating func bytes() -> [UInt8] {
    var plan = FirstBootPlan(
      node: node.name.value.description, mode: node.mode.value.rawValue,
      state: "var/lib/" + node.firstBoot.stateDirectory.value,
      patience: node.firstBoot.clusterHealthTimeout.value.milliseconds)
    plan.clusterConfig = node.clusterConfig?.path.value.description
    plan.authorities = authorities
    plan.certificates = certificates
    plan.secretPaths = node.deliveries.filter(\.reference.isPrivate).map(\.path.value.description).sorted()
    plan.groups = groups
    plan.services = node.services.map { service in
      FirstBootPlan.Service(
        name: service.name.value.description, live: probe(service.health.live, of: service),
        ready: probe(service.health.ready, of: service), join: service.join.map { join($0) },
        setup: service.setup.map { setup($0) })
    }
    return plan.encoded
  }

  /// Steps have no capability, so they would wait in vain for a command in a container. The release's manifest keeps it.
  private func probe(_ stated: Health.Probe?, of service: Service) -> BundleManifest.Probe? {
    let probe: BundleManifest.Probe? = stated.map { BundleManifest.Probe($0) }
    let hasStep: Bool = node.firstBoot.clusterHealth.value || service.join != nil || service.setup != nil
    if case .command? = probe?.kind, service.container != nil, hasStep { return nil }
    return probe
  }

  /// Whose certificates the node's services have, where no cluster-config.json says it.
  private var authorities: [String] {
    guard node.clusterConfig?.tls == nil else { return [] }
    let paths = node.deliveries.compactMap { delivery -> String? in
      guard case .authorityCertificate = delivery.reference else { return nil }
      return delivery.path.value.description
    }
    return Set(paths).sorted()
  }

  /// What this node can show to servers. Steps run as root without a capability: they read root's files alone.
  private var certificates: [FirstBootPlan.Certificates] {
    let path = { (reference: SecretReference) in
      node.deliveries.first { $0.reference == reference && $0.owner == .root }?.path.value.description
    }
    return node.deliveries.compactMap { delivery in
      guard case .certificate(let request) = delivery.reference,
        delivery.path.value != node.clusterConfig?.tls?.certificatePath,
        let key = path(.certificateKey(request)),
        let authority = path(.authorityCertificate(request.authority))
      else { return nil }
      return FirstBootPlan.Certificates(
        authority: authority, certificate: delivery.path.value.description, key: key)
    }
  }

  /// The voters of every group, where each of them takes connections from its peers. cluster-config.json, where it has a
  /// group's service, says it anew.
  private var groups: [FirstBootPlan.Group] {
    node.memberships.compactMap { membership in
      let group = membership.group
      let service = node.services.first { $0.name.value == group.service.value }
      let ports = (service?.ports ?? []).filter { port in
        port.transport == .tcp && !port.isRange && port.isForPeers(like: node)
      }
      guard !ports.isEmpty, !membership.initialPeers.isEmpty else { return nil }
      let voters = membership.initialPeers.map { peer -> [String] in
        let named = ports.map { port in "\(peer.hostName):\(port.number.value)" }
        // Its own name may lead to the loopback interface, where a port of one network does not answer.
        guard peer.node == node.name.value else { return named }
        return named
          + ports.compactMap { port in
            let own = node.allAddresses.first { $0.network.name.value == port.network?.value }
            return own.map { "\($0.address.value.bracketed):\(port.number.value)" }
          }
      }
      return FirstBootPlan.Group(
        name: group.name.value.description, service: group.service.value.description, voters: voters)
    }
  }

  private mutating func join(_ join: JoinStep) -> FirstBootPlan.Join {
    let moment: FirstBootPlan.Moment =
      switch join.moment.value {
      case .beforeStart: .beforeStart
      case .afterLive: .afterLive
      case .afterReady: .afterReady
      }
    let request = FirstBootPlan.Request(
      method: join.form.method?.value.rawValue, path: join.path.value, headers: Self.headers(join.form),
      body: ConfigurationContent.json(join.body, &report), accepted: join.accepted.map(\.value),
      already: join.alreadyMember.map(\.value), retry: Self.retry(join.retry),
      patience: join.healthTimeout.value.milliseconds)
    return FirstBootPlan.Join(
      request: request, moment: moment, leader: join.leaderURL.value, leaderRecords: join.leaderRecords?.value
    )
  }

  private mutating func setup(_ setup: SetupStep) -> FirstBootPlan.Setup {
    let request = FirstBootPlan.Request(
      method: setup.form.method?.value.rawValue, path: setup.path.value, headers: Self.headers(setup.form),
      body: ConfigurationContent.json(setup.body, &report), accepted: setup.accepted.map(\.value),
      already: setup.alreadyDone.map(\.value), retry: Self.retry(setup.retry),
      patience: setup.healthTimeout.value.milliseconds)
    return FirstBootPlan.Setup(request: request, port: Int(setup.port.value.value), server: setup.server)
  }

  private static func headers(_ form: RequestForm) -> FirstBootPlan.Headers {
    form.headers.map { (name: $0.name, value: $0.value.value) }
  }

  private static func retry(_ retry: RetryPolicy) -> FirstBootPlan.Retry {
    FirstBootPlan.Retry(
      attempts: retry.attempts.value, first: retry.firstDelay.value.milliseconds,
      longest: retry.longestDelay.value.milliseconds)
  }
}
