internal import Diagnostics
internal import FleetModel
internal import YAMLSources

/// A use of a key that means something else on NixOS than on Debian. The findings and the manual's table both come from here.
struct NixOSDifference: Sendable {
  enum Outcome: Sendable {
    /// An error.
    case refused(instead: String)
    /// The service runs, without a part of what the key asks for.
    case partial(Severity, instead: String)
    /// The same purpose by other means, which needs no finding.
    case translated
  }

  /// A value of the key in a service of a node.
  struct Use {
    let value: YAMLNode
    /// The last key on the way to the value.
    let name: String
    let service: Service
    let node: Node
  }

  /// As the manual has it: `tasks.NAME.when`.
  let key: String
  /// What a finding calls the use, if not by the key.
  var subject: String?
  /// A clause that says what NixOS does.
  let reason: String
  var outcome: Outcome = .translated
  var applies: @Sendable (Use) -> Bool = { _ in true }

  /// - Parameter choice: Comes first in the help of an error.
  func findings(in template: ServiceTemplate, of node: Node, choice: String) -> [Diagnostic] {
    var found: [(name: String, value: YAMLNode)] = [("", template.tree)]
    for step in key.split(separator: ".") {
      found = found.flatMap { $0.value.entries }.filter { step == "NAME" || step == $0.key }
        .map { (name: $0.key, value: $0.value) }
    }
    return found.filter { applies(Use(value: $0.value, name: $0.name, service: template.fixed, node: node)) }
      .compactMap { finding(at: $0.value.span, choice: choice) }
  }

  private func finding(at span: Span, choice: String) -> Diagnostic? {
    switch outcome {
    case .refused(let instead):
      Diagnostic(
        OwnSystemRules.notOnNixOS, "\(subject ?? key) does not work on NixOS: \(reason)", at: span,
        help: choice + instead)
    case .partial(let severity, let instead):
      Diagnostic(
        IntentRules.idleKey, "\(subject ?? key) does less on NixOS: \(reason)", at: span, help: instead,
        severity: severity)
    case .translated: nil
    }
  }
}
