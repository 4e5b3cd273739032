internal import Diagnostics
internal import Host

/// Lowers the errors that exist only under inferred names, because a task may never run.
struct InferredNameFindings {
  private struct Claim: Hashable {
    let code: Code
    let path: String?
    let offset: Int?

    init(_ finding: Diagnostic, in registry: SourceRegistry) {
      code = finding.code
      path = finding.span.flatMap { registry.path(of: $0.source) }
      offset = finding.span.map { Int($0.start) }
    }
  }

  let input: LintInput

  func loweringErrors(in report: Report) throws(CommandFailure) -> Report {
    guard !input.inferred.names.isEmpty, report.hasErrors else { return report }
    let certain = try findErrorsUnderOwnNames()
    let registry = input.selection.registry
    let unitSources = Set(input.selection.hosts.flatMap(\.sources).map(\.source))
    return report.diagnostics.reduce(into: Report()) { lowered, finding in
      var finding = finding
      if finding.severity == .error, let source = finding.span?.source, unitSources.contains(source),
        !certain.contains(Claim(finding, in: registry))
      {
        finding.severity = .warning
        finding.help = [finding.help, describeAssumption(of: finding)].compactMap(\.self).joined(
          separator: "; ")
      }
      lowered.add(finding)
    }
  }

  private func findErrorsUnderOwnNames() throws(CommandFailure) -> Set<Claim> {
    var places = input.places
    places.mayBeEmpty = true
    (places.nodes, places.includesAllNodes) = ([], false)
    let selection = try UnitSelection(places, registry: input.selection.registry)
    let found = LintRun(setup: input.setup, registry: selection.registry).findings(in: selection.hosts).found
    return Set(found.errors.diagnostics.map { Claim($0, in: selection.registry) })
  }

  private func describeAssumption(of finding: Diagnostic) -> String {
    let spans = [finding.span].compactMap(\.self) + finding.related.map(\.span)
    for path in spans.compactMap({ input.selection.registry.path(of: $0.source) }) {
      let place = UnitPlaces.place(of: path)
      guard let names = input.inferred.names[place], let origin = input.inferred.origins[place]?.first else {
        continue
      }
      return "this assumes that \(path) is installed as \(names.joined(separator: " and ")), "
        + "as \(input.setup.place.shown(origin)) says"
    }
    return "this assumes that files are installed as tasks and settings say"
  }
}
