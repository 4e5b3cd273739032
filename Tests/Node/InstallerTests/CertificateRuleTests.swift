import BundleReading
import Bundles
import Host
import Requirements
import Testing

@testable import Installer

/// Certificates that OpenSSL makes, held against what the node's peers ask for.
@Suite(.requires(.openSSL)) struct CertificateRuleTests {
  private static let good =
    "subjectAltName=DNS:magnus.example,IP:10.0.0.1,IP:fd00::1\nextendedKeyUsage=serverAuth"

  /// What the certificate says, whose key lies beside it, who signed it; the rule that refuses it.
  static let cases: [(extensions: String, key: String, authority: String, rule: NodeRule?)] = [
    (good, "node", "ca", nil),
    ("subjectAltName=DNS:*.Example,IP:10.0.0.1,IP:fd00:0::1", "node", "ca", nil),
    ("subjectAltName=DNS:magnus.example,IP:10.0.0.1", "node", "ca", .certificateNames),
    // An address in the field of names is none.
    ("subjectAltName=DNS:magnus.example,DNS:10.0.0.1,IP:fd00::1", "node", "ca", .certificateNames),
    ("subjectAltName=DNS:*.a.example,IP:10.0.0.1,IP:fd00::1", "node", "ca", .certificateNames),
    ("basicConstraints=CA:FALSE", "node", "ca", .certificateNames),
    (good + "\n1.2.3.4=DER:0500", "node", "ca", nil),
    (good.replacing("serverAuth", with: "clientAuth"), "node", "ca", .certificateNames),
    (good, "ca", "ca", .keyPair),
    (good, "node", "other", .authority),
  ]

  @Test(arguments: cases.indices.map { ("ec", $0) } + [("rsa", 0), ("rsa", 8)])
  func aCertificateSuitsItsPeers(kind: String, index: Int) throws {
    let (extensions, key, authority, rule) = Self.cases[index]
    try Demo.with { demo in
      let folder = demo.folder
      let new =
        kind == "ec" ? ["-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256"] : ["-newkey", "rsa:2048"]
      // Two authorities of one name: their keys tell them apart.
      for name in ["ca", "other"] {
        try openssl(
          [
            "req", "-x509", "-nodes", "-days", "3650", "-subj", "/CN=ca", "-keyout", "\(folder)/\(name).key",
            "-out",
          ]
            + ["\(folder)/\(name).crt"] + new)
      }
      try openssl(
        [
          "req", "-nodes", "-subj", "/CN=magnus", "-keyout", "\(folder)/node.key", "-out",
          "\(folder)/node.csr",
        ] + new)
      try HostFile.write(
        Array("authorityKeyIdentifier=keyid\n\(extensions)\n".utf8), to: folder + "/extensions", mode: 0o644)
      try openssl([
        "x509", "-req", "-in", "\(folder)/node.csr", "-CA", "\(folder)/\(authority).crt", "-CAkey",
        "\(folder)/\(authority).key", "-CAcreateserial", "-days", "3650", "-extfile", "\(folder)/extensions",
        "-out",
        "\(folder)/node.crt",
      ])

      var draft = Demo.draft(1)
      try HostFile.makeDirectories(demo.secrets + "/opt/demo/tls", mode: 0o755)
      for (name, source) in [("ca.crt", "ca.crt"), ("node.crt", "node.crt"), ("node.key", "\(key).key")] {
        let isPrivate = name.hasSuffix(".key")
        let path = "opt/demo/tls/" + name
        try HostFile.write(
          try HostFile.read(folder + "/" + source, limit: 1 << 16), to: demo.secrets + "/" + path,
          mode: isPrivate ? 0o600 : 0o644)
        let wanted = BundleManifest.Certificate(
          names: ["magnus.example", "10.0.0.1", "fd00::1"], usages: ["server"], key: "opt/demo/tls/node.key",
          authority: "opt/demo/tls/ca.crt")
        draft.manifest.secrets.append(
          BundleManifest.Secret(
            path: path, mode: isPrivate ? 0o600 : 0o644, owner: "root", isPrivate: isPrivate,
            fingerprint: nil,
            certificate: name == "node.crt" ? wanted : nil))
      }
      let bundle = try demo.write(draft.bytes(demo.signer), "certificate")
      let checked = demo.run("check", bundle, "--secrets", demo.secrets)
      #expect(checked.status == rule?.code.rawValue ?? 0, "\(checked.errors)")
      #expect(
        checked.errors.contains("refused[\(rule?.rawValue ?? "")") == (rule != nil), "\(checked.errors)")
    }
  }

  private func openssl(_ words: [String]) throws {
    let run = try HostProgram.run(["openssl"] + words)
    try #require(run.status == 0, "\(String(decoding: run.errors, as: UTF8.self))")
  }
}
