internal import Diagnostics
internal import FleetModel
internal import SecretStore

/// What the operators of an encrypted store still have to do: share it, and replace what former operators know.
struct SharingAdvice {
  let store: SecretFolder
  let secrets: FleetSecrets

  func report() throws(SecretError) -> Report {
    guard store.isSealed else { return Report() }
    let operators = try Operators(of: store)
    var report = try Exposures(of: store, for: secrets).report
    if operators.current.count == 1 {
      report.add(
        Diagnostic(
          StoreRules.notInGit, "only \(operators.current[0].name) can open \(store.path)", at: nil,
          help:
            "add a second operator, or a key that you keep offline: `\(imagegen: .operatorsAdd, "NAME", "PUBLIC-KEY-FILE")`"
        ))
    }
    if store.isIgnoredByGit {
      report.add(
        Diagnostic(
          StoreRules.notInGit, "git ignores \(store.path)", at: nil,
          help: "change the rule that `git check-ignore -v \(store.path)` shows"))
    }
    return report
  }
}
