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
    var value: YAMLNode
    /// The last key on the way to the value.
    var name: String
    @Indirect var service: Service
    @Indirect var node: Node
  }

  /// As the manual has it: `tasks.NAME.when`.
  let key: String
  private let steps: [String]
  /// What a finding calls the use, if not by the key.
  let subject: String?
  /// A clause that says what NixOS does.
  let reason: String
  let outcome: Outcome
  private let applies: @Sendable (Use) -> Bool

  init(
    key: String, subject: String? = nil, reason: String, outcome: Outcome = .translated,
    applies: @escaping @Sendable (Use) -> Bool = { _ in true }
  ) {
    (self.key, self.subject, self.reason, self.outcome) = (key, subject, reason, outcome)
    self.applies = applies
    steps = key.split(separator: ".").map(String.init)
  }

  /// Runs for each service of each node, so it copies only what is on the way to the key.
  ///
  /// - Parameter choice: Comes first in the help of an error.
  func check(_ use: Use, depth: Int = 0, choice: String, _ report: inout Report) {
    guard depth < steps.count else {
      if applies(use), let found = finding(at: use.value.span, choice: choice) { report.add(found) }
      return
    }
    let (entries, step): ([YAMLEntry], String) = (use.value.entries, steps[depth])
    let isAny: Bool = step == "NAME"
    for index in entries.indices where isAny || entries[index].key == step {
      var inner: Use = use
      (inner.name, inner.value) = (entries[index].key, entries[index].value)
      check(inner, depth: depth + 1, choice: choice, &report)
    }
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
