public import Diagnostics

/// What is said of rollouts from a flake, above all from the user's own.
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

  public static let nixWarning: Rule = Rule(
    "RO072", "nix-warning", .warning,
    finds: "A warning or a trace of Nix, while it evaluates or builds a node's system.",
    why: "NixOS announces removed options that way, and Nix says so if it ignores the caches of a flake.",
    example: "services.xserver.layout = \"de\";  # has been renamed",
    instead: "services.xserver.xkb.layout = \"de\";")

  /// All of them, in order of code.
  public static let all = [exposure, nixWarning]
}
