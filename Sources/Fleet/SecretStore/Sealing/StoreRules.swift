public import Diagnostics

/// The rules about a store as a whole, and about encrypted ones.
public enum StoreRules {
  /// All of them, in order of code.
  public static let all = [
    otherStore, lostSecret, missingValue, notOpened, damagedStore, earlierKey, operatorWithoutKey, plainFile,
    knownToFormerOperator, notInGit, storedOfflineKey, uncommitted, undeclared, unfitValue, trackedSecret,
  ]

  public static let otherStore = Rule(
    "CE050", "second-store",
    finds: "A fleet whose secrets exist already, but not in this directory.",
    why:
      "New secrets would replace the passwords and data keys on the nodes, which may be their last copies.",
    example: "git clone …; imagegen secrets shop   # the plain store is on another machine",
    instead: "imagegen operators add NAME KEY.pub   # on that machine; then commit the secret store",
    ignoreWhen:
      "The secret store is for staging or a test. Create it with `imagegen secrets FLEET --secrets DIR --second-store`."
  )

  public static let lostSecret = Rule(
    "CE051", "secret-not-in-this-copy",
    finds: "A secret that the fleet has, and that this copy of the secret store lacks.",
    why:
      "A new value would replace the one that the nodes use. Data that the old one encrypts would be lost.",
    example: "imagegen secrets shop   # in last week's copy of secrets/shop",
    instead: "an up-to-date copy, or `imagegen secrets replace NAME` if you want another value")

  public static let missingValue = Rule(
    "CE052", "given-secret-missing",
    finds: "A secret of kind given or given-certificate that no operator has supplied.",
    why: "imagegen never generates it, so the nodes that need it cannot be deployed.",
    example: "secrets: {mail-token: {kind: given}}   # and only `imagegen secrets shop`",
    instead: "imagegen secrets set shop/mail-token")

  public static let notOpened = Rule(
    "CE053", "store-not-opened", .note,
    finds: "An encrypted secret store that was checked without a key.",
    why: "imagegen could not compare private keys with their certificates.",
    example: "imagegen secrets shop --check   # in a job without secrets",
    instead: "imagegen secrets shop --check --identity ~/.ssh/id_ed25519")

  public static let damagedStore = Rule(
    "CE054", "damaged-store",
    finds:
      "A file of an encrypted secret store that is damaged, was moved, or has the conflict markers of a merge.",
    why: "A node would get no value, or that of another secret.",
    example: "git mv keys/old.age keys/new.age",
    instead: "imagegen secrets rename old new")

  public static let earlierKey = Rule(
    "CE055", "sealed-for-earlier-key",
    finds: "A secret that is sealed for a key that a removed operator has.",
    why:
      "Git merges a branch that removes an operator with one that adds a value, and that operator can read the value.",
    example: "git merge   # a removal and a new value",
    instead: "imagegen secrets shop   # then replace the value")

  public static let operatorWithoutKey = Rule(
    "CE056", "operator-without-key",
    finds: "An operator who does not have the secret store's current key.",
    why:
      "Git merges a branch that removes an operator with one that adds another, and the new one can read nothing.",
    example: "git merge   # a removal and a new operator",
    instead: "imagegen secrets shop   # by an operator who has the key")

  public static let plainFile = Rule(
    "CE057", "secret-not-sealed", .warning,
    finds: "A private file that is not encrypted, in an encrypted secret store.",
    why:
      "Git ignores it, so other operators do not have it. Beside a sealed file of the same name, it is not used.",
    example: "cp company.key secrets/shop/authorities/cluster.key",
    instead: "imagegen secrets shop   # seals it")

  public static let knownToFormerOperator = Rule(
    "CE058", "known-to-former-operator", .warning,
    finds: "A secret that a removed operator could read, or a login that they still have.",
    why: "Their key opens the secret store in git's history for ever.",
    example: "imagegen operators remove laptop   # and nothing else",
    instead: "imagegen secrets rekey shop   # and what each other warning says",
    ignoreWhen: "You trust that person with it. Say so with `imagegen secrets accept NAME`.")

  public static let notInGit = Rule(
    "CE059", "store-not-shared", .warning,
    finds: "An encrypted secret store that git ignores, or that only one operator can open.",
    why: "With that machine or that key, the fleet loses all its secrets.",
    example: "imagegen operators add laptop ~/.ssh/id_ed25519.pub   # and no second one",
    instead: "imagegen operators add recovery recovery.pub")

  public static let storedOfflineKey = Rule(
    "CE060", "offline-key-in-store", .warning,
    finds: "The key of a CA with `offline: true` in the secret store.",
    why: "Whoever can read the secret store can issue certificates.",
    example: "authorities: {cluster: {offline: true}}   # and authorities/cluster.key exists",
    instead: "imagegen secrets shop --ca-key /media/safe/cluster.key")

  public static let uncommitted = Rule(
    "CE061", "store-not-committed", .warning,
    finds: "An encrypted secret store with files or changes that git does not have.",
    why: "Other operators and CI lack these values, and the nodes may get the only copy.",
    example: "imagegen secrets shop; git commit -a   # which skips new files",
    instead: "git add -A secrets/shop; git commit")

  public static let undeclared = Rule(
    "CE062", "secret-not-declared", .note,
    finds: "A value in the secret store whose secret fleet.yaml no longer declares.",
    why: "The secret store and the nodes keep it until you remove it. A renamed secret gets another value.",
    example: "secrets: {data-key: {kind: key32}}   # it was called data",
    instead: "imagegen secrets rename data data-key   # or: imagegen secrets remove data")

  public static let unfitValue = Rule(
    "CE063", "value-has-line-end", .warning,
    finds: "A line end or a byte order mark in a value that goes into a variable or into a line of a file.",
    why: "The program takes it for a part of the token, and a node refuses to put it into a line (ND050).",
    example: "imagegen secrets set mail-token --from token.txt",
    instead: "head -n 1 token.txt | imagegen secrets set mail-token",
    ignoreWhen: "The program expects these lines.")

  public static let trackedSecret: Rule = .init(
    "CE064", "secret-in-git", stopsOnlyReleases: true,
    finds: "A secret that git tracks without encryption, in a secret store or in the output of a build.",
    why: "Everyone with a clone of the repository has it, and git's history keeps it.",
    example: "git add --force secrets/shop",
    instead: "imagegen operators add NAME KEY  # encrypts the store, which can then be committed")
}
