public import Diagnostics

/// What keeps a rollout from losing a secret.
public enum SecretRules {
  /// A checkout without a key that the nodes trust.
  public static let untrusted = Rule(
    "RO050", "untrusted-checkout",
    finds: "A checkout without a private release key that the nodes trust.",
    why: "Its store is not the fleet's: a rollout would replace every password and key on the nodes.",
    example: "imagegen deploy shop --yes  # in a clone without secrets/shop",
    instead:
      "get the fleet's store; if every copy is lost, use `secrets --start-anew` and `secrets adopt`")

  /// A value that a node has left.
  public static let stale = Rule(
    "RO051", "stale-secret",
    finds: "A secret whose value a rollout has already replaced on the node.",
    why: "An old copy of the secret store undoes a rotation, and a leaked password works again.",
    example: "imagegen deploy shop --yes  # with last week's store",
    instead: "git pull, or imagegen secrets recover shop/admin")

  /// Another value of a `key32`.
  public static let dataKey = Rule(
    "RO052", "data-key-replaced",
    finds: "A service that would read another `key32` than it does now, under the same name or another one.",
    why: "The service cannot read the data that it has encrypted with the old key.",
    example: "imagegen deploy shop --yes", instead: "imagegen deploy shop --yes --replace-key data-key")

  /// A record that cannot be read.
  public static let record = Rule(
    "RO053", "unreadable-secret-history",
    finds: "A node whose record of its secrets is damaged, or is of a later version of imagegen.",
    why: "`deploy` cannot tell which values the node has left, or keep those that it replaces.",
    example: "vi /var/lib/imagegen/secrets-history/record  # on the node",
    instead: "mv /var/lib/imagegen/secrets-history /var/lib/imagegen/secrets-history.damaged")

  /// Variables that the active release does not read.
  public static let needsRelease = Rule(
    "RO054", "secret-needs-release",
    finds: "A changed secret in variables that the profile has changed too, deployed without a release.",
    why: "The service goes on reading the variables of the active release, with the old value.",
    example: "imagegen deploy shop --secrets-only", instead: "imagegen deploy shop")

  /// A key that only the node has.
  public static let unknownKey = Rule(
    "RO055", "unknown-release-key", .warning,
    finds: "A node that trusts a release key which is not in the secret store.",
    why: "Whoever has that key can still sign releases for the node, such as an operator who has left.",
    example: "release.key is replaced in the secret store, and the old release.pub stays in keys.d",
    instead: "imagegen run node01 -c 'grep -l KEY-ID /etc/imagegen/keys.d/*.pub | xargs rm'")

  public static let generatedTwice: Rule = Rule(
    "RO056", "secret-generated-twice",
    finds:
      "A value that was generated because the secret store had none, although the nodes have that secret.",
    why:
      "Another operator has deployed it without a commit. The new value would replace theirs on all nodes.",
    example: "imagegen secrets shop; imagegen deploy shop --yes  # in a second clone",
    instead: "imagegen secrets recover shop/cache")

  public static let unfinishedRekeying: Rule = Rule(
    "RO057", "keys-not-handed-over", .warning,
    finds: "A node that still has, trusts or admits a key that a former operator knows.",
    why: "The secret store has replaced it, but only a rollout to all nodes shuts that person out.",
    example: "imagegen secrets rekey shop  # and nothing else", instead: "imagegen deploy shop")

  public static let revokedSignature: Rule = Rule(
    "RO058", "release-signature-revoked", .warning,
    finds: "An active release that owes its trust to a key that the node has revoked since.",
    why: "Whoever had that key may have made the release.",
    example: "echo KEY-ID >>/etc/imagegen/keys.d/revoked  # on the node, and nothing else",
    instead: "deploy a new release that a trusted key has signed")

  /// All of them.
  public static let all: [Rule] = [
    untrusted, stale, dataKey, record, needsRelease, unknownKey, generatedTwice, unfinishedRekeying,
    revokedSignature,
  ]
}
