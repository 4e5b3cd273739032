internal import Diagnostics

/// Where a secret cannot reach a program as the profile says.
enum SecretValueRules {
  /// All of them, in order of code.
  static let all: [Rule] = [misplaced, notText, unverifiableProbe]

  static let misplaced = Rule(
    "PR106", "misplaced-secret-value",
    finds: "A secret's value in a command line, a probe or anywhere else outside a variable or a file.",
    why: """
      Every user on the node can read command lines and units, and those are part of bundles and of the Nix store.
      """,
    example: "command: [{program: server}, --token, {secret-value: mail}]",
    instead: "environment: {MAIL_TOKEN: {secret-value: mail}}")
  static let notText = Rule(
    "PR107", "secret-not-text",
    finds: "A {secret-value: …} that names a key32 or a certificate.",
    why: "systemd passes only text in variables. A key32 is raw bytes, and a certificate is several files.",
    example: "secrets: {session: {kind: key32}}", instead: "secrets: {session: {kind: hex32}}")
  static let unverifiableProbe = Rule(
    "PR108", "unverifiable-probe", .warning,
    finds:
      "An https probe of a service that has only user-supplied certificates, none of them for the node's own name.",
    why:
      "The probe asks for the node by its name and verifies the certificate, so every release would roll back.",
    example: "health: {ready: {https: web}}", instead: "health: {ready: {tcp: web}}",
    ignoreWhen: "The port has another certificate, which the node trusts.")
}
