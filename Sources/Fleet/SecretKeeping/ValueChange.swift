internal import Diagnostics
internal import FleetModel
public import SecretGeneration
public import SecretStore

/// What an operator supplies for a secret.
public enum SuppliedValue {
  /// From a terminal or a pipe, where a final line end is not meant.
  case line([UInt8])
  /// The contents of files, byte for byte.
  case files([SuppliedFile])

  fileprivate var parts: [SuppliedFile] {
    switch self {
    case .line(let bytes): [SuppliedFile(bytes, named: "the input")]
    case .files(let files): files
    }
  }

  /// A pipe that has failed gives nothing, or the line end of `echo`.
  fileprivate var isEmpty: Bool {
    switch self {
    case .line(let bytes): KeyText.lines(bytes).isEmpty
    case .files(let files): files.contains(where: \.bytes.isEmpty)
    }
  }

  /// As the store keeps it: a password or hex32 ends with a line feed, as a generated one does.
  func bytes(for secret: DeclaredSecret) throws(SecretError) -> [UInt8] {
    var bytes = parts.flatMap(\.bytes)
    if case .line = self, secret.kind != .key32 {
      if bytes.last == 10 { bytes.removeLast(bytes.suffix(2) == [13, 10] ? 2 : 1) }
      if !secret.kind.isGiven { bytes.append(10) }
    }
    let isHex =
      bytes.prefix(64).allSatisfy("0123456789abcdefABCDEF".utf8.contains)
      && bytes.dropFirst(64).allSatisfy { $0 == 10 }
    if let fault = secret.fault(ofSize: bytes.count)
      ?? (secret.kind == .hex32 && !isHex ? "is not hexadecimal" : nil)
    {
      throw .refused(
        "the value for \(secret.name) \(fault)",
        help: secret.kind == .key32
          ? "supply the key's 32 bytes themselves, without an encoding or a line end"
          : "declare it with `kind: given` to store any value")
    }
    return bytes
  }
}

extension StoreCompletion {
  /// Stores a value, and creates what the fleet still lacks. What stands in the way of the second does not stop the first:
  /// it may be another value that has to be set.
  public func set(_ secret: DeclaredSecret, to value: SuppliedValue) throws(SecretError) -> StoreOutcome {
    guard !value.isEmpty else {
      throw .refused(
        "the value for \(secret.name) is empty", help: "check the command or the file that should supply it")
    }
    var obstacles: Report?
    do throws(SecretError) {
      let whole = try apply { draft, identity throws(SecretError) in
        let stored = try write(value, as: secret, in: draft)
        guard !stored.report.hasErrors else { return stored }
        obstacles = Report()
        var outcome = try complete(draft, identity, waitsForValues: true)
        obstacles = outcome.report.hasErrors ? outcome.report : nil
        outcome.notes = stored.notes + outcome.notes
        outcome.report.merge(stored.report)
        return outcome
      }
      if obstacles == nil { return whole }
    } catch {
      guard obstacles != nil else { throw error }
      obstacles = Report(error.finding(in: store))
    }
    var outcome = try StoreChange(store, for: secrets).apply { draft, _ throws(SecretError) in
      try write(value, as: secret, in: draft)
    }
    outcome.report.merge(obstacles?.warnings ?? Report())
    return outcome
  }

  /// Generates other values.
  public func replace(_ values: [DeclaredSecret]) throws(SecretError) -> StoreOutcome {
    try change.apply { draft, _ throws(SecretError) in
      var outcome = StoreOutcome()
      for secret in values {
        outcome.notes += try keep(secret, in: draft)
        try secret.regenerate(in: draft)
        outcome.notes.append("replaced \(draft.path(of: secret.file))")
      }
      return outcome
    }
  }

  private func write(_ value: SuppliedValue, as secret: DeclaredSecret, in draft: SecretFolder)
    throws(SecretError)
    -> StoreOutcome
  {
    var outcome = StoreOutcome()
    if secret.kind == .givenCertificate {
      let certificate = try GivenCertificate(value.parts, passphrases: passphrases)
      outcome = StoreOutcome(
        report: try certificate.store(as: secret, in: draft, now: now), notes: certificate.notes)
    } else {
      let bytes = try value.bytes(for: secret)
      if let variable = secrets.variables[secret.name], let flaw = SecretVariable.flaw(of: bytes) {
        throw .refused(
          "the value for \(secret.name) \(flaw), so it cannot be in the variable \(variable)",
          help: "give the program the path of the file with {secret: …}, or store the value in base64")
      }
      if (try? draft.read(secret.file)) != bytes { outcome.notes = try keep(secret, in: draft) }
      try draft.replace(secret.file, withGiven: bytes)
      outcome.report = secrets.findings(on: bytes, of: secret, isNew: true)
    }
    // Such as a directory that others can read.
    if case .flawed(let flaw)? = try? draft.state(of: secret.file) { throw .flawed(secret.file, flaw) }
    let paths = secret.files.map(draft.path(of:)).joined(separator: ", ")
    outcome.notes.append(draft.hasChanges ? "stored \(paths)" : "\(secret.name) has this value already")
    return outcome
  }

  /// A value that data depends on is never overwritten without a copy.
  private func keep(_ secret: DeclaredSecret, in draft: SecretFolder) throws(SecretError) -> [String] {
    guard secrets.risk(ofReplacing: secret) != nil, (try? draft.state(of: secret.file)) != .missing else {
      return []
    }
    return ["kept the old value as \(draft.path(of: try draft.setAside(secret.file)))"]
  }
}
