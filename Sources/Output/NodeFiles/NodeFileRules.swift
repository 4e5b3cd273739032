public import Diagnostics

/// What can be wrong with the content of a node's files.
public enum NodeFileRules {
  static let unwritableText = Rule(
    "PR094", "unwritable-text",
    finds: "A value with a line break or another character that the file format cannot represent.",
    why: "The reader would treat the rest of the value as another setting, or ignore the line.",
    example: "environment-file: {path: /etc/motd.env, entries: {MOTD: \"two\\nlines\"}}",
    instead: "files: {motd: {text: \"two\\nlines\"}}")

  static let duplicateKey = Rule(
    "PR095", "duplicate-content-key",
    finds: "A table in a configuration file with a duplicate key.",
    why: "TOML readers reject the file, and JSON readers disagree on which value to use.",
    example: "files: {config: {toml: {port: 1, port: 2}}}",
    instead: "files: {config: {toml: {port: 2}}}")

  static let rootTable = Rule(
    "PR096", "toml-without-table",
    finds: "A TOML file whose content is not a table.",
    why: "Every TOML document is a table.",
    example: "files: {config: {toml: [1, 2]}}",
    instead: "files: {config: {toml: {numbers: [1, 2]}}}")

  static let unusablePath = Rule(
    "PR097", "path-too-long",
    finds:
      "A file path that cannot be written to the output tree: it is too long, or it is the root directory.",
    why: "The file could not be written, so the node would lack it.",
    example: "files: {config: {path: /etc/chainfire/…}}  # 1,100 characters",
    instead: "files: {config: {path: /etc/chainfire/config.toml}}")

  static let noCloudLogin = Rule(
    "PR130", "user-data-without-login",
    finds: "A node with the output cloud-init, but without an account and a key that cloud-init can set up.",
    why: "The cloud creates a machine that `deploy` cannot log in to.",
    example: "outputs+: [cloud-init]",
    instead: "outputs+: [cloud-init]\naccess: {authorized-keys: [ssh-ed25519 AAAA… you@laptop]}")

  static let exampleCloudKey = Rule(
    "PR131", "example-key-in-user-data", .warning,
    finds: "User-data with the ssh key of the manual's examples.",
    why: "Whoever has its private half could become root on the new machine.",
    example: "access: {authorized-keys: [ssh-ed25519 AAAA…DZZ4 operator@example]}",
    instead: "access: {authorized-keys: [ssh-ed25519 AAAA… you@laptop]}",
    ignoreWhen: "You create no machine from the file.")

  static let largeUserData = Rule(
    "PR132", "user-data-too-large", .warning,
    finds: "User-data of more than 16 KiB.",
    why: "AWS refuses to create the machine. Other clouds have higher limits, such as 64 KB in OpenStack.",
    example: "25 RSA keys in access.authorized-keys",
    instead: "access: {authorized-keys: [ssh-ed25519 AAAA… deploy@ci], admins: {…}}",
    ignoreWhen: "Your cloud takes that much.")

  /// All of them, in order of code.
  public static let all: [Rule] = [
    unwritableText, duplicateKey, rootTable, unusablePath, noCloudLogin, exampleCloudKey, largeUserData,
  ]
}
