internal import Digests
internal import FleetModel

/// The keys of an executable in a service's `program`.
enum ProgramKeys {
  static let schema: ObjectSchema = .init(
    "a program", keys: [nix, source, build, exclude, publicFiles, payload, url, sha256, path, executable])

  static let nix: Key<Program.FlakeAttribute> = .init(
    "nix", type: Grammar.flakeAttribute.parsed(by: parseFlakeAttribute),
    summary:
      "Flake attribute on NixOS. self# refers to packages that the fleet's flake builds from payloads.",
    effect: .nixosAlternative, example: "self#store")

  static let source: Key<String> = .init(
    "source", type: Grammar.sourcePath,
    summary: """
      File or directory in the git repository, relative to the fleet's directory. Nodes get the files that \
      git tracks.
      """,
    effect: .outputs([.bundle, .nixos]), example: "../..")

  static let build: Field = .init(
    "build", type: .object(BuildKeys.schema),
    summary: """
      Step that makes what nodes get in place of the source. It runs again when one of its `inputs` \
      changes.
      """,
    effect: .outputs([.bundle]), example: "{command: [make], output: dist}")

  static let exclude: ListKey<String> = .init(
    "exclude", of: Grammar.innerPath,
    summary:
      "Files and directories of the source, of the output of `build` or of an archive that nodes do not get.",
    effect: .outputs([.bundle, .nixos]), example: "[tests, docs]")

  static let publicFiles: ListKey<String> = .init(
    "public", of: Grammar.innerPath,
    summary: """
      Files of the source, output or payload that everyone may read, although they look like a private key or a .env \
      file, or contain the value of a secret.
      """,
    effect: .fact, example: "[tests/key.pem]")

  static let payload: Key<String> = .init(
    "payload", type: Grammar.relativePath,
    summary: "File to include in bundles, or a directory that contains the executable and what it needs.",
    effect: .outputs([.bundle, .nixos]), example: "payloads/store")

  static let url: Key<String> = .init(
    "url", type: downloadAddress,
    summary: """
      Address from which your machine downloads it, with `sha256`. A name that ends in .tar, .tar.*, .tgz or .zip \
      is unpacked.
      """,
    effect: .outputs([.bundle, .nixos]), example: "https://my.example/store-1.2.tar.gz")

  static let sha256: Key<SHA256Digest> = .init(
    "sha256", type: Grammar.digest,
    summary:
      "SHA-256 digest of the payload or the download. For a directory, `check` prints the digest of all its files.",
    example: "22b91f68c498f379df16f4440cf583d81d9898744e206c70a7c72366a1ef2613")

  static let path: Key<TargetPath> = .init(
    "path", type: Grammar.path,
    summary: "Path on the node. NixOS has a link there, except in its own directories.",
    defaultDescription: "`/opt/SERVICE/EXECUTABLE`", example: "/usr/bin/store")

  static let executable: Key<String> = .init(
    "executable", type: Grammar.executable,
    summary: "File name of the executable, or its path in the directory of the source or payload.",
    defaultDescription:
      "the file name of the source, output, payload or download; the service name for an archive and without these",
    example: "store-server")

  /// A URL has no account, because profiles are committed and the URL appears in messages.
  private static let downloadAddress: ScalarType = .init(
    "an http or https URL of a file, without a password", pattern: "^https?://[^@/ ]+/[^ ]+$",
    refusal: { text in
      guard text.split(separator: "/").dropFirst().first?.contains("@") == true else { return nil }
      return ScalarType.Refusal(
        cause: "has an account in it", help: "remove it, and put the password into ~/.netrc")
    },
    accepts: { text in
      let parts = text.split(separator: "/")
      return ["http://", "https://"].contains(where: text.hasPrefix) && parts.count > 2
        && !parts[1].contains("@")
        && !text.contains(":///")
        && text.utf8.count <= 2048 && text.utf8.allSatisfy { (33...126).contains($0) }
    })

  /// Returns the input and the attribute in a text such as `self#store`.
  private static func parseFlakeAttribute(_ text: String) -> Program.FlakeAttribute? {
    let parts = text.split(separator: "#").map(String.init)
    return parts.count == 2 ? Program.FlakeAttribute(input: parts[0], attribute: parts[1]) : nil
  }
}
