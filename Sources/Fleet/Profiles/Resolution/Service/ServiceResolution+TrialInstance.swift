internal import Diagnostics
internal import FleetModel
internal import YAMLSources

extension ServiceResolution {
  /// Resolves the service once more, with other ports.
  ///
  /// - Parameter fresh: This resolution before it began.
  mutating func twin(of fresh: ServiceResolution, resolve: (inout ServiceResolution) -> Void) -> Twin? {
    guard let key = template.tree.sourced("try-first", Grammar.truth), key.value else { return nil }
    let flaws: [Diagnostic] = obstacles(at: key.span) + unmovablePorts(key: key.span)
    for finding in flaws.isEmpty ? typedPorts + sharedData(key: key.span) : flaws { evaluation.add(finding) }
    guard flaws.isEmpty else { return nil }
    var other: ServiceResolution = fresh
    other.isTwin = true
    other.evaluation.service.unitName.value = Twin.unitName(of: template.fixed.name.value)
    resolve(&other)
    return Twin(other.evaluation.service)
  }

  private func obstacles(at span: Span?) -> [Diagnostic] {
    let service: Service = evaluation.service
    let isVoter: Bool = evaluation.context.fleet.groups.values.contains {
      $0.service.value == service.name.value
    }
    let reasons: [(holds: Bool, text: String)] = [
      (!service.instances.isEmpty, "has instances"),
      (service.start.kind.value == .oneshot, "does not keep running"),
      (service.start.kind.value == .forking, "forks, and both would write one PID file"),
      (service.join != nil || isVoter, "is a member of a cluster, which would see the member twice"),
    ]
    return reasons.filter(\.holds).prefix(1).map { reason in
      Diagnostic(
        OutageRules.unfitTwin, "\(service.name.value) cannot have a trial instance, as it \(reason.text)",
        at: span,
        help: "remove `try-first`; a `validate` command can check the release before the switch")
    }
  }

  private func unmovablePorts(key: Span?) -> [Diagnostic] {
    let service: Service = evaluation.service
    return service.ports.filter { $0.socket == nil && !passedPorts.contains($0.name.value) }.map { port in
      guard !port.isRange else {
        return port.rangeError(
          for: "a trial instance", at: key,
          help: "remove `try-first`; a `validate` command can check the release before the switch")
      }
      return Diagnostic(
        OutageRules.unfitTwin,
        "the trial instance of \(service.name.value) cannot get another port, as nothing tells the program of \(port.name.value)",
        at: port.name.span,
        related: key.map { [Label("the trial instance is requested here", at: $0)] } ?? [],
        help:
          "write {port: \(port.name.value)} or {listen: \(port.name.value)} in place of the number, in `command`, `environment` or `files`"
      )
    }
  }

  /// Only a warning: the number may be that of another host's port.
  private var typedPorts: [Diagnostic] {
    let service: Service = evaluation.service
    return (template.tree["command"]?.elements ?? []).compactMap { word in
      let numbers: [Substring] = word.scalarText?.split { !$0.isNumber && !$0.isLetter } ?? []
      return service.ports.first { numbers.contains("\($0.number.value)") }.map { port in
        Diagnostic(
          OutageRules.unfitTwin,
          "the trial instance of \(service.name.value) would get port \(port.number.value) too",
          at: word.span,
          help: "write {port: \(port.name.value)} in place of the number, or a variable that has it",
          severity: .warning)
      }
    }
  }

  private func sharedData(key: Span?) -> [Diagnostic] {
    let service: Service = evaluation.service
    let paths: [Sourced<String>] =
      service.state.map(\.hostPath)
      + service.writablePaths.map { $0.map(\.description) }
    guard !paths.isEmpty else { return [] }
    return [
      Diagnostic(
        OutageRules.sharedData,
        "the trial instance of \(service.name.value) can write to \(paths.map(\.value).abridged()) while the old release runs",
        at: key,
        help:
          "remove `try-first` if the program locks its data or migrates it when it starts; uploads and SQLite can be shared"
      )
    ]
  }
}
