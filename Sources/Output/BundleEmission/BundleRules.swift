public import Diagnostics

/// What is said about bundles.
public enum BundleRules {
  /// No release key.
  public static let unsigned = Rule(
    "BU001", "unsigned-bundle", .note,
    finds: "Bundles without a signature, because the release key is missing or cannot be opened.",
    why: "Nodes refuse them: they install only bundles signed by a key they trust.",
    example: "imagegen build --all",
    instead: "imagegen secrets plasmacloud\nimagegen build --all",
    ignoreWhen: "You only inspect the bundles, or Nix installs all nodes.")

  /// Two files at one place.
  public static let pathConflict = Rule(
    "BU002", "bundle-path-conflict",
    finds: """
      Two files or secrets of a node whose paths are equal, differ only in case, or conflict because one is \
      inside the other.
      """,
    why: "Which one the node gets would depend on the order of installation and on the file system.",
    example: "files:\n  one: {path: /opt/unibus/cluster.env}\n  two: {path: /opt/unibus/Cluster.env}",
    instead: "files:\n  one: {path: /opt/unibus/cluster.env}\n  two: {path: /opt/unibus/route.env}")

  /// More than a node takes.
  public static let limit = Rule(
    "BU003", "bundle-limit",
    finds: "A bundle with more than 200,000 files in one directory, or with a manifest over 1 MiB.",
    why: "Nodes read bundles within fixed limits, so that a hostile bundle cannot exhaust their memory.",
    example: "program: {server: {source: ../..}, admin: {source: ../../admin}}  # 250,000 files in /opt/shop",
    instead: "program: {server: {source: ../.., exclude: [tests]}, admin: {source: ../../admin}}")

  /// Text that is not ASCII, or a link.
  public static let content = Rule(
    "BU004", "bundle-content",
    finds:
      "A bundle with content that the format does not support: a link, or non-ASCII text in the manifest.",
    why: """
      A link can point outside the installed tree. Two Unicode forms of the same text look equal to a reader \
      but have different signatures.
      """,
    example: "health:\n  ready: {http: api, body: \"bereit für alles\"}",
    instead: "health:\n  ready: {http: api, path: /health}")

  /// A program that nobody brings.
  public static let noPayload = Rule(
    "BU005", "program-without-payload", .note,
    finds: "A program without a payload on a node without NixOS.",
    why: "The bundle does not contain it, so the unit may find no program at that path, or another version.",
    example: "program: {server: {path: /opt/unibus/membershipd}}",
    instead: "program: {server: {path: /opt/unibus/membershipd, payload: membershipd, sha256: \"…\"}}",
    ignoreWhen: "The program is part of the distribution or installed some other way.")

  /// A key that signs nothing.
  public static let idleKey = Rule(
    "BU006", "release-key-idle", .warning,
    finds: "A release key in the secrets directory that cannot sign bundles.",
    why: "Nodes that require this key's signature, or signatures of several keys, refuse the bundles.",
    example: "chmod 0644 secrets/unibus/keys/release.key\nimagegen build --all",
    instead: "chmod 0600 secrets/unibus/keys/release.key\nimagegen build --all",
    ignoreWhen: "No node trusts the key any more. Remove it in that case.")

  /// A signature that is not taken along.
  public static let foreignSignature = Rule(
    "BU007", "foreign-signature",
    finds: """
      A signature from another build that is missing, does not match this build's bundle, or was made with \
      an unknown key.
      """,
    why: """
      Nodes refuse a bundle with an invalid signature. If it does not match although the profiles are the \
      same, one of the two builds was tampered with or used different inputs.
      """,
    example: "git checkout v0.3.0\nimagegen build --all --signatures built-from-v0.2.0",
    instead: "git checkout v0.3.0\nimagegen build --all --signatures built-from-v0.3.0")

  /// All of them, in order of code.
  public static let all = [unsigned, pathConflict, limit, content, noPayload, idleKey, foreignSignature]
}
