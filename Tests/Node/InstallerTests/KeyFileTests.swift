import BundleReading
import Bundles
import Host
import InstallerCalls
import Requirements
import SecretGeneration
import Testing

/// The files of keys.d as people and other systems write them.
@Suite(.requires(.openSSL)) struct KeyFileTests {
  private static let other = "0123456789abcdef"

  /// Ways to write a file of one line.
  static let spellings: [@Sendable (String) -> [UInt8]] = [
    { Array($0.utf8) }, { Array("\($0)\r\n".utf8) }, { Array("\u{FEFF}\($0)\n".utf8) },
    { Array("\n \t\n\($0)\n\n".utf8) }, { Array("\t\($0.replacing(" ", with: " \t"))  \n".utf8) },
    { Array("# Zoë's\n\($0)\t# laptop\n".utf8) }, { Array("# old Mac\r\($0)\r".utf8) },
    { Array("# one\n\u{FEFF}\($0)#two".utf8) },
    { [0xFF, 0xFE] + "\($0) # ë\r\n".utf16.flatMap { [UInt8($0 & 255), UInt8($0 >> 8)] } },
    { [0xFE, 0xFF] + "\($0)\n".utf16.flatMap { [UInt8($0 >> 8), UInt8($0 & 255)] } },
    { line in
      let words = line.split(separator: " ").map(String.init)
      return Array((words.prefix(2).map { $0.uppercased() } + words.dropFirst(2)).joined(separator: " ").utf8)
    },
  ]

  private func verify(_ demo: Demo, _ name: String, _ bytes: [UInt8]) throws -> Demo.Outcome {
    try HostFile.write(bytes, to: "\(demo.root)/\(TrustStore.folder)/\(name)", mode: 0o644)
    return demo.run("verify", try demo.write(Demo.draft(1).bytes(demo.signer), "release"))
  }

  private func line(_ demo: Demo) -> String {
    String(decoding: demo.signer.publicKey.line.dropLast(), as: UTF8.self)
  }

  @Test(arguments: spellings.indices) func `an untidy file means what a tidy one does`(index: Int) throws {
    let spell = Self.spellings[index]
    try Demo.with { demo in
      let key = demo.signer.publicKey
      #expect(ReleasePublicKey(line: spell(line(demo))) == key)
      #expect(try verify(demo, "release.pub", spell(line(demo))).status == 0)
      #expect(try verify(demo, "threshold", spell("2")).errors.contains("1 of 2 required signatures"))
      #expect(try verify(demo, "threshold", spell("1")).status == 0)
      #expect(try verify(demo, "revoked", spell(Self.other)).status == 0)
      for text in [key.identifier, line(demo), "\(Self.other) \(key.identifier)"] {
        let outcome = try verify(demo, "revoked", spell(text))
        #expect(outcome.status == 15 && outcome.errors.contains("which is revoked"), "\(outcome.errors)")
      }
    }
  }

  @Test(arguments: [
    ("revoked", "# leaked\r\n\r\n0123456789abcde\r\n", ":3: "), ("revoked", "\(other),\n", ":1: "),
    ("revoked", "\(other)\n\(other)0\n", ":2: "), ("revoked", "\(other) leaked\n", ":1: "),
    ("revoked", "release.pub\n", ":1: "), ("revoked", "ed25519 \(other)\n", ":1: "),
    ("revoked", "\0\0\0", ":1: "),
    ("threshold", "1\n2\n", ":2: "), ("threshold", "1 2\n", ":1: "), ("threshold", "# none\n", ": "),
    ("x.pub", "\n-----BEGIN PRIVATE KEY-----\n", ":2: "), ("x.pub", "", ": "),
  ])
  func `a line that is not understood refuses every bundle, with file and line`(
    name: String, text: String, place: String
  ) throws {
    try Demo.with { demo in
      let outcome = try verify(demo, name, Array(text.utf8))
      #expect(outcome.status == 15)
      #expect(outcome.errors.contains("[ND002]: /etc/imagegen/keys.d/\(name)\(place)"), "\(outcome.errors)")
    }
  }

  @Test func `a list of revoked keys that cannot be read refuses`() throws {
    try Demo.with { demo in
      let path = "\(demo.root)/\(TrustStore.folder)/revoked"
      let bundle = try demo.write(Demo.draft(1).bytes(demo.signer), "release")
      let spoilers: [() throws -> Void] = [
        { try HostFile.link(path, to: "missing") }, { try HostFile.makeDirectories(path, mode: 0o755) },
        { try HostFile.write([UInt8](repeating: 10, count: 2 << 20), to: path, mode: 0o644) },
      ]
      for spoil in spoilers {
        try spoil()
        let outcome = demo.run("verify", bundle)
        #expect(outcome.status == 15 && outcome.errors.contains("keys.d/revoked"), "\(outcome.errors)")
        try HostFile.removeTree(path)
      }
    }
  }

  @Test func `status lists trusted and revoked keys, or says why it cannot`() throws {
    try Demo.with { demo in
      let own = demo.signer.publicKey.identifier
      _ = try verify(demo, "revoked", Array(Self.other.uppercased().utf8))
      #expect(demo.run("status").output.hasSuffix("trusted keys: \(own)\nrevoked keys: \(Self.other)\n"))
      _ = try verify(demo, "revoked", Array(own.utf8))
      #expect(
        demo.run("status", "--json").output.contains(#""trusted":[],"revoked":["\#(own)"],"threshold":1"#))
      _ = try verify(demo, "revoked", Array("\nnone".utf8))
      let outcome = demo.run("status")
      #expect(outcome.status == 0 && !outcome.output.contains("trusted"))
      #expect(outcome.errors.contains("keys.d/revoked:2: "))
    }
  }
}
