public import Diagnostics
internal import SecretGeneration
public import SecretStore

extension Report {
  /// The same findings, none of them an error.
  var warnings: Report { lowering { _ in true } }

  /// The same findings; those that are chosen are no errors.
  func lowering(_ isChosen: (Diagnostic) -> Bool) -> Report {
    diagnostics.reduce(into: Report()) { report, finding in
      var finding = finding
      if isChosen(finding) { finding.severity = min(finding.severity, .warning) }
      report.add(finding)
    }
  }
}

extension SecretError {
  /// The same as a finding.
  public func finding(in store: SecretFolder) -> Diagnostic {
    switch self {
    case .flawed(let file, let flaw):
      let path = store.path(of: file)
      return Diagnostic(
        store.isSealed ? StoreRules.damagedStore : CertificateRules.flawedFile, "\(path) \(flaw.message)",
        at: nil,
        help: flaw.help(for: file, at: path))
    case .busy: return Diagnostic(CertificateRules.storeBusy, message, at: nil, help: help)
    case .locked: return Diagnostic(StoreRules.notOpened, message, at: nil, help: help)
    case .foreign: return Diagnostic(CertificateRules.flawedFile, message, at: nil, help: help)
    default: return Diagnostic(StoreRules.damagedStore, message, at: nil, help: help)
    }
  }
}
