import Diagnostics
import FleetModel
import Host
import Requirements
import SecretGeneration
import SecretStore
import Testing

/// CAs that another CA signed, as companies have them: `clients` is an intermediate one, its file has the way to the root.
@Suite(.requires(.openSSL)) struct AuthorityChainTests {
  /// Makes `root`, `middle` and so on, each signed by the one before, and `clients` of the last.
  ///
  /// - Returns: A time at which all are valid.
  private func make(
    _ workshop: borrowing Workshop, parents: [String] = ["root"], limit: String = "", rootDays: Int = 3650
  ) throws -> Int {
    try HostFile.makeDirectories(workshop.path("authorities"), mode: 0o700)
    try workshop.put("[req]\ndistinguished_name=n\n[n]\n", "req.cnf")
    for (index, name) in (parents + ["clients"]).enumerated() {
      let extensions = """
        basicConstraints=critical,CA:TRUE\(index == 0 ? limit : "")
        keyUsage=critical,keyCertSign,cRLSign
        subjectKeyIdentifier=hash
        authorityKeyIdentifier=keyid

        """
      try workshop.put(extensions, "extensions.cnf")
      let signer =
        index == 0
        ? ["-signkey", "root.key"]
        : ["-CA", parents[index - 1] + ".crt", "-CAkey", parents[index - 1] + ".key"]
      for command in [
        ["genpkey", "-algorithm", "EC", "-pkeyopt", "ec_paramgen_curve:P-256", "-out", name + ".key"],
        [
          "req", "-new", "-key", name + ".key", "-config", "req.cnf", "-subj", "/O=Acme/CN=" + name, "-out",
          "request",
        ],
        [
          "x509", "-req", "-in", "request", "-extfile", "extensions.cnf", "-set_serial", "\(index + 1)",
          "-days",
          "\(index == 0 ? rootDays : 3000)", "-out", name + ".crt",
        ] + signer,
      ] {
        let done = try workshop.openssl(command)
        try #require(done.status == 0, "\(command): \(done.output)")
      }
    }
    try workshop.put(workshop.bytes("clients.key"), "authorities/clients.key")
    try give(workshop, ["clients"] + parents.reversed())
    return try CertificateFacts(pem: workshop.bytes("clients.crt")).notBefore + 1
  }

  /// Writes certificates to the CA's file, in that order.
  private func give(_ workshop: borrowing Workshop, _ names: [String]) throws {
    var bytes: [UInt8] = []
    for name in names { bytes += try workshop.bytes(name + ".crt") }
    try workshop.put(bytes, "authorities/clients.crt", mode: 0o644)
  }

  @Test(.requires(.python), arguments: [["root"], ["root", "middle"]])
  func `programs that trust the root alone accept what an intermediate CA signed`(parents: [String]) throws {
    let workshop = try Workshop()
    let now = try make(workshop, parents: parents)
    let request = try Demo(dataUsages: [.client, .server]).request()
    let before = try workshop.bytes("authorities/clients.crt")
    #expect(try workshop.mint(request, now: now).report.diagnostics.map(\.message) == [])
    #expect(try workshop.bytes("authorities/clients.crt") == before)
    #expect(try workshop.codes(request, now: now) == [])
    let leaf = "node01/node01.crt"
    for usage in ["sslserver", "sslclient"] {
      #expect(try workshop.verifies(leaf, under: "authorities/clients.crt", at: now, "-purpose", usage))
      #expect(try workshop.verifies(leaf, under: "root.crt", at: now, "-untrusted", leaf, "-purpose", usage))
    }
    #expect(try workshop.text(leaf).components(of: "BEGIN CERTIFICATE") == parents.count + 1)
    // The planes stay apart, and the one without a parent has no chain to send.
    #expect(try workshop.text("node01/node01-route.crt").components(of: "BEGIN CERTIFICATE") == 1)

    let python = try #require(HostProgram.find("python3"), "install python3")
    let handshake = try HostProgram.run(
      [python, "-IB", "-c", Self.handshake], directory: workshop.folder.path)
    #expect(handshake.status == 0, "\(String(decoding: handshake.errors, as: UTF8.self))")
  }

  /// A TLS connection in memory: both sides trust the root alone and show their certificate.
  private static let handshake = """
    import ssl
    client = ssl.create_default_context(cafile="root.crt")
    server = ssl.create_default_context(ssl.Purpose.CLIENT_AUTH, cafile="root.crt")
    server.verify_mode = ssl.CERT_REQUIRED
    for side in client, server:
        side.load_cert_chain("node01/node01.crt", "node01/node01.key")
    there, back = ssl.MemoryBIO(), ssl.MemoryBIO()
    sides = [client.wrap_bio(back, there, server_hostname="node01"), server.wrap_bio(there, back, server_side=True)]
    open = list(sides)
    for _ in range(10):
        for side in list(open):
            try:
                side.do_handshake()
                open.remove(side)
            except ssl.SSLWantReadError:
                pass
    assert not open
    sides[0].write(b"hello")
    assert sides[1].read(5) == b"hello"
    assert sides[1].getpeercert()["issuer"][1][0][1] == "clients"
    """

  /// A chain that no program would accept, and what is said of it.
  struct Broken: CustomTestStringConvertible, Sendable {
    let testDescription: String
    let code: String
    let message: String
    var parents = ["root"]
    var limit = ""
    var rootDays = 3650
    var daysLater = 0
    /// The certificates in the CA's file; all in order where there are none.
    var file: [String] = []
    var damage: @Sendable (borrowing Workshop) throws -> Void = { _ in }
  }

  static let broken = [
    Broken(
      testDescription: "no parent", code: "CE041",
      message: "does not contain the certificate of CN=root,O=Acme, the CA that signed CN=clients,O=Acme",
      file: ["clients"]),
    Broken(
      testDescription: "a gap", code: "CE041",
      message: "does not contain the certificate of CN=middle,O=Acme",
      parents: ["root", "middle"], file: ["clients", "root"]),
    Broken(
      testDescription: "no root", code: "CE041",
      message: "does not contain the certificate of CN=root,O=Acme",
      parents: ["root", "middle"], file: ["clients", "middle"]),
    Broken(
      testDescription: "the root first", code: "CE020",
      message: "does not begin with the certificate of its private key",
      file: ["root", "clients"]),
    Broken(
      testDescription: "a root that allows no CA below it", code: "CE041",
      message: "path length constraint exceeded",
      limit: ",pathlen:0"),
    Broken(
      testDescription: "an expired root", code: "CE034",
      message: "contains CA CN=root,O=Acme, which expired 2 days ago",
      rootDays: 10, daysLater: 12),
    Broken(testDescription: "a damaged parent", code: "CE011", message: "is damaged") {
      let text = try $0.text("authorities/clients.crt")
      let start = try #require(text.ranges(of: "BEGIN CERTIFICATE-----\n").last)
      try $0.put(
        text.replacingCharacters(
          in: start.upperBound..<text.index(start.upperBound, offsetBy: 9), with: "MIIBADCCA"),
        "authorities/clients.crt", mode: 0o644)
    },
    Broken(
      testDescription: "the root of another company with the same name", code: "CE041",
      message: "does not contain the certificate of CN=root,O=Acme"
    ) {
      let made = try $0.openssl(
        "req", "-x509", "-newkey", "rsa:2048", "-nodes", "-keyout", "other.key", "-subj", "/O=Acme/CN=root",
        "-config",
        "req.cnf", "-days", "3650", "-addext", "basicConstraints=critical,CA:TRUE", "-out", "other.crt")
      #expect(made.status == 0, "\(made.output)")
      try $0.put($0.bytes("clients.crt") + $0.bytes("other.crt"), "authorities/clients.crt", mode: 0o644)
    },
  ]

  @Test(arguments: broken) func `a chain that leads nowhere signs nothing, and the reason is said`(
    chain: Broken
  ) throws {
    let workshop = try Workshop()
    var now = try make(workshop, parents: chain.parents, limit: chain.limit, rootDays: chain.rootDays)
    now += chain.daysLater * Workshop.day
    if !chain.file.isEmpty { try give(workshop, chain.file) }
    try chain.damage(workshop)
    let before = try workshop.snapshot()
    let result = try workshop.mint(Demo().request(), now: now)
    let found = result.report.diagnostics.filter { $0.message.hasPrefix("authorities/clients.crt") }
    #expect(found.map(\.code.description) == [chain.code])
    #expect(found.first?.message.contains(chain.message) == true, "\(found.map(\.message))")
    let help = found.first?.help ?? ""
    #expect(!help.isEmpty && (chain.code == "CE011" || !help.contains("delete")), "\(help)")
    #expect(try HostFile.status(workshop.path("node01/node01.crt")) == nil)
    let after = try workshop.snapshot()
    for (name, bytes) in before { #expect(after[name] == bytes, "\(name)") }
  }

  @Test func `a certificate without the intermediate CA that signed it is a warning`() throws {
    let workshop = try Workshop()
    let now = try make(workshop)
    try workshop.mint(Demo().request(), now: now)
    let text = try workshop.text("node01/node01.crt")
    let end = try #require(text.firstRange(of: "-----END CERTIFICATE-----\n")).upperBound
    try workshop.put(String(text[..<end]), "node01/node01.crt", mode: 0o644)
    #expect(try workshop.codes(Demo().request(), now: now) == ["CE038"])
  }

  @Test func `certificates end with the first CA above them that does`() throws {
    let workshop = try Workshop()
    let now = try make(workshop, rootDays: 100)
    #expect(
      try workshop.mint(Demo().request(), now: now).report.diagnostics.map(\.code.description) == ["CE042"])
    let root = try CertificateFacts(pem: workshop.bytes("root.crt"))
    #expect(try CertificateFacts(pem: workshop.bytes("node01/node01.crt")).notAfter == root.notAfter)
  }
}

extension String {
  /// How often it has a text.
  fileprivate func components(of text: String) -> Int { ranges(of: text).count }

  fileprivate func replacingCharacters(in range: Range<String.Index>, with text: String) -> String {
    self[..<range.lowerBound] + text + self[range.upperBound...]
  }
}
