import Host
import SeededRandom
import Testing

@testable import Profiles

/// The grammars against the patterns that editors get.
@Suite struct GrammarTests {
  /// Every scalar of the language, by what it expects.
  static let scalars: [String: ScalarType] = {
    var found: [String: ScalarType] = [:]
    func visit(_ type: SchemaType) {
      switch type {
      case .scalar(let scalar), .value(let scalar), .additive(let scalar): found[scalar.expected] = scalar
      case .content: break
      case .list(let element, _, _): visit(element)
      case .map(let key, let value):
        found[key.expected] = key
        // Overrides hold services, which are visited anyway.
        visit(value)
      case .object(let schema): for field in schema.fields { visit(field.type) }
      case .variants(let schemas): for schema in schemas { for field in schema.fields { visit(field.type) } }
      case .either(let short, let long):
        visit(short)
        visit(long)
      }
    }
    for kind in DocumentKind.allCases { visit(.object(kind.schema)) }
    for schema in ReferenceKeys.variants { visit(.object(schema)) }
    return found
  }()

  /// Words of all kinds; the samples are these and what becomes of them.
  private static let words = [
    "a", "0x0c", "node01", "my-node", "plasma.local", "0.1.0", "2025-12-12", "192.168.100.11", "fd00::1",
    "10.0.0.0/24",
    "52:54:00:00:01:01", "512MiB", "80GiB", "rest", "90s", "5min", "0640", "/etc/x/y.toml", "payloads/server",
    "../plasmacloud", "https://example.org/x", "man:x(1)", "/health?x=1", "chainfire.joined", "leader.api",
    "self#server", "LOG_LEVEL", "ProtectSystem", "true", "8080", "0", "-1", "65535", "x.y-z_0+",
    "_flaredb._tcp.plasma.local", "$6$example$" + String(repeating: "a", count: 86),
    "nixos-25.11", "25.11",
    "NixOS/nixpkgs", "0a0b0c0d", "687f05a9184cad4eaf905c48b63649e3a86f5433", "net.core.somaxconn",
    "console=ttyS0",
    "sha256-vZJZjLo513IeI8hjzHFc6TDezUd4uCE2Eq4SNO3DNNg=", "1024:4096", "infinity", "root", "_x", "lan",
    "web@1", "linux-image-amd64", "3f1e0a52-7a4b-4c39-9d5e-0a1b2c3d4e5f",
    "306c6ca7407560340797866e077e053627ad409277d1b9da58106fce4cf717cb", "membershipd-cluster", "",
    "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIB6tWyKlR4FX9iA6TyKWAi1EFEq8hX1zLPHAAkFCDZZ4 operator@example",
  ]

  private static let letters = Array("aZ09-_.:/@#+=% ~<\"'\\\n\t\u{e9}\u{2028}\u{0}")

  /// A word, or one with a few letters put in, taken out or doubled.
  private static func sample(_ random: inout some RandomNumberGenerator) -> String {
    var text = Array(words.randomElement(using: &random) ?? "")
    for _ in 0..<Int.random(in: 0...3, using: &random) {
      let place = Int.random(in: 0...text.count, using: &random)
      switch Int.random(in: 0...3, using: &random) {
      case 0: text.insert(letters.randomElement(using: &random) ?? "x", at: place)
      case 1: if place < text.count { text.remove(at: place) }
      case 2: if place < text.count { text[place] = letters.randomElement(using: &random) ?? "x" }
      default: text += text.prefix(40)
      }
    }
    return String(text)
  }

  /// An editor must not underline what the tool takes. `$IMAGEGEN_SAMPLES` is the number of random texts, by which
  /// `scripts/test soak profile-patterns` asks for more.
  @Test func patternsTakeWhatIsAccepted() throws {
    let count = HostEnvironment.value("IMAGEGEN_SAMPLES").flatMap { Int($0) } ?? 400
    let seed = SeededGenerator.seed
    var random = SeededGenerator(seed: seed)
    let samples = Self.words + (0..<count).map { _ in Self.sample(&random) }
    for (expected, scalar) in Self.scalars.sorted(by: { $0.key < $1.key }) where scalar.choices.isEmpty {
      guard let pattern = scalar.pattern else { continue }
      let expression = try Regex(pattern)
      let accepted = samples.filter(scalar.accepts)
      let refused = try accepted.first { try expression.firstMatch(in: $0) == nil }
      #expect(refused == nil, "\(pattern) does not take this, which is \(expected); seed \(seed)")
      #expect(!accepted.isEmpty, "no sample is \(expected)")
    }
  }

  @Test func `patterns take the other spellings of what is accepted`() throws {
    let paths = Self.words.flatMap { [$0, $0 + "/", "./" + $0, $0.replacing("/", with: "//"), $0 + "/."] }
    for (expected, scalar) in Self.scalars where scalar.acceptsBlockScalar {
      guard let pattern = scalar.valuePattern else { continue }
      let expression = try Regex(pattern)
      let accepted = paths.filter { scalar.accepts(scalar.canonicalForm(of: $0, isPlain: false)) }
      let refused = try accepted.flatMap { [$0, $0 + "\n"] }.first {
        try expression.firstMatch(in: $0) == nil
      }
      #expect(refused == nil, "\(pattern) does not take this, which is \(expected)")
    }
  }

  /// Whatever is accepted is one line of visible text, but for what is a whole file.
  @Test func nothingInvisibleIsAccepted() {
    for (expected, scalar) in Self.scalars.sorted(by: { $0.key < $1.key })
    where expected != Grammar.lines.expected {
      for bad in ["a\nb", "a\u{0}", "\u{202e}a", "a\u{2028}", "\u{feff}a", "a\u{7f}", "\u{85}"] {
        #expect(!scalar.accepts(bad), "\(expected) takes \(bad.debugDescription)")
      }
    }
  }

  @Test func choicesAreAccepted() {
    for scalar in Self.scalars.values where !scalar.choices.isEmpty {
      #expect(scalar.choices.allSatisfy(scalar.accepts))
      #expect(!scalar.accepts("none-of-these"))
    }
  }

  @Test(
    arguments: [
      ("1980-01-01", 315_532_800), ("2000-02-29", 951_782_400), ("2025-12-12", 1_765_497_600),
      ("2199-12-31", 7_258_032_000),
    ] as [(String, Int)]) func datesAreMidnights(_ text: String, _ epoch: Int)
  {
    #expect(ReleaseDay(text)?.epoch == epoch)
  }

  @Test(arguments: [
    "1979-12-31", "2200-01-01", "2025-02-29", "2100-02-29", "2025-13-01", "2025-1-1", "2025-12-12 ",
  ])
  func noDates(_ text: String) {
    #expect(ReleaseDay(text) == nil)
  }

  @Test(
    arguments: [
      "1.10", "0640", "+1", "-01", "0x1f", "0o17", "1e3", "1.", ".5", "-.5", ".inf", "-.Inf", ".nan",
      "NULL", "1.5e-3", "0.10", "00.5",
      "1.00", "0.12345678901234567",
    ])
  func readersDisagree(on text: String) {
    #expect(PlainScalar.isAmbiguous(text))
  }

  @Test(arguments: [
    "1", "-1", "0", "true", "false", "0.1.0", "1.2.3.4", "10s", "1_000", "e3", ".", "-", "x1", "0x", "a.b",
    "yes", "0.5", "-12.25", "1.0", "0.0005",
  ])
  func readersAgree(on text: String) {
    #expect(!PlainScalar.isAmbiguous(text))
  }

  @Test(
    arguments: [
      ("yes", "true"), ("Off", "false"), ("NO", "false"), ("y", "true"), ("1_000", "1000"), ("-1_0", "-10"),
      ("1:30", "90"), ("12:30:45", "45045"), ("0b101", "5"),
    ] as [(String, String)]) func `YAML 1.1 reads another value`(text: String, value: String)
  {
    #expect(PlainScalar.olderReading(of: text) == value)
  }

  @Test(arguments: [
    "yEs", "yesterday", "node", "x_1", "1:99", "52:54:00:00:01:01", "10.0.0.1:80", "::1", "_1", "2025-12-12",
    "0b", "",
  ])
  func `YAML 1.1 reads the same string`(text: String) {
    #expect(PlainScalar.olderReading(of: text) == nil)
  }

  @Test func `values that a program gets as written have their one spelling`() {
    for text in ["512MiB", "1GiB"] { #expect(Grammar.passedSize.accepts(text)) }
    for text in ["512M", "1 GiB", "1GB", "1.5GiB"] { #expect(!Grammar.passedSize.accepts(text)) }
    #expect(Grammar.passedDuration.accepts("90s") && !Grammar.passedDuration.accepts("1m"))
  }

  @Test func publicKeysAreWhole() {
    let key = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIB6tWyKlR4FX9iA6TyKWAi1EFEq8hX1zLPHAAkFCDZZ4"
    #expect(PublicKeyText.isWellFormed(key))
    #expect(PublicKeyText.isWellFormed(key + " a comment of several words"))
    #expect(!PublicKeyText.isWellFormed(String(key.dropLast())))
    #expect(!PublicKeyText.isWellFormed(String(key.dropLast(4))))
    #expect(!PublicKeyText.isWellFormed("ssh-rsa" + key.dropFirst(11)))
    #expect(!PublicKeyText.isWellFormed("ssh-ed25519"))
  }
}
