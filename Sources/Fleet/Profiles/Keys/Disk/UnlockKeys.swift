internal import FleetModel

/// The keys of `disk.unlock`.
enum UnlockKeys {
  static let schema: ObjectSchema = .init("unlocking", keys: [ways, port])

  static let ways: ListKey<DiskRequest.Unlocking.Way> = .init(
    "ways", of: Grammar.cases(), minimum: 1, isRequired: true,
    summary: """
      `tpm`: a key in the machine's TPM, enrolled with systemd-cryptenroll. `ssh`: a passphrase typed over \
      ssh while the machine starts.
      """,
    example: "[tpm]")

  static let port: DefaultedKey<PortNumber> = .init(
    "port", type: portNumber, summary: "Port of ssh while the disk is locked.", default: "2222",
    origin: "unlock.port", example: "2200"
  ).withDefaultInWords()

  private static let portNumber: ParsedGrammar<PortNumber> = Grammar.port.scalarType.parsed { text in
    Grammar.decimal(text).flatMap { PortNumber($0) }
  }
}
