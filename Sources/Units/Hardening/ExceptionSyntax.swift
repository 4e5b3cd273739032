internal import Diagnostics
internal import FleetModel

/// Checks what can be wrong with a sandbox's exceptions under any preset.
enum ExceptionSyntax {
  /// Returns the exceptions that can be applied.
  static func validExceptions(in sandbox: Sandbox, reportingTo report: inout Report) -> [Sandbox.Exception] {
    sandbox.exceptions.filter { exception in
      if let error = error(in: exception, among: sandbox.exceptions) {
        report.add(error)
        return false
      }
      if exception.reason.value.utf8.allSatisfy({ $0 <= 0x20 }) {
        report.add(
          Diagnostic(
            HardeningRules.missingReason, "the exception for `\(exception.directive.value)` has no reason",
            at: exception.reason.span ?? exception.directive.span, help: "state why the service needs it"))
      }
      return true
    }
  }

  private static func error(in exception: Sandbox.Exception, among all: [Sandbox.Exception]) -> Diagnostic? {
    let name = exception.directive.value
    let span = exception.directive.span
    guard SandboxDirectives.known.contains(name) else {
      let nearest = Suggestion.nearest(to: name, in: SandboxDirectives.names)
      return Diagnostic(
        HardeningRules.unknownDirective, "`\(name)` is not a sandbox directive", at: span,
        help: nearest.map { "did you mean `\($0)`?" } ?? "put other directives under `unit`")
    }
    if let value = exception.values.first(where: { $0.value.utf8.contains { $0 < 0x20 || $0 == 0x7f } }) {
      return Diagnostic(
        HardeningRules.badValue, "a value of `\(name)` contains a control character", at: value.span ?? span,
        help: "use a list for several values")
    }
    if exception.operation == .replace, all.contains(where: { $0.key == name }) {
      return Diagnostic(
        HardeningRules.impossibleOperation, "`\(name)` and `\(exception.key)` cannot be combined", at: span,
        help: "remove one of them")
    }
    guard !exception.replacesValue else { return nil }
    if SandboxDirectives.listKinds[name] == nil {
      return Diagnostic(
        HardeningRules.impossibleOperation, "`\(name)` is not a list", at: span,
        help: "write `\(name):` with the whole value")
    }
    if exception.items.isEmpty {
      return Diagnostic(
        HardeningRules.impossibleOperation, "`\(exception.key)` names no item", at: span,
        help: "name the items, or write `\(name)=:` to replace the whole list")
    }
    return nil
  }
}
