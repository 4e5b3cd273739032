internal import Diagnostics
internal import FleetModel
internal import YAMLSources

extension ServiceCheck {
  /// Reports facts in `posture` that refer to something that differs between nodes, since nodes compare these facts.
  mutating func checkPosture() {
    for (name, fact) in tree.namedEntries(in: ServiceKeys.posture) {
      guard let reference = Reference.leadingEntry(fact.entries) else { continue }
      switch ReferenceKind(rawValue: reference.key) {
      case .parameter, .port: continue
      case .node where reference.value.scalarText == "fleet": continue
      default:
        add(
          ProfileRules.postureOfOneNode, "posture \(name.value) would differ between nodes", at: fact.span,
          help: "use a string, a parameter, a port or {node: fleet}")
      }
    }
  }

  /// Reports contradictions in `join` and `setup`.
  mutating func checkClusterSteps() {
    let join = tree[ServiceKeys.join]
    let setup = tree[ServiceKeys.setup]
    if let join {
      let port = join[JoinKeys.to]
      checkPortIsTCP(port.value, at: port.span ?? join.span, queriedOver: "HTTP")
      checkStatuses(JoinKeys.member, differFrom: JoinKeys.ok, in: join)
      checkMoment(of: join)
    }
    if let setup {
      let port = setup[SetupKeys.port]
      checkPortIsTCP(port.value, at: port.span ?? setup.span, queriedOver: "HTTP")
      checkStatuses(SetupKeys.done, differFrom: SetupKeys.ok, in: setup)
    }
    if let join { checkBackoff(of: join) }
    if let setup { checkBackoff(of: setup) }
  }

  /// Reports `when: after-ready` if the node cannot become ready before it is a member.
  private mutating func checkMoment(of join: YAMLNode) {
    let moment = join[JoinKeys.when]
    guard moment.value == .afterReady else { return }
    guard let readinessProbe = tree[ServiceKeys.health]?[HealthKeys.ready] else {
      return add(
        ProfileRules.contradiction, "the node joins when it is ready, but the service has no readiness check",
        at: moment.span, help: "add health.ready, or use after-live")
    }
    guard let quorum = readinessProbe[ProbeKeys.quorum] else { return }
    add(
      ProfileRules.contradiction,
      "the node joins when it is ready, but only becomes ready after it has joined",
      at: moment.span, related: makeLabels("readiness waits for a quorum", at: quorum.span),
      help: "use after-live, or before-start if the leader must know a member before it starts")
  }

  /// Reports each status that a step writes in both lists. Defaults do not count.
  private mutating func checkStatuses(
    _ key: ListKey<Int>, differFrom successKey: ListKey<Int>, in step: YAMLNode
  ) {
    let successes = step.explicitValues(of: successKey).map(\.value)
    for status in step.explicitValues(of: key) where successes.contains(status.value) {
      add(
        ProfileRules.contradiction, "status \(status.value) means both \(successKey.name) and \(key.name)",
        at: status.span, related: makeLabels(successKey.name, at: step[written: successKey]?.span),
        help: "remove it from one of the two lists")
    }
  }

  /// Reports a step whose first pause between attempts is longer than its maximum.
  private mutating func checkBackoff(of step: YAMLNode) {
    let pauses = step.section(RequestKeys.retry).explicitValues(of: RetryKeys.backoff)
    guard pauses.count == 2, pauses[0].value > pauses[1].value else { return }
    add(
      ProfileRules.contradiction, "the first pause is longer than the maximum", at: pauses[0].span,
      help: "write the first pause, then the maximum: [1s, 16s]")
  }
}
