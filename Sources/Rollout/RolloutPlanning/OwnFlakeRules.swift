public import Diagnostics

/// What is said of rollouts from the user's own flake.
public enum OwnFlakeRules {
  /// Files that must not enter the Nix store.
  public static let exposure = Rule(
    "RO070", "flake-exposes-secrets",
    finds: "A flake with which Nix would copy plain secrets, results or a .git directory.",
    why: """
      Nix copies a flake into its store, which every user can read: the tracked files of a git repository, and all \
      files of any other directory.
      """,
    example: "git add --force secrets/shop", instead: "git rm -r --cached secrets/shop")

  /// A checkout that lacks what the nodes run.
  public static let staleCheckout = Rule(
    "RO071", "stale-checkout",
    finds: "A rollout from a checkout that does not contain what another one has deployed.",
    why: "The nodes would lose the other operator's change.",
    example: "imagegen deploy prod --yes", instead: "git pull && imagegen deploy prod --yes")

  /// All of them, in order of code.
  public static let all = [exposure, staleCheckout]
}
