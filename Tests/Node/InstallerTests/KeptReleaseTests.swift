import Bundles
import Digests
import Encodings
import Host
import Requirements
import Testing

/// The releases that a node keeps, and the way back to them.
@Suite struct KeptReleaseTests {
  private static let key = "opt/demo/secrets/key"

  private func install(_ versions: ClosedRange<Int>, _ demo: Demo, _ options: String...) throws {
    for version in versions {
      let bundle = try demo.write(Demo.draft(version).bytes(demo.signer), "release")
      let outcome = demo.run(["install", bundle, "--secrets", demo.secrets, "--no-start"] + options)
      try #require(outcome.status == 0, "\(outcome.errors)")
    }
  }

  private func answer(_ verb: String, _ demo: Demo) throws -> JSONValue {
    try JSONReader.parse(Array(demo.run(verb, "--json").output.utf8.dropLast()))
  }

  private func kept(_ demo: Demo) throws -> [KeptRelease] {
    try answer("releases", demo)["releases"]?.elements?.map { KeptRelease($0) } ?? []
  }

  /// The active one, then the kept ones.
  private func sequences(_ demo: Demo) throws -> [Int] {
    try [answer("status", demo)["sequence"]?.number ?? 0] + kept(demo).map(\.sequence)
  }

  @Test(.requires(.openSSL)) func `the floor of a staged release is synced before it counts`() throws {
    try Demo.with { demo in
      try install(1...1, demo)
      let bundle = try demo.write(Demo.draft(2).bytes(demo.signer), "release")
      try #require(demo.run("stage", bundle).status == 0)
      let calls = LabCalls()
      let outcome = demo.run(["install", bundle, "--secrets", demo.secrets, "--no-start"], calls: calls)
      try #require(outcome.status == 0, "\(outcome.errors)")
      let steps = calls.changes.compactMap { change in
        switch change {
        case .sync("etc/imagegen/floor.new"): "sync"
        case .rename("etc/imagegen/floor.new", _): "rename"
        default: nil as String?
        }
      }
      #expect(steps == ["sync", "rename"])
    }
  }

  @Test(.requires(.openSSL)) func `a node returns to any of three releases, and keeps its floor`() throws {
    try Demo.with { demo in
      try install(1...5, demo)
      #expect(try sequences(demo) == [5, 4, 3, 2])
      #expect(demo.run("rollback", "--to", "0.1.0").status == 29)
      for (version, expected) in [
        ("0.2.0", [2, 5, 4, 3]), ("0.2.0", [2, 5, 4, 3]), ("0.4.0", [4, 2, 5, 3]),
      ] {
        #expect(demo.run("rollback", "--to", version, "--no-start").status == 0)
        #expect(try sequences(demo) == expected)
        #expect(demo.run("attest").status == 0)
      }
      #expect(try answer("status", demo)["floor"]?.number == 5)
      #expect(try HostFile.list(demo.root + "/var/lib/imagegen/releases").count == 4)
      try install(6...6, demo)
      #expect(demo.run("gc").status == 0)
      #expect(try sequences(demo) == [6, 4])
    }
  }

  @Test(.requires(.openSSL), arguments: [[], ["--for-good"], ["--to", "0.2.0"]])
  func `a rollback after new secrets goes back a release, and keeps them`(options: [String]) throws {
    try Demo.with { demo in
      try install(1...3, demo)
      try HostFile.write([1], to: "\(demo.secrets)/\(Self.key)", mode: 0o600)
      try install(3...3, demo)
      #expect(try kept(demo).map(\.replacedSecrets) == [["/" + Self.key], ["/" + Self.key]])
      #expect(demo.run(["rollback", "--no-start"] + options).status == 0)
      #expect(try sequences(demo).first == 2)
      let files = try HostFile.target(of: demo.root + "/etc/imagegen/current/files")
      #expect(try HostFile.read("\(demo.root)\(files)/\(Self.key)", limit: 100) == [1])
    }
  }

  @Test(.requires(.openSSL))
  func `a one-way task bars the way back, also once the profile has dropped it`() throws {
    try Demo.with { demo in
      for version in 1...4 {
        var draft = Demo.draft(version)
        if (2...3).contains(version) {
          draft.add("etc/imagegen/tasks/demo.migrate", "the same\n")
          draft.manifest.host.oneWayTasks = ["etc/imagegen/tasks/demo.migrate"]
        }
        let bundle = try demo.write(draft.bytes(demo.signer), "release")
        try #require(demo.run("install", bundle, "--secrets", demo.secrets, "--no-start").status == 0)
      }
      #expect(try kept(demo).map(\.oneWayTasks) == [[], [], ["demo.migrate"]])
      let refused = demo.run("rollback", "--to", "0.1.0", "--no-start")
      #expect(refused.status != 0 && refused.errors.contains("ND049"), "\(refused)")
      #expect(try sequences(demo).first == 4)
      for words in [["0.2.0"], ["0.1.0", "--skip", "ND049"], ["0.3.0"]] {
        #expect(demo.run(["rollback", "--no-start", "--to"] + words).status == 0, "\(words)")
      }
    }
  }

  @Test(.requires(.openSSL))
  func `a removed key returns only with a waiver, or when its removal is not confirmed`() throws {
    try Demo.with { demo in
      var first = Demo.draft(1)
      first.manifest.host.logins = [.init(user: "demo", key: "AAAA", label: "laptop")]
      let bundle = try demo.write(first.bytes(demo.signer), "release")
      try #require(demo.run("install", bundle, "--secrets", demo.secrets, "--no-start").status == 0)
      try install(2...2, demo, "--confirm-within", "60")
      #expect(demo.run("rollback", "--if-unconfirmed", "--no-start").status == 0)
      try install(2...2, demo)
      #expect(demo.run("rollback", "--no-start").errors.contains("ND051"))
      #expect(try sequences(demo).first == 2)
      #expect(demo.run("rollback", "--no-start", "--skip", "ND051").status == 0)
    }
  }

  @Test(.requires(.openSSL)) func `what is not confirmed costs no kept release`() throws {
    try Demo.with { demo in
      try install(1...4, demo)
      try install(5...5, demo, "--confirm-within", "60")
      #expect(demo.run("rollback", "--to", "0.2.0", "--confirm-within", "60", "--no-start").status == 0)
      #expect(try sequences(demo) == [2, 4, 3, 1])
      #expect(demo.run("rollback", "--if-unconfirmed", "--no-start").status == 0)
      #expect(try sequences(demo) == [4, 3, 2, 1])
    }
  }

  @Test(.requires(.openSSL)) func `a node does not return to a release that is damaged or revoked`() throws {
    try Demo.with { demo in
      try install(1...3, demo)
      try HostFile.removeTree("\(demo.root)/var/lib/imagegen/releases/\(demo.digests[0])/files/opt/demo/bin")
      #expect(try kept(demo).map { $0.problem != nil } == [false, true])
      #expect(demo.run("rollback", "--to", "0.1.0").status == ExitCode.digest.rawValue)
      let key = try #require(try answer("status", demo)["keys"]?["trusted"]?.elements?.first?.text)
      try HostFile.write(Array(key.utf8), to: demo.root + "/etc/imagegen/keys.d/revoked", mode: 0o644)
      #expect(demo.run("rollback", "--to", "0.2.0").status == ExitCode.key.rawValue)
      #expect(try sequences(demo) == [3, 2, 1])
    }
  }

  @Test func `a renewed certificate is not other content`() {
    var manifest = Demo.draft(1).manifest
    let content = manifest.content
    manifest.secrets[0].fingerprint = SHA256.digest(of: [1])
    #expect(manifest.content == content)
    manifest.files[0].mode = 0o700
    #expect(manifest.content != content)
  }
}
