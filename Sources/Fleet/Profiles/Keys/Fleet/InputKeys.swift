internal import FleetModel

/// The keys of a flake input in a fleet's `inputs`.
enum InputKeys {
  static let schema: ObjectSchema = .init(
    "a flake input", keys: [url, github, dir, flake, ref, rev, narHash, lastModified, follows])

  static let url: Key<String> = .init(
    "url", type: reference, summary: "Where it comes from. A relative path starts at the fleet's directory.",
    example: "\"github:ryantm/agenix\"")

  static let github: Key<String> = .init(
    "github", type: repository,
    summary: """
      Owner and repository, in place of `url`. `imagegen pin` also writes the commit of such an input to \
      fleet.yaml.
      """,
    example: "NixOS/nixpkgs")

  static let dir: Key<String> = .init(
    "dir", type: subdirectory, summary: "Subdirectory with its flake.nix.", example: "nix")

  static let flake: DefaultedKey<Bool> = .init(
    "flake", type: Grammar.boolean, summary: "Whether it is a flake. If not, modules get only its files.",
    default: "true", example: "false")

  static let ref: Key<String> = .init(
    "ref", type: branch, summary: "Branch or tag to follow.",
    defaultDescription: "the repository's default branch", example: "nixos-25.11")

  static let rev: Key<String> = .init(
    "rev", type: Grammar.revision, summary: "Pinned commit.",
    example: "687f05a9184cad4eaf905c48b63649e3a86f5433")

  static let narHash: Key<String> = .init(
    "nar-hash", type: Grammar.narHash, summary: "NAR hash of that commit's tree.",
    example: "sha256-vZJZjLo513IeI8hjzHFc6TDezUd4uCE2Eq4SNO3DNNg=")

  static let lastModified: Key<Int> = .init(
    "last-modified", type: Grammar.integer(0...99_999_999_999, "seconds since 1970"),
    summary: "Time of that commit, in seconds since 1970.", example: "1779102034")

  static let follows: ListKey<Name> = .init(
    "follows", of: Grammar.name, summary: "Its inputs that follow this fleet's input of the same name.",
    example: "[nixpkgs]")

  private static let reference: ScalarType = .init(
    "a flake reference such as github:OWNER/NAME, git+ssh://git@HOST/PATH, git+file:///PATH or ./DIRECTORY",
    pattern: "^[^ #]+$"
  ) { FlakeReference(url: $0) != nil }

  private static let subdirectory: ScalarType = .init(
    "a relative path such as nix/server", pattern: Grammar.sibling.pattern,
    normalize: PathText.normalizedDirectory
  ) {
    Grammar.relativePath.accepts($0) && Grammar.sibling.accepts($0)
  }

  private static let branch: ScalarType = .init(
    "a branch or tag such as nixos-25.11", pattern: "^[A-Za-z0-9_][A-Za-z0-9_./-]*$"
  ) { text in
    text.utf8.count <= 200 && text.utf8.first != 45
      && text.split(separator: "/", omittingEmptySubsequences: false).allSatisfy {
        Grammar.fileName.accepts(String($0)) && !$0.contains("+") && !$0.hasPrefix(".")
      }
  }

  private static let repository: ScalarType = .init(
    "an owner and a repository such as NixOS/nixpkgs", pattern: "^[A-Za-z0-9-]+/[A-Za-z0-9._-]+$"
  ) { text in
    let parts = text.split(separator: "/", omittingEmptySubsequences: false)
    return parts.count == 2 && parts.allSatisfy { Grammar.fileName.accepts(String($0)) && !$0.contains("+") }
      && parts[0].utf8.allSatisfy { $0 != 46 && $0 != 95 }
  }
}
