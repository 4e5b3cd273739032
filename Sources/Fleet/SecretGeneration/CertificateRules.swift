public import Diagnostics

/// The rules about certificates and keys: `CE…`.
public enum CertificateRules {
  /// All of them, in order of code.
  public static let all: [Rule] =
    requestRules + storeRules + pairRules + certificateRules + authorityRules
}

/// What a profile asks for and cannot be minted.
extension CertificateRules {
  static let requestRules = [unusableName, undeclaredAuthority, takenFileName, purposeless]

  static let unusableName = Rule(
    "CE001", "unusable-certificate-name",
    finds: "An invalid DNS name in a certificate request, or an IP address where a DNS name belongs.",
    why: """
      Clients compare these names as DNS names, so an IP address among them never matches. A name with a \
      comma can turn into two names in tools that join names into one string.
      """,
    example: "subjectAltName = DNS:10.0.0.1",
    instead: "subjectAltName = DNS:node01, IP:10.0.0.1")

  static let undeclaredAuthority = Rule(
    "CE002", "undeclared-authority",
    finds: "A certificate whose CA the fleet does not declare.",
    why: "The CA's key type and lifetime are unknown, so the certificate cannot be created.",
    example: "credentials: {tls: {certificate: routes}}   # fleet.yaml has authorities: {cluster: …}",
    instead: "authorities: {cluster: {…}, routes: {key: ecdsa-p256, days: 3650}}")

  static let takenFileName = Rule(
    "CE003", "secret-name-taken",
    finds: "Two secrets that would be stored in the same file in secrets/FLEET.",
    why: "imagegen would confuse them: a node named `keys` would use the directory of the fleet's keys.",
    example: "node: authorities",
    instead: "node: node01")

  static let purposeless = Rule(
    "CE004", "certificate-without-purpose",
    finds: "A certificate request without a usage, or with neither a DNS name nor an IP address.",
    why: "Without a usage the certificate allows every use. Without a name or address it identifies no node.",
    example: "a certificate without extendedKeyUsage or subjectAltName",
    instead: "credentials: {tls: {certificate: cluster, usage: [server]}}")
}

/// What is wrong with files of the store.
extension CertificateRules {
  static let storeRules = [flawedFile, unreadableMaterial, missingMaterial, storeBusy, mintingFailed]

  public static let flawedFile = Rule(
    "CE010", "exposed-secret",
    finds: """
      A file or directory in secrets/FLEET that other users can access, that is a link or not a regular \
      file, or that is empty.
      """,
    why: "A key that other users can read is no longer secret, and a link could point to any file.",
    example: "-rw-r--r-- secrets/demo/node01/node01.key",
    instead: "-rw------- secrets/demo/node01/node01.key")

  static let unreadableMaterial = Rule(
    "CE011", "unreadable-material",
    finds:
      "A stored key or certificate that is damaged, or a CA key that the given passphrase does not open.",
    why: "imagegen cannot check the file, and the node could not use it either.",
    example: "-----BEGIN ENCRYPTED PRIVATE KEY----- in node01.key, which the node could not open",
    instead: "-----BEGIN PRIVATE KEY----- in node01.key")

  /// What `imagegen secrets` would create.
  public static let missingMaterial = Rule(
    "CE012", "missing-material", .warning,
    finds: "Secrets that the fleet needs but that do not exist yet.",
    why: "The build continues, but no node can be deployed until you create them with `imagegen secrets`.",
    example: "imagegen secrets demo --check   # before any secret exists",
    instead: "imagegen secrets demo")

  public static let storeBusy = Rule(
    "CE013", "store-busy",
    finds: "Another `imagegen secrets` run on the same directory.",
    why: "Two runs could each create a CA, and half of the nodes would not trust the other half.",
    example: "imagegen secrets demo & imagegen secrets demo",
    instead: "imagegen secrets demo; imagegen secrets demo")

  static let mintingFailed = Rule(
    "CE014", "minting-failed",
    finds: "A key or certificate that could not be created, or that failed its check afterwards.",
    why: "It was not saved: a certificate that fails here would fail on every node.",
    example: "a CA certificate that was created elsewhere and may not issue server certificates",
    instead: "a CA that imagegen created, or one whose certificate has no such limit")
}

/// Halves that do not fit.
extension CertificateRules {
  static let pairRules = [keyMismatch, halfPair, otherKeyKind]

  static let keyMismatch = Rule(
    "CE020", "key-mismatch",
    finds: "A private key that does not match its certificate or public key.",
    why: "A server that loads the pair refuses to start.",
    example: "this year's node01.crt next to last year's node01.key",
    instead: "a certificate and a key that were created together")

  static let halfPair = Rule(
    "CE021", "half-a-pair",
    finds: "A certificate or public key without its private key.",
    why: "imagegen cannot recover a private key, and never replaces existing files.",
    example: "node01/node01.crt without node01/node01.key",
    instead: "both files, or neither: `imagegen secrets` then creates both")

  static let otherKeyKind = Rule(
    "CE022", "other-key-kind", .warning,
    finds: "A key of a different type than the CA declares.",
    why: "The key works, but the profile no longer describes what is deployed.",
    example: "authorities: {cluster: {key: ecdsa-p384}}   # cluster.key is a P-256 key",
    instead: "authorities: {cluster: {key: ecdsa-p256}}",
    ignoreWhen: "The CA was created elsewhere, and clients already trust it.")
}
