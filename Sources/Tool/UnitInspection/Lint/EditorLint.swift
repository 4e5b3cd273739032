public import Diagnostics

extension LintRequest {
  /// What is wrong with the settings that apply to the paths. It reads no unit.
  public func answerForSettings() throws(CommandFailure) -> LintAnswer {
    var registry = SourceRegistry()
    let setup = try LintSetup(self, &registry)
    var answer = LintAnswer(hosts: [], registry: registry)
    answer.report = setup.findings
    return answer
  }
}

extension LintAnswer {
  /// The file that has the text of a source: where a link leads.
  public func file(of source: SourceID) -> String? {
    hosts.lazy.compactMap { $0.linkedFiles[source] }.first ?? registry.path(of: source)
  }
}
