internal import Diagnostics

/// Certificates that no longer match what is asked for.
extension CertificateRules {
  static let certificateRules = [
    wrongAuthority, missingNames, surplusNames, wrongUsages, expired, expiresSoon, notYetValid, notStrict,
    incompleteChain, brokenChain,
  ]

  static let wrongAuthority = Rule(
    "CE030", "wrong-authority",
    finds: "A certificate that its CA did not issue, or that does not validate against it.",
    why: "Peers trust only that CA for this connection, so they reject the certificate.",
    example: "node01-route.crt issued by the client CA",
    instead: "node01-route.crt issued by the route CA")

  static let missingNames = Rule(
    "CE031", "certificate-misses-names",
    finds: "A certificate that lacks a DNS name or IP address that peers use for the node.",
    why: "Peers that connect by that name or address reject the certificate.",
    example: "addresses: {lan: 10.0.0.2}   # created when the node had 10.0.0.1",
    instead: "a certificate created after the change")

  static let surplusNames = Rule(
    "CE032", "certificate-has-surplus-names", .warning,
    finds: "A certificate for DNS names or IP addresses that the node no longer has.",
    why: "The node can still impersonate the host that has the name or address now.",
    example: "node01.crt for 10.0.0.1, which now belongs to node02",
    instead: "a certificate created after the change",
    ignoreWhen: "No other host will get the name or address.")

  static let wrongUsages = Rule(
    "CE033", "certificate-has-other-usages",
    finds: "A certificate whose extended key usages differ from those requested.",
    why: """
      Without clientAuth, peers reject the node when it connects as a client. With an unneeded clientAuth, a \
      server's key can also log in to its peers as a client.
      """,
    example: "usage: [server, client]   # the certificate allows serverAuth only",
    instead: "a certificate created after the change")

  static let expired = Rule(
    "CE034", "certificate-expired",
    finds: "An expired certificate.",
    why: "Every peer rejects it.",
    example: "notAfter=Jan  1 00:00:00 2025 GMT",
    instead: "imagegen secrets FLEET   # renews certificates of nodes and clients; --rotate replaces a CA")

  static let expiresSoon = Rule(
    "CE035", "certificate-expires-soon", .warning,
    finds: """
      A certificate with fewer than 30 days left, or less than a third of its lifetime if that is under 90 \
      days.
      """,
    why: "When it expires, all of the node's TLS connections fail.",
    example: "12 days left of 365",
    instead: "imagegen secrets FLEET   # renews certificates of nodes and clients; --rotate replaces a CA",
    ignoreWhen: "You shut the node down before then.")

  static let notYetValid = Rule(
    "CE036", "certificate-not-yet-valid",
    finds: "A certificate that is not valid yet.",
    why: """
      Peers reject it until then. Usually the clock is wrong on this machine or on the one that created the \
      certificate.
      """,
    example: "notBefore=Jan  1 00:00:00 2040 GMT",
    instead: "a correct clock")

  static let notStrict = Rule(
    "CE037", "certificate-not-strict", .warning,
    finds: "A certificate that lenient programs accept although its extensions violate RFC 5280.",
    why: "Strict programs, including Python 3.13, reject it.",
    example: "a CA created with `openssl req -x509` without key usage",
    instead: "a CA with critical basic constraints, key usage and key identifiers",
    ignoreWhen: "The CA was created elsewhere, and all programs involved accept it.")

  static let incompleteChain = Rule(
    "CE038", "certificate-without-chain", .warning,
    finds: "A certificate whose file lacks the certificate of the intermediate CA that signed it.",
    why: "Clients that trust only the root cannot connect the two, and reject the certificate.",
    example: "node01.crt with one certificate, signed by an intermediate CA",
    instead: "node01.crt, followed by the certificates of the CAs up to the root, without the root",
    ignoreWhen: "All clients have the certificate of the intermediate CA.")

  static let brokenChain = Rule(
    "CE039", "certificate-chain-broken", .warning,
    finds: "A certificate whose file has a CA that has expired, is out of order, or signed nothing in it.",
    why: "Clients follow the chain from the first certificate upwards, and reject it where it breaks.",
    example: "node01.crt, followed by an intermediate CA that expired last month",
    instead: "node01.crt, followed by the chain that the CA delivers today",
    ignoreWhen: "All clients find another path to a root that they trust.")
}

/// Authorities.
extension CertificateRules {
  static let authorityRules = [authorityKeyMissing, noAuthority, endsBeforeLeaf]

  static let authorityKeyMissing = Rule(
    "CE040", "authority-key-missing",
    finds: "A CA without its private key, although certificates issued by it exist.",
    why: """
      It can no longer sign certificates. A new CA would invalidate all existing certificates, so \
      imagegen creates none.
      """,
    example: "authorities/cluster.crt without authorities/cluster.key",
    instead: "restore the key from a backup, or delete the CA's certificate and every certificate it issued")

  static let noAuthority = Rule(
    "CE041", "not-an-authority",
    finds:
      "A CA certificate that may not sign certificates, or whose file does not lead to a self-signed root.",
    why: "No certificate validates against it.",
    example: "the certificate of an intermediate CA alone in authorities/cluster.crt",
    instead: "cat intermediate.crt root.crt > authorities/cluster.crt")

  static let endsBeforeLeaf = Rule(
    "CE042", "authority-ends-first", .warning,
    finds: "A CA that expires before the certificates it issues.",
    why: "Its certificates expire with it, earlier than the profile sets.",
    example: "authorities: {cluster: {key: ecdsa-p256, days: 365, leaf-days: 825}}",
    instead: "authorities: {cluster: {key: ecdsa-p256, days: 3650, leaf-days: 825}}",
    ignoreWhen: "You shut the fleet down before then.")
}
