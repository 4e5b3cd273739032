internal import CommandLineKit

extension ToolTable {
  static let secrets = CommandSpec(
    "secrets", summary: "generate, set, show and rotate secrets and certificates",
    discussion: """
      Generates certificate authorities, node certificates, host keys, passwords and the key that signs \
      bundles. Renews certificates that expire within 30 days, with the same keys. No other command creates \
      secrets. A CA key of your own may be PEM, DER or PKCS#12, and stays encrypted if it is. The file of an \
      intermediate CA's certificate must also contain those of the CAs above it, up to the root. A run \
      that fails changes nothing.
      """,
    usage: "[FLEET]",
    operands: [
      OperandSpec(
        "FLEET", .any, help: "the fleet, with --check also one of its nodes; default: the only fleet")
    ],
    options: [
      OptionSpec(
        "check", help: "report missing or invalid secrets and create nothing; exit with 1 if there are any"),
      OptionSpec(
        "renew", help: "renew all certificates of nodes and clients now, with the names of today's profiles"),
      OptionSpec("new-keys", help: "as --renew, and each certificate gets a new private key"),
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
        "second-store",
        help:
          "let the secret store in --secrets exist beside the fleet's own, for staging or a test; nodes that trust another refuse it"
      ),
      OptionSpec(
        "start-anew", help: "after a real loss: list what a new secret store costs, ask, and create it"),
      .yes(help: "do not ask before --start-anew"),
    ] + authorityKeys
      // They may stand before a subcommand.
      + [valueFile, valueNode].map { OptionSpec($0.long, $0.value, help: $0.help, isHidden: true) },
    examples: [
      .init("imagegen secrets plasmacloud", "generate plasmacloud's missing secrets"),
      .init("imagegen secrets --check plasmacloud", "list them without creating any"),
      .init(
        "imagegen secrets plasmacloud --client alice", "generate keys/client.alice.cluster.crt and its key"),
      .init(
        "imagegen secrets plasmacloud --secrets staging --second-store", "create a secret store for staging"),
    ])

  static let authorityKeys: [OptionSpec] = [
    OptionSpec(
      "passphrase-file", .many("FILE"),
      help: """
        read the passphrase of an encrypted CA key from the first line of FILE, or of standard input if it \
        is -; a terminal is asked
        """),
    OptionSpec(
      "ca-key", .many("[CA=]FILE"), help: "key of an offline CA; for a new CA, a missing FILE is created"),
  ]
  private static let valueFile: OptionSpec = OptionSpec(
    "from", .many("FILE"),
    help: "take the value from FILE, byte for byte; a given-certificate takes its chain and its key")
  private static let valueNode: OptionSpec = OptionSpec(
    "node", .one("NODE"), help: "the node, for a secret with `per: node`")
  static let secretName: String = "a secret of fleet.yaml; with several fleets, FLEET/NAME"

  static func spec(of action: SecretValueCommand.Action) -> CommandSpec {
    let yes: OptionSpec = .yes(help: "do not ask before replacing a key that encrypts data")
    // The parser would repeat a further operand, which may be the value.
    let name: OperandSpec = OperandSpec(
      "NAME", .oneOrMore,
      help: secretName + (action == .show ? "; or FLEET/DIRECTORY/FILE for any file of the secret store" : "")
    )
    return switch action {
    case .set:
      CommandSpec(
        action.rawValue, summary: "store a value from the terminal, standard input or a file",
        discussion:
          "Also creates what the fleet still lacks. One trailing newline of standard input is dropped.",
        usage: "NAME",
        operands: [name], options: [valueFile, valueNode, yes] + authorityKeys,
        examples: [
          .init("imagegen secrets set mail-token", "ask for the value, without echo"),
          .init(
            "imagegen secrets set shop/site --from fullchain.pem --from privkey.pem",
            "store a certificate and its key"),
        ])
    case .show:
      CommandSpec(
        action.rawValue, summary: "print a value", usage: "NAME", operands: [name], options: [valueNode],
        examples: [.init("imagegen secrets show db-password", "print the password")])
    case .replace:
      CommandSpec(
        action.rawValue, summary: "rotate a secret: generate a new value", usage: "NAME", operands: [name],
        options: [valueNode, yes],
        examples: [
          .init("imagegen secrets replace db-password", "generate another password, for the next deploy")
        ])
    }
  }

  private static let storeOfFleet: OptionSpec = OptionSpec(
    "fleet", .one("FLEET"), help: "the fleet; default: the only one")
  private static let operatorName: OperandSpec = OperandSpec("NAME", .one, help: "the operator")

  static let operators = CommandSpec(
    "operators", summary: "encrypt a fleet's secrets for git, and manage who can decrypt them",
    discussion: "The secret store is encrypted in the age format. Needs the program age.",
    // It may stand before a subcommand.
    options: [OptionSpec(storeOfFleet.long, storeOfFleet.value, help: storeOfFleet.help, isHidden: true)],
    subcommands: [
      CommandSpec(
        "add", summary: "let a key open the secret store; the first one, your own, encrypts it",
        operands: [
          operatorName,
          OperandSpec(
            "FILE", .one,
            help: "their public key, of ssh-ed25519, ssh-rsa, age or one of its plugins; - for standard input"
          ),
        ], options: [storeOfFleet],
        examples: [
          .init(
            "imagegen operators add laptop ~/.ssh/id_ed25519.pub", "encrypt the secret store for your own key"
          )
        ]),
      CommandSpec(
        "remove", summary: "give the secret store a new key, and list what an operator could read",
        operands: [operatorName],
        options: [storeOfFleet],
        examples: [.init("imagegen operators remove laptop", "revoke the key of a lost laptop")]),
      CommandSpec(
        "list", summary: "show who can open the secret store", options: [storeOfFleet],
        examples: [
          .init("imagegen operators list --fleet unibus", "show who can open the secret store of unibus")
        ]),
      CommandSpec(
        "key", summary: "print the secret store's key, for $IMAGEGEN_STORE_KEY in CI",
        options: [storeOfFleet],
        examples: [.init("imagegen operators key", "print it, to paste it into a secret variable")]),
    ],
    examples: [
      .init(
        "imagegen operators add laptop ~/.ssh/id_ed25519.pub", "encrypt the secret store for your own key")
    ])
}
