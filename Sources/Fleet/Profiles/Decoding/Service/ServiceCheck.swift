internal import Diagnostics
internal import FleetModel
internal import YAMLSources

/// Finds settings of a service that contradict each other, on whichever node it runs.
///
/// Its findings are only shown for a document that follows the schema, so every value that is written also parses.
struct ServiceCheck {
  let tree: YAMLNode
  /// What messages call the service.
  let serviceName: String
  private var report: Report = .init()

  /// Whether the service is a container, whose commands run with the image's PATH and user.
  var isContainer: Bool { tree.contains(ServiceKeys.container) }

  /// Returns the findings of all checks on a service's document.
  static func report(on tree: YAMLNode) -> Report {
    var check = ServiceCheck(tree: tree)
    check.checkCommand()
    check.checkPrograms()
    check.checkStart()
    check.checkDuplicateVariables()
    check.checkPaths()
    check.checkReadPermissions()
    check.checkPosture()
    check.checkClusterSteps()
    check.checkTasks()
    check.checkHealth()
    check.report.merge(ExpansionCheck.report(on: tree))
    return check.report
  }

  private init(tree: YAMLNode) {
    self.tree = tree
    serviceName = tree[ServiceKeys.service]?.value.description ?? "the service"
  }

  /// Adds a finding to the report.
  mutating func add(_ rule: Rule, _ message: String, at span: Span?, related: [Label] = [], help: String) {
    report.add(Diagnostic(rule, message, at: span, related: related, help: help))
  }

  /// Returns a label for a related setting, or none if the setting has no position because it is a default.
  func makeLabels(_ message: String, at span: Span?) -> [Label] {
    span.map { [Label(message, at: $0)] } ?? []
  }
}
