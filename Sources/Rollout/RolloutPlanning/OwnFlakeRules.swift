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

  /// All of them, in order of code.
  public static let all = [exposure]
}
