internal import Diagnostics
internal import FleetModel
internal import YAMLSources

/// Checks whether a service can run a trial instance of a new release beside itself, as `try-first` asks.
struct TrialInstanceCheck {
  private static let removalHelp: String =
    "remove `try-first`; a `validate` command can check the release before the switch"

  private let service: Service
  private let passedPorts: Set<Name>
  private let isClusterMember: Bool
  private let command: [YAMLNode]
  /// Where `try-first` is set.
  private let span: Span?

  init(_ resolved: ResolvedService, tree: YAMLNode, requestedAt span: Span?) {
    let service = resolved.evaluation.service
    self.service = service
    passedPorts = resolved.passedPorts
    isClusterMember =
      service.join != nil
      || resolved.evaluation.context.fleet.groups.values.contains { $0.service.value == service.name.value }
    command = tree[ServiceKeys.command]?.elements ?? []
    self.span = span
  }

  /// Returns the errors that rule out a trial instance.
  func findErrors() -> [Diagnostic] { findUnsuitableKind() + findFixedPorts() }

  /// Returns the warnings about a trial instance that is possible, but may disturb the running service.
  func findWarnings() -> [Diagnostic] { findPortNumbersInCommand() + findSharedData() }

  /// Returns an error if two processes of this kind of service cannot run side by side.
  private func findUnsuitableKind() -> [Diagnostic] {
    let reasons: [(applies: Bool, text: String)] = [
      (!service.instances.isEmpty, "has instances"),
      (service.start.kind.value == .oneshot, "does not keep running"),
      (service.start.kind.value == .forking, "forks, and both would write one PID file"),
      (isClusterMember, "is a member of a cluster, which would see the member twice"),
    ]
    return reasons.filter(\.applies).prefix(1).map { reason in
      Diagnostic(
        OutageRules.unfitTwin, "\(service.name.value) cannot have a trial instance, as it \(reason.text)",
        at: span,
        help: Self.removalHelp)
    }
  }

  /// Returns an error for each port that cannot get another number, because no reference tells the program about it.
  private func findFixedPorts() -> [Diagnostic] {
    service.ports.filter { $0.socket == nil && !passedPorts.contains($0.name.value) }.map { port in
      guard !port.isRange else {
        return port.rangeError(for: "a trial instance", at: span, help: Self.removalHelp)
      }
      return Diagnostic(
        OutageRules.unfitTwin,
        "the trial instance of \(service.name.value) cannot get another port, as nothing tells the program of \(port.name.value)",
        at: port.name.span,
        related: span.map { [Label("the trial instance is requested here", at: $0)] } ?? [],
        help:
          "write {port: \(port.name.value)} or {listen: \(port.name.value)} in place of the number, in `command`, `environment` or `files`"
      )
    }
  }

  /// Returns a warning for each word of the command that contains a port's number. It may mean a port of another host.
  private func findPortNumbersInCommand() -> [Diagnostic] {
    command.compactMap { word in
      let numbers = word.scalarText?.split { !$0.isNumber && !$0.isLetter } ?? []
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

  /// Returns a warning if the trial instance could write to the directories that the running service uses.
  private func findSharedData() -> [Diagnostic] {
    let paths = service.state.map(\.hostPath.value) + service.writablePaths.map(\.value.description)
    guard !paths.isEmpty else { return [] }
    return [
      Diagnostic(
        OutageRules.sharedData,
        "the trial instance of \(service.name.value) can write to \(paths.abridged()) while the old release runs",
        at: span,
        help:
          "remove `try-first` if the program locks its data or migrates it when it starts; uploads and SQLite can be shared"
      )
    ]
  }
}
