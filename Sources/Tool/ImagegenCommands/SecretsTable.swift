internal import CommandLineKit

extension ToolTable {
  static let secrets = CommandSpec(
    "secrets", summary: "generate missing secrets, and renew certificates",
    discussion: """
      Generates certificate authorities, node certificates, host keys, passwords and the key that signs \
      bundles. Renews certificates that expire within 30 days, with the same keys. No other command creates \
      secrets. A CA key of your own may be PEM, DER or PKCS#12, and stays encrypted if it is. The file of an \
      intermediate CA's certificate must also contain those of the CAs above it, up to the root.
      """,
    operands: [OperandSpec("FLEET", .one, help: "the fleet")],
    options: [
      OptionSpec(
        "check", help: "report missing or invalid secrets and create nothing; exit with 1 if there are any"),
      OptionSpec(
        "renew", help: "renew all certificates of nodes and clients now, with the names of today's profiles"),
      OptionSpec(
        "client", .many("NAME"), help: "generate a client certificate for a person or an application"),
      OptionSpec("ca", .one("CA"), help: "CA that signs for --client; default: the only one"),
      OptionSpec("rotate", .one("CA"), help: "replace this CA in three steps; deploy each before the next"),
      OptionSpec(
        "step", .choice(["trust", "sign", "retire"]),
        help: "step of --rotate: trust both CAs, sign with the new one, or stop trusting the old one"),
      OptionSpec(
        "release-key", .one("NAME"),
        help: "only generate another key that signs bundles, keys/release-NAME.key, if it does not exist"),
      OptionSpec(
        "passphrase-file", .many("FILE"),
        help: """
          read the passphrase of an encrypted CA key from the first line of FILE, or of standard input if it \
          is -; a terminal is asked
          """),
    ],
    examples: [
      .init("imagegen secrets plasmacloud", "generate plasmacloud's missing secrets"),
      .init("imagegen secrets --check plasmacloud", "list them without creating any"),
      .init(
        "imagegen secrets plasmacloud --client alice", "generate keys/client.alice.cluster.crt and its key"),
    ])
}
