public import Diagnostics

/// What no text of a profile may hold.
public enum ContentRules {
  /// All of them, in order of code.
  public static let all: [Rule] = [placeholder, secretInProfile, secretInCommand]

  static let placeholder = Rule(
    "FL040", "placeholder",
    finds: "A placeholder in a profile: `<LIKE_THIS>`, CHANGEME or TODO.",
    why: """
      The node would get the placeholder instead of a value. A fleet was once started with \
      <MAGNUS_PUBLIC_IP> in its routes. Nothing is built while a placeholder remains.
      """,
    example: "addresses: {public: <MAGNUS_PUBLIC_IP>}", instead: "addresses: {public: 203.0.113.10}")
  static let secretInProfile = Rule(
    "FL041", "secret-in-profile",
    finds: "A private key, or a plain-text value whose key, option or variable is named like a secret.",
    why: "Profiles are kept in version control and copied into the Nix store, which every user can read.",
    example: "environment: {CLUSTER_PASS: hunter2}",
    instead: "environment: {CLUSTER_PASS: {secret-value: cluster-pass}}")
  static let secretInCommand = Rule(
    "FL042", "secret-in-command",
    finds: "A secret in a command line, as an option's value or in a URL.",
    why: "Every user on the node can read it in /proc, and systemd prints it.",
    example: "command: [{program: server}, --routes, nats://route:hunter2@homer:6250]",
    instead: "command: [{program: server}, --cluster-pass-file, {secret: cluster-pass}]")
}
