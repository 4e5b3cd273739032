internal import CommandLineKit

extension ToolTable {
  static let secrets = CommandSpec(
    "secrets", summary: "generate missing secrets and renew certificates; set, show or replace one",
    discussion: """
      Generates certificate authorities, node certificates, host keys, passwords and the key that signs \
      bundles. Renews certificates that expire within 30 days, with the same keys. No other command creates \
      secrets. A CA key of your own may be PEM, DER or PKCS#12, and stays encrypted if it is. The file of an \
      intermediate CA's certificate must also contain those of the CAs above it, up to the root. A run \
      that fails changes nothing. set stores a value from the terminal, standard input or --from, and creates what \
      the fleet still lacks; show prints a value; replace generates another.
      """,
    usage: "[FLEET] | set NAME | show NAME | replace NAME",
    operands: [
      OperandSpec(
        "NAME", .any,
        help: """
          a secret of fleet.yaml; with several fleets, FLEET/NAME; show also takes FLEET/DIRECTORY/FILE for any file \
          of the store
          """)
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
        "passphrase-file", .many("FILE"),
        help: """
          read the passphrase of an encrypted CA key from the first line of FILE, or of standard input if it \
          is -; a terminal is asked
          """),
      OptionSpec(
        "ca-key", .many("[CA=]FILE"), help: "key of an offline CA; for a new CA, a missing FILE is created"),
      OptionSpec(
        "from", .many("FILE"),
        help: "set: take the value from FILE, byte for byte; a given-certificate takes its chain and its key"),
      OptionSpec("node", .one("NODE"), help: "set, show, replace: the node, for a secret with `per: node`"),
      OptionSpec("start-anew", help: "after a real loss: list what a new store costs, ask, and create it"),
      OptionSpec(
        "yes", short: "y", help: "do not ask before --start-anew, or before replacing a key that guards data"),
    ],
    examples: [
      .init("imagegen secrets plasmacloud", "generate plasmacloud's missing secrets"),
      .init("imagegen secrets --check plasmacloud", "list them without creating any"),
      .init(
        "imagegen secrets plasmacloud --client alice", "generate keys/client.alice.cluster.crt and its key"),
      .init("imagegen secrets set shop/mail-token", "ask for the value of a secret of kind given"),
    ])

  static let operators = CommandSpec(
    "operators", summary: "encrypt a fleet's secrets for git, and say who can open them",
    discussion: """
      The first add, with your own key, encrypts the store in the age format. remove gives the store a new key, and \
      lists what that operator could read. key prints the store's key for $IMAGEGEN_STORE_KEY in CI. A public key is \
      of ssh-ed25519, ssh-rsa, age or one of its plugins. Needs the program age.
      """,
    usage: "add NAME PUBLIC-KEY-FILE | remove NAME | list | key",
    operands: [
      OperandSpec("ACTION", .one, help: "add, remove, list or key"),
      OperandSpec("NAME", .any, help: "the operator; for add, then the file with their public key"),
    ],
    options: [OptionSpec("fleet", .one("FLEET"), help: "the fleet; default: the only one")],
    examples: [
      .init("imagegen operators add laptop ~/.ssh/id_ed25519.pub", "encrypt the store for your own key"),
      .init("imagegen operators list --fleet unibus", "show who can open the store of unibus"),
    ])
}
