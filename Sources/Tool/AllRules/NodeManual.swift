internal import Bundles
internal import Diagnostics

/// The words of a node's rule. Its exit status and whether it can be skipped are the rule's own.
struct NodeManual {
  let code: StaticString
  let name: String
  let finds: String
  let why: String
  let example: String
  let instead: String
  /// When an operator may skip it; empty for rules that cannot be skipped.
  let skipWhen: String

  init(
    _ code: StaticString, _ name: String, finds: String, why: String, example: String, instead: String,
    skipWhen: String = ""
  ) {
    self.code = code
    self.name = name
    self.finds = finds
    self.why = why
    self.example = example
    self.instead = instead
    self.skipWhen = skipWhen
  }
}

extension Rule {
  init(_ rule: NodeRule) {
    let manual = rule.manual
    let skip = "Pass `--skip \(rule.rawValue)` to `imagegen deploy` or to `imagegen-install install`."
    self.init(
      manual.code, manual.name, finds: manual.finds,
      why: "\(manual.why) The node refuses the release: `imagegen-install` exits with \(rule.code.rawValue).",
      example: manual.example, instead: manual.instead,
      ignoreWhen: rule.isWaivable ? "\(manual.skipWhen) \(skip)" : "")
  }
}
