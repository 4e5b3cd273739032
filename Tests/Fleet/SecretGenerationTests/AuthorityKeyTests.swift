import Diagnostics
import FleetModel
import Host
import Requirements
import SecretGeneration
import SecretStore
import Synchronization
import Testing

/// CA keys as companies have them: in every form that openssl writes, and as editors save texts.
@Suite(.requires(.openSSL)) struct AuthorityKeyTests {
  /// A file that a command line of openssl makes of the PEM key `base`.
  struct Form: CustomTestStringConvertible, Sendable {
    let testDescription: String
    let command: [String]
    var isEncrypted = false
    /// What an editor makes of the file.
    var saved: @Sendable ([UInt8]) -> [UInt8] = { $0 }
  }

  static let forms: [Form] = {
    let pass = ["-passout", "pass:Grüße und mehr"]
    let plain = ["pkey", "-in", "base"]
    let utf16: @Sendable ([UInt8], Bool) -> [UInt8] = { bytes, isBig in
      bytes.flatMap { isBig ? [0, $0] : [$0, 0] }
    }
    return [
      Form(testDescription: "PKCS#8", command: plain),
      Form(testDescription: "PKCS#8, DER", command: plain + ["-outform", "DER"]),
      Form(testDescription: "SEC 1", command: ["ec", "-in", "base"]),
      Form(testDescription: "SEC 1, DER", command: ["ec", "-in", "base", "-outform", "DER"]),
      Form(
        testDescription: "SEC 1 with parameters", command: ["ec", "-in", "base", "-param_enc", "named_curve"]),
      Form(
        testDescription: "encrypted PKCS#8", command: ["pkcs8", "-topk8", "-in", "base"] + pass,
        isEncrypted: true),
      Form(
        testDescription: "encrypted PKCS#8, DER",
        command: ["pkcs8", "-topk8", "-in", "base", "-outform", "DER"] + pass, isEncrypted: true),
      Form(
        testDescription: "encrypted PKCS#8 with scrypt",
        command: ["pkcs8", "-topk8", "-scrypt", "-in", "base"] + pass,
        isEncrypted: true),
      Form(
        testDescription: "encrypted SEC 1", command: ["ec", "-aes256", "-in", "base"] + pass,
        isEncrypted: true),
      Form(
        testDescription: "PKCS#12",
        command: ["pkcs12", "-export", "-inkey", "base", "-in", "authorities/clients.crt"]
          + pass, isEncrypted: true),
      Form(
        testDescription: "PKCS#12 without passphrase",
        command: [
          "pkcs12", "-export", "-inkey", "base", "-in", "authorities/clients.crt", "-passout", "pass:",
        ]),
      Form(testDescription: "byte order mark", command: plain, saved: { [0xef, 0xbb, 0xbf] + $0 }),
      Form(testDescription: "CRLF", command: plain, saved: { $0.flatMap { $0 == 10 ? [13, 10] : [$0] } }),
      Form(
        testDescription: "UTF-16, little end first", command: plain,
        saved: { [0xff, 0xfe] + utf16($0, false) }),
      Form(
        testDescription: "UTF-16, big end first", command: plain, saved: { [0xfe, 0xff] + utf16($0, true) }),
      Form(testDescription: "UTF-16 without a mark", command: plain, saved: { utf16($0, false) }),
      Form(
        testDescription: "encrypted, UTF-16", command: ["pkcs8", "-topk8", "-in", "base"] + pass,
        isEncrypted: true,
        saved: { [0xff, 0xfe] + utf16($0, false) }),
    ]
  }()

  /// Makes a CA with its key in that form.
  private func make(_ form: Form, _ workshop: borrowing Workshop) throws -> Int {
    try HostFile.makeDirectories(workshop.path("authorities"), mode: 0o700)
    let extensions = """
      basicConstraints=critical,CA:TRUE
      keyUsage=critical,keyCertSign,cRLSign
      subjectKeyIdentifier=hash
      authorityKeyIdentifier=keyid
      """
    try workshop.put(
      "[req]\ndistinguished_name=n\nx509_extensions=e\nprompt=no\n[n]\nCN=company\n[e]\n\(extensions)\n",
      "req.cnf")
    for command in [
      ["genpkey", "-algorithm", "EC", "-pkeyopt", "ec_paramgen_curve:P-256", "-out", "base"],
      [
        "req", "-x509", "-key", "base", "-days", "3650", "-config", "req.cnf", "-out",
        "authorities/clients.crt",
      ], form.command + ["-out", "form"],
    ] {
      let done = try workshop.openssl(command)
      try #require(done.status == 0, "\(command): \(done.output)")
    }
    try workshop.put(form.saved(workshop.bytes("form")), "authorities/clients.key")
    try HostFile.setMode(0o644, of: workshop.path("authorities/clients.crt"))
    try workshop.remove("base", "form", "req.cnf")
    return try CertificateFacts(pem: workshop.bytes("authorities/clients.crt")).notBefore + Workshop.day
  }

  @Test(arguments: forms) func `a CA key signs in every form and stays as it is`(form: Form) throws {
    let workshop = try Workshop()
    let now = try make(form, workshop)
    let (request, key) = (try Demo().request(), try workshop.bytes("authorities/clients.key"))
    if form.isEncrypted {
      for wrong in [Passphrases(), Passphrases([Array("wrong".utf8)])] {
        let plan = try #require(try SecretMint.plan(request, in: workshop.folder, now: now).value)
        let refused = try SecretMint.mint(plan, into: workshop.folder, now: now, passphrases: wrong)
        #expect(refused.report.hasErrors)
        let texts = refused.report.diagnostics.map { "\($0.message): \($0.help ?? "")" }
        #expect(
          texts.contains { $0.contains("is encrypted") && $0.contains("--passphrase-file") }, "\(texts)")
        #expect(!texts.contains { $0.contains("delete") }, "\(texts)")
        #expect(try HostFile.status(workshop.path("node01/node01.crt")) == nil)
      }
    }
    let file = Array("Grüße und mehr\r\nsecond line\n".utf8)
    let passphrases = Passphrases([Passphrases.text(ofFile: file)])
    let plan = try #require(try SecretMint.plan(request, in: workshop.folder, now: now).value)
    let minted = try SecretMint.mint(plan, into: workshop.folder, now: now, passphrases: passphrases)
    #expect(minted.report.diagnostics.isEmpty, "\(minted.report.diagnostics.map(\.message))")
    #expect(
      try workshop.verifies(
        "node01/node01.crt", under: "authorities/clients.crt", at: now, "-purpose", "sslserver"))
    #expect(try workshop.bytes("authorities/clients.key") == key)
    // A look needs no passphrase.
    #expect(try workshop.codes(request, now: now).isEmpty)
  }

  @Test(arguments: ["DER", "byte order mark", "UTF-16"])
  func `nodes get a CA certificate as PEM, however it was saved`(form: String) throws {
    let workshop = try Workshop()
    let now = try make(Self.forms[0], workshop)
    let pem = try workshop.bytes("authorities/clients.crt")
    switch form {
    case "DER":
      let done = try workshop.openssl(
        "x509", "-in", "authorities/clients.crt", "-outform", "DER", "-out", "authorities/clients.crt")
      try #require(done.status == 0, "\(done.output)")
    case "UTF-16":
      try workshop.put([0xff, 0xfe] + pem.flatMap { [$0, 0] }, "authorities/clients.crt", mode: 0o644)
    default: try workshop.put([0xef, 0xbb, 0xbf] + pem, "authorities/clients.crt", mode: 0o644)
    }
    let file = try #require(SecretFile("authorities/clients.crt"))
    #expect(try workshop.folder.read(file) == pem)
    #expect(try workshop.mint(Demo().request(), now: now).report.diagnostics.isEmpty)
  }

  @Test func `a person is asked once for a key that has to sign`() throws {
    let workshop = try Workshop()
    let encrypted = Self.forms.filter(\.isEncrypted)
    let form = try #require(encrypted.first)
    let now = try make(form, workshop)
    let questions = Questions()
    let passphrases = Passphrases { file in
      questions.asked.withLock { $0.append(file) }
      return Array((questions.files.count == 1 ? "typo" : "Grüße und mehr").utf8)
    }
    let plan = try SecretMint.plan(Demo().request(), in: workshop.folder, now: now, passphrases: passphrases)
    #expect(questions.files.isEmpty)
    let minted = try SecretMint.mint(
      #require(plan.value), into: workshop.folder, now: now, passphrases: passphrases)
    #expect(minted.report.diagnostics.isEmpty)
    #expect(questions.files == Array(repeating: workshop.path("authorities/clients.key"), count: 2))
  }

  private final class Questions: Sendable {
    let asked = Mutex<[String]>([])
    var files: [String] { asked.withLock { $0 } }
  }
}
