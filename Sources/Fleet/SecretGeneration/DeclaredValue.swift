internal import Diagnostics
internal import FleetModel
internal import Host
public import SecretStore

/// Generating and checking the value of a declared secret.
extension DeclaredSecret {
  /// Why a value cannot be of this kind; `nil` if it can.
  public func fault(ofSize size: Int) -> String? {
    SecretValue.sizes(of: kind).contains(size)
      ? nil : "has \(size) bytes, the wrong size for a secret of kind \(kind.rawValue)"
  }

  /// Writes a generated value in place of the one that the store has.
  ///
  /// - Parameter isFirst: See `SecretFolder.isFirstValue`.
  public func regenerate(in store: SecretFolder, isFirst: Bool = false) throws(SecretError) {
    guard var value = try SecretError.onHost({ () throws(HostError) in try SecretValue.generate(kind) })
    else {
      throw .refused(
        "\(name) is of kind \(kind.rawValue), so imagegen cannot generate it", help: "run `\(command)`")
    }
    defer { wipe(&value) }
    try store.replace(file, withGenerated: value, isFirst: isFirst)
  }

  /// How it stands in a store.
  func item(in store: inout StoreInspection, at span: Span?, now: Int) throws(HostError) -> MintingPlan.Item {
    let state = try state(in: &store, StoreInspection.Subject(span: span, node: node), now: now)
    return MintingPlan.Item(subject: .secret(name, node: node), state: state, files: files, span: span)
  }

  private func state(in store: inout StoreInspection, _ subject: StoreInspection.Subject, now: Int)
    throws(HostError) -> MintingPlan.Item.State
  {
    for file in files {
      let look = try store.size(of: file, subject)
      if look.isFlawed { return .unusable }
      guard let size = look.size else {
        guard kind.isGiven else { return .missing }
        store.add(
          StoreRules.missingValue, "secret \(name) has no value\(node.map { " for \($0)" } ?? "")", subject,
          help: "run `\(command)`",
          // No release waits for the password of a BMC.
          severity: declaration.powerUse == nil ? nil : .warning)
        return .unusable
      }
      if let fault = fault(ofSize: size) {
        store.add(
          CertificateRules.unreadableMaterial, "\(file) \(fault)", subject,
          help: "restore it, or its kind in fleet.yaml; for another value, run `\(command)`")
        return .mismatched
      }
    }
    let isLocked = store.isLocked(file)
    guard var value = try isLocked ? [] : store.bytes(of: file, subject) else { return .unusable }
    defer { wipe(&value) }
    guard kind == .givenCertificate else { return .present }
    guard let chain = try store.bytes(of: pair.certificate, subject) else { return .unusable }
    let findings = GivenCertificate.findings(chain: chain, key: isLocked ? nil : value, for: self, now: now)
    store.add(findings, of: pair.certificate, key: pair.key, subject)
    return findings.contains { $0.rule.severity == .error } ? .mismatched : .present
  }
}
