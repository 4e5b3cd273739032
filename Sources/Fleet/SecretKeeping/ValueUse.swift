internal import Diagnostics
internal import Encodings
internal import FleetModel
internal import SecretStore

/// Holds a given value against the places where the profiles put it. A file of its own takes any bytes.
extension FleetSecrets {
  /// - Parameter isNew: Whether several lines are worth a warning too. They may be meant, so that is said only once.
  func findings(on value: [UInt8], of secret: DeclaredSecret, isNew: Bool) -> Report {
    let place: String? =
      variables[secret.name].map { "the variable \($0)" } ?? lines[secret.name].map { "the file \($0)" }
    guard let place, secret.kind != .givenCertificate else { return Report() }
    // Those of a password and a hex32 are not part of the value.
    let text: ArraySlice<UInt8> = value.dropLast(
      secret.kind.isGiven ? 0 : value.reversed().prefix(while: \.isLineEnd).count)
    let count: Int = text.split(whereSeparator: \.isLineEnd).count
    let flaw: String
    if value.hasByteOrderMark {
      flaw = "begins with a byte order mark"
    } else if count > 1, isNew, !text.starts(with: "-----BEGIN ".utf8) {
      flaw = "has \(count) lines"
    } else if count <= 1, text.contains(where: \.isLineEnd) {
      flaw = "has a line end"
    } else {
      return Report()
    }
    let words: [String] = ["\(name)/\(secret.name)"] + (secret.node.map { ["--node", "\($0)"] } ?? [])
    let firstLine: String = #"sed -n '1s/^\xef\xbb\xbf//; 1p'"#
    return Report(
      Diagnostic(
        StoreRules.unfitValue, "the value of \(secret.name) \(flaw), and goes into \(place) like that",
        at: secret.declaration.name.span,
        help: "to keep only the text of its first line, run "
          + "`\(OfferedCommand(.secretsShow, words)) | \(firstLine) | \(OfferedCommand(.secretsSet, words))`",
        node: secret.node?.description))
  }
}

extension UInt8 {
  fileprivate var isLineEnd: Bool { self == 10 || self == 13 }
}
