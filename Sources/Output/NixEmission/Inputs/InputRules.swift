public import Diagnostics

/// Rules about the lock and about releases.
extension Rule {
  static let unnamedNixpkgs: Rule = .init(
    "NX057", "nixpkgs-not-named", stopsOnlyReleases: true,
    finds: "A fleet with NixOS nodes that has no `inputs.nixpkgs`.",
    why:
      "Any default would become a release without security updates, and a later default would upgrade the nodes unasked.",
    example: "fleet: {schema: 1, name: shop}  # without inputs",
    instead: "inputs: {nixpkgs: {github: NixOS/nixpkgs, ref: nixos-26.11}}")

  static let shallowLock = Rule(
    "NX040", "inputs-of-input-not-locked", .warning,
    finds: "A flake that is pinned in fleet.yaml, in a fleet without a flake.lock.",
    why:
      "Nix takes it for a flake without further inputs, and stops with `called without required argument` if it has some.",
    example: "inputs: {agenix: {github: ryantm/agenix, rev: …, nar-hash: …, last-modified: …}}",
    instead: "the same, with the flake.lock that `imagegen pin FLEET --missing` writes",
    ignoreWhen: "`follows` names all inputs of that flake.")

  static let outdatedLock = Rule(
    "NX041", "outdated-lock",
    finds: "A flake.lock that was written for other `inputs` than fleet.yaml has.",
    why: "Nix would choose revisions that nobody has reviewed, or keep one that fleet.yaml no longer names.",
    example: "inputs: {agenix: {url: \"github:ryantm/agenix\"}}  # added after the last `imagegen pin`",
    instead: "the same, after `imagegen pin FLEET --missing`")

  static let damagedLock = Rule(
    "NX042", "damaged-lock",
    finds: "A flake.lock that is unreadable, incomplete or has a merge conflict.",
    why: "Nix cannot evaluate any node.",
    example: "<<<<<<< HEAD  # in flake.lock",
    instead: "one side of the merge, after `imagegen pin FLEET --missing`")

  static let idleFollows = Rule(
    "NX043", "follows-without-input", .warning,
    finds: "A name in `follows` that is not an input of that flake.",
    why: "Nix ignores it. If the flake has the input under another name, the nodes get a second copy of it.",
    example: "inputs: {utils: {url: \"github:numtide/flake-utils\", follows: [nixpkgs]}}",
    instead: "inputs: {utils: {url: \"github:numtide/flake-utils\"}}")

  public static let privateInput = Rule(
    "NX044", "private-files-in-input",
    finds: "A directory as an input that contains secrets, results of `build` or a .git.",
    why: "Nix copies the whole directory to its store, which every user can read.",
    example: "inputs: {app: {url: \"path:/home/me/app\"}}",
    instead: "inputs: {app: {url: \"git+file:///home/me/app\"}}")

  static let unsupportedRelease = Rule(
    "NX045", "unsupported-nixos-release", .warning,
    finds: "An input nixpkgs that follows a release whose support has ended.",
    why: "NixOS updates a release for seven months. After that, known vulnerabilities stay on the nodes.",
    example: "inputs: {nixpkgs: {url: \"github:NixOS/nixpkgs/nixos-23.05\"}}",
    instead: "inputs: {nixpkgs: {url: \"github:NixOS/nixpkgs/nixos-26.11\"}}  # target.nixos stays",
    ignoreWhen: "You maintain that branch yourself.")
}
