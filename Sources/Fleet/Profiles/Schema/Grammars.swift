internal import Digests
internal import Encodings
internal import FleetModel

/// The scalar grammars of the language. Most are a model type's own initializer, so that what is
/// accepted and what is decoded cannot differ.
enum Grammar {
  static let text = ScalarType("a single-line string of at most 4096 bytes", listShorthand: .never) { text in
    text.utf8.count <= 4096
      && (text.utf8.allSatisfy { (32...126).contains($0) }
        || text.unicodeScalars.allSatisfy { !isInvisible($0) })
  }
  static let lines = ScalarType("a string of at most 65536 bytes", listShorthand: .never) {
    $0.utf8.count <= 65536
  }
  static let name: ParsedGrammar<Name> = ScalarType(
    "a name: a lower-case letter, then letters, digits and single hyphens, at most 63 characters",
    pattern: "^[a-z][a-z0-9]*(-[a-z0-9]+)*$", isUnique: true
  ) { Name($0) != nil }.parsed(by: Name.init)
  /// The last label has a letter: with digits alone the name would be read as an address (RFC 3696, 2).
  static let domain: ParsedGrammar<DomainName> = ScalarType(
    "a DNS name in lower case", pattern: "^[a-z0-9]([a-z0-9.-]*[a-z0-9])?$"
  ) { text in DomainName(text) != nil && !isNumber(text.split(separator: ".").last ?? "") }.parsed(
    by: DomainName.init)
  /// Leaves room for the longest host name in front.
  static let nodeDomain: ParsedGrammar<DomainName> = ScalarType(
    "a DNS name in lower case, at most 189 characters", pattern: "^[a-z0-9]([a-z0-9.-]*[a-z0-9])?$"
  ) { domain.accepts($0) && $0.utf8.count <= 189 }.parsed(by: DomainName.init)
  static let hostLabel: ParsedGrammar<DomainName> = ScalarType(
    "a host name without a domain, with at least one letter", pattern: "^[a-z0-9]([a-z0-9-]*[a-z0-9])?$"
  ) { text in
    DomainName(text) != nil && !text.contains(".") && text.utf8.count <= 63 && !isNumber(text[...])
  }.parsed(by: DomainName.init)
  static let account: ParsedGrammar<AccountName> = ScalarType("a user name", pattern: "^[a-z_][a-z0-9_-]*$") {
    AccountName($0) != nil
  }.parsed(by: AccountName.init)
  static let group: ParsedGrammar<AccountName> = ScalarType(
    "a group name", pattern: account.scalarType.pattern, isUnique: true, accepts: account.accepts
  ).parsed(by: AccountName.init)
  static let variable: ParsedGrammar<VariableName> = ScalarType(
    "a variable name: a letter or underscore, then letters, digits and underscores",
    pattern: "^[A-Za-z_][A-Za-z0-9_]*$"
  ) { VariableName($0) != nil }.parsed(by: VariableName.init)
  static let directive = ScalarType(
    "a systemd directive such as ProtectSystem", pattern: "^[A-Z][A-Za-z0-9]*$"
  ) { text in
    text.utf8.count <= 64 && (text.utf8.first.map { (65...90).contains($0) } ?? false)
      && text.utf8.allSatisfy {
        (65...90).contains($0) || (97...122).contains($0) || (48...57).contains($0)
      }
  }
  static let boolean: ParsedGrammar<Bool> = ScalarType("true or false", .boolean, aliases: booleanSpellings) {
    truth($0) != nil
  }.parsed(by: truth)

  /// The words for a boolean in YAML 1.1 and 1.2, each with its usual spelling.
  static let booleanSpellings: [String: String] = [
    "true": "true", "True": "true", "TRUE": "true", "false": "false", "False": "false", "FALSE": "false",
    "yes": "true", "Yes": "true", "YES": "true", "no": "false", "No": "false", "NO": "false",
    "on": "true", "On": "true", "ON": "true", "off": "false", "Off": "false", "OFF": "false",
  ]

  /// The spellings of YAML 1.2's core schema.
  static func truth(_ text: String) -> Bool? {
    switch text {
    case "true", "True", "TRUE": true
    case "false", "False", "FALSE": false
    default: nil
    }
  }

  /// Maps the spellings of `true` and `false` to the words that another program takes for them.
  static func truthAliases(true enabled: String, false disabled: String) -> [String: String] {
    Dictionary(
      uniqueKeysWithValues: booleanSpellings.keys.compactMap { word in
        truth(word).map { (word, $0 ? enabled : disabled) }
      })
  }

  static let address: ParsedGrammar<IPAddress> = ScalarType("an IPv4 or IPv6 address", isUnique: true) {
    IPAddress($0) != nil
  }.parsed(by: IPAddress.init)
  static let nodeAddress: ParsedGrammar<NodeAddress> = ScalarType(
    "an IPv4 or IPv6 address, dhcp or slaac", isUnique: true
  ) {
    NodeAddress($0) != nil
  }.parsed(by: NodeAddress.init)
  static let block: ParsedGrammar<AddressBlock> = ScalarType(
    "a network such as 192.168.100.0/24, with all host bits zero",
    help: { text in
      guard case .fixed(let address, let prefix?)? = NodeAddress(text) else { return nil }
      return "did you mean \(address.masked(to: prefix))/\(prefix)?"
    }, accepts: { AddressBlock($0) != nil }
  ).parsed(by: AddressBlock.init)
  static let host = ScalarType("a host name or an address", isUnique: true) {
    IPAddress($0) != nil || domain.accepts($0)
  }
  static let mac: ParsedGrammar<MACAddress> = ScalarType(
    "a MAC address such as 52:54:00:00:01:01",
    pattern: "^([0-9A-Fa-f]{2}([:-]?[0-9A-Fa-f]{2}){5}|[0-9A-Fa-f]{4}(\\.[0-9A-Fa-f]{4}){2})$", isUnique: true
  ) { MACAddress($0).map { $0.isUnicast && $0.bits != 0 } ?? false }.parsed(by: MACAddress.init)
  /// What `ByteCount` reads.
  static let sizePattern = "[0-9]+(\\.[0-9]+)? ?([BbKkMmGgTt]|[KkMmGgTt][Ii]?[Bb])"
  static let size: ParsedGrammar<ByteCount> = ScalarType(
    "a size such as 512MiB or 960GB", pattern: "^\(sizePattern)$"
  ) {
    ByteCount($0).map { $0.bytes > 0 } ?? false
  }.parsed(by: ByteCount.init)
  static let volumeSize = ScalarType(
    "a size such as 80GiB, rest or shared", pattern: "^(\(sizePattern)|rest|shared)$"
  ) { $0 == "rest" || $0 == "shared" || space.accepts($0) }
  /// For values that a program gets as written: it may know no other spelling.
  static let passedSize = ScalarType("a size in binary units such as 512MiB") { text in
    let digits = text.prefix { $0.isASCII && $0.isNumber }
    return size.accepts(text) && ["B", "KiB", "MiB", "GiB", "TiB"].contains(text[digits.endIndex...])
  }
  /// Nothing that ends a word of fstab or of a shell.
  static let mountOption = ScalarType(
    "a mount option such as noatime", pattern: "^[A-Za-z0-9_.:=/+-]+$", isUnique: true
  ) { text in
    (1...128).contains(text.utf8.count)
      && text.utf8.allSatisfy { isFileNameByte($0) || [47, 58, 61].contains($0) }
  }
  private static let durationPattern = "^([0-9]+(\\.[0-9]+)? ?[a-z]+ ?)+$"
  static let duration: ParsedGrammar<TimeSpan> = ScalarType(
    "a duration such as 90s, at most 366d", pattern: durationPattern
  ) { text in
    TimeSpan(text).map { $0.milliseconds <= longest } ?? false
  }.parsed(by: TimeSpan.init)
  /// For values that a program gets as written.
  static let passedDuration = ScalarType("a duration such as 90s, at most 366d") { text in
    let digits = text.prefix { $0.isASCII && $0.isNumber }
    return duration.accepts(text) && ["ms", "s", "min", "h", "d"].contains(text[digits.endIndex...])
  }
  /// systemd takes a time limit of zero for none at all (systemd.service(5)).
  static let limit: ParsedGrammar<TimeSpan> = ScalarType(
    "a duration such as 90s, greater than 0 and at most 366d", pattern: durationPattern
  ) { text in
    TimeSpan(text).map { (1...longest).contains($0.milliseconds) } ?? false
  }.parsed(by: TimeSpan.init)
  /// A node that nobody confirms goes back that much later.
  static let steadiness: ParsedGrammar<TimeSpan> = ScalarType(
    "a duration such as 5s, at most 1h", pattern: durationPattern
  ) { text in
    TimeSpan(text).map { $0 <= .seconds(3600) } ?? false
  }.parsed(by: TimeSpan.init)
  private static let longest = 366 * 86_400_000
  static let mode: ParsedGrammar<FileMode> = ScalarType(
    "octal permissions such as 0640", pattern: "^(0o?)?[0-7]{3}$"
  ) { FileMode($0) != nil }.parsed(by: FileMode.init)
  /// The path of a file. A final slash is refused, because it may mean a file inside that directory.
  static let path: ParsedGrammar<TargetPath> = ScalarType(
    "an absolute path", pattern: "^/[^ ]+$", isUnique: true, normalize: PathText.normalized,
    refusal: PathText.refusal
  ) { text in
    TargetPath(text) != nil && text.split(separator: "/").allSatisfy { $0.utf8.count <= 255 }
  }.parsed(by: TargetPath.init)
  static let directoryPath: ParsedGrammar<TargetPath> = ScalarType(
    path.scalarType.expected, pattern: path.scalarType.pattern, isUnique: true,
    normalize: PathText.normalizedDirectory,
    refusal: PathText.refusal, accepts: path.accepts
  ).parsed(by: TargetPath.init)
  /// The path of a file or a directory. It keeps a final slash until it is known which of the two it names.
  static let fileOrDirectoryPath: ScalarType = ScalarType(
    path.scalarType.expected, pattern: path.scalarType.pattern, normalize: PathText.normalized,
    refusal: PathText.refusal,
    accepts: { path.accepts($0.hasSuffix("/") ? String($0.dropLast()) : $0) })
  /// The rules for disks judge the path itself.
  static let mountPath: ScalarType = ScalarType(
    text.expected, normalize: PathText.normalizedDirectory, accepts: text.accepts)
  static let relativePath = ScalarType(
    "a path inside the fleet's directory", pattern: "^[^/ ][^ ]*$", normalize: PathText.normalizedDirectory,
    refusal: PathText.characterRefusal
  ) { TargetPath("/" + $0) != nil }
  static let sourcePath = ScalarType("a relative path such as ../..", pattern: "^[^/]") {
    !$0.isEmpty && $0.utf8.first != 47 && text.accepts($0)
  }
  static let innerPath = ScalarType(
    "a path inside the source, without wildcards", pattern: "^[^/]", isUnique: true,
    normalize: PathText.normalized
  ) {
    text.accepts($0) && !$0.contains("*")
      && TargetPath.root.holding($0.hasSuffix("/") ? String($0.dropLast()) : $0) != nil
  }
  static let statePath = ScalarType(
    "a path relative to /var/lib", pattern: relativePath.pattern, normalize: PathText.normalizedDirectory,
    refusal: PathText.characterRefusal, accepts: relativePath.accepts)
  static let sibling = ScalarType(
    "a relative path such as ../plasmacloud", pattern: "^[A-Za-z0-9_./-]+$",
    normalize: PathText.normalizedDirectory, refusal: PathText.characterRefusal
  ) { text in
    let parts = text.split(separator: "/", omittingEmptySubsequences: false)
    return text.utf8.count <= 1024
      && parts.allSatisfy { $0 == ".." || (fileName.accepts(String($0)) && !$0.contains("+")) }
  }
  static let fileName = ScalarType("a file name", pattern: "^[A-Za-z0-9_.+-]+$", isUnique: true) { text in
    text.utf8.count <= 255 && TargetPath("/" + text) != nil && text.utf8.allSatisfy(isFileNameByte)
  }
  static let directoryName: ScalarType = ScalarType(
    fileName.expected, pattern: "^[A-Za-z0-9_.+-][A-Za-z0-9_./+-]*$", normalize: PathText.normalizedDirectory,
    accepts: fileName.accepts)
  static let executable = ScalarType(
    "a file name, or a path in the payload's directory", pattern: "^[A-Za-z0-9_.+-]+(/+[A-Za-z0-9_.+-]+)*$",
    normalize: PathText.normalized
  ) { text in
    text.utf8.count <= 512
      && text.split(separator: "/", omittingEmptySubsequences: false).allSatisfy {
        fileName.accepts(String($0))
      }
  }
  static let unitName = ScalarType(
    "a unit name without its suffix", pattern: "^[A-Za-z0-9:_.@-]+$"
  ) { text in
    (1...200).contains(text.utf8.count)
      && text.utf8.allSatisfy {
        (65...90).contains($0) || (97...122).contains($0) || (48...58).contains($0)
          || [45, 46, 64, 95].contains($0)
      }
  }
  /// As it stands in front of `.service`, and of `@` where there are instances.
  static let serviceUnit = ScalarType(
    "a unit name without its suffix, such as membershipd-cluster", pattern: "^[A-Za-z0-9:_][A-Za-z0-9:_.-]*$"
  ) { text in
    unitName.accepts(text) && !text.contains("@") && text.utf8.first != 45 && text.utf8.first != 46
      && !hasUnitSuffix(text)
  }

  /// Returns whether a text is a unit's name, in which `systemd-escape` may have written bytes such as `\x2d`.
  static func isEscapedUnitName(_ text: String) -> Bool {
    let pieces = text.split(separator: "\\", omittingEmptySubsequences: false)
    let hasOnlyByteEscapes = pieces.dropFirst().allSatisfy { piece in
      piece.first == "x" && piece.dropFirst().prefix(2).count(where: "0123456789abcdef".contains) == 2
    }
    return hasOnlyByteEscapes && unitName.accepts(pieces.joined(separator: "_"))
  }

  static func hasUnitSuffix(_ text: String) -> Bool {
    [
      "service", "socket", "target", "timer", "mount", "automount", "path", "slice", "scope", "device",
      "swap",
    ]
    .contains { text.hasSuffix("." + $0) }
  }

  static let digest: ParsedGrammar<SHA256Digest> = ScalarType(
    "a SHA-256 digest: 64 hexadecimal digits", pattern: "^[0-9A-Fa-f]{64}$"
  ) { sha256($0) != nil }.parsed(by: sha256)
  /// Windows prints digests in capitals.
  static func sha256(_ text: String) -> SHA256Digest? { SHA256Digest(text.lowercased()) }
  static let version = ScalarType("a version such as 0.1.0", pattern: "^[0-9]+\\.[0-9]+\\.[0-9]+$") {
    isVersion($0)
  }
  /// The first is the earliest that FAT has, the last lies before the latest that ustar has.
  static let date = ScalarType(
    "a date from 1980 to 2199 such as 2025-12-12", pattern: "^[0-9]{4}-[0-9]{2}-[0-9]{2}$"
  ) {
    ReleaseDay($0) != nil
  }
  static let hostID = ScalarType("eight hexadecimal digits, not all zero", pattern: "^[0-9a-f]{8}$") {
    isHexadecimal($0, count: 8) && $0 != "00000000"
  }
  static let revision = ScalarType("a commit: 40 hexadecimal digits", pattern: "^[0-9a-f]{40}$") {
    isHexadecimal($0, count: 40)
  }
  static let narHash = ScalarType(
    "a NAR hash such as sha256-…=", pattern: "^sha256-[A-Za-z0-9+/]{43}=$"
  ) { text in
    text.hasPrefix("sha256-") && text.hasSuffix("=") && text.utf8.count == 51
      && text.utf8.dropFirst(7).dropLast().allSatisfy {
        (65...90).contains($0) || (97...122).contains($0) || (48...57).contains($0) || $0 == 43 || $0 == 47
      }
  }
  static let flakeAttribute = ScalarType(
    "a flake attribute such as plasmacloud#flaredb-server", pattern: "^[a-z][a-z0-9-]*#[A-Za-z0-9_.-]+$"
  ) { text in
    let parts = text.split(separator: "#", omittingEmptySubsequences: false)
    return parts.count == 2 && Name(String(parts[0])) != nil && fileName.accepts(String(parts[1]))
      && !parts[1].contains("+")
  }
  static let dependency: ParsedGrammar<DependencyName> = ScalarType(
    "a service, optionally with .started, .ready, .healthy or .joined, such as chainfire.joined",
    pattern: "^[a-z][a-z0-9-]*(\\.(started|ready|healthy|joined))?$", isUnique: true
  ) { DependencyName($0) != nil }.parsed(by: DependencyName.init)
  static let url = ScalarType("a URL", pattern: "^(https?|man|file|info):.+$") { text in
    text.utf8.allSatisfy { (33...126).contains($0) }
      && ["https://", "http://", "man:", "file:", "info:"].contains { text.hasPrefix($0) }
  }
  static let urlPath = ScalarType(
    "a path that starts with /", pattern: "^/", normalize: PathText.percentEncoded
  ) { text in
    text.hasPrefix("/") && text.utf8.count <= 1024 && text.utf8.allSatisfy { (33...126).contains($0) }
  }
  /// RFC 9110, 5.1, without the characters that nobody uses.
  static let headerName = ScalarType(
    "the name of an HTTP header", pattern: "^[A-Za-z0-9_-]+$", isUnique: true
  ) {
    text in
    (1...100).contains(text.utf8.count)
      && text.utf8.allSatisfy {
        (65...90).contains($0) || (97...122).contains($0) || (48...57).contains($0) || $0 == 45 || $0 == 95
      }
  }
  /// RFC 9110, 5.5, without bytes beyond ASCII. Servers drop spaces at either end.
  static let headerValue = ScalarType(
    "a header value: printable ASCII, without spaces at its ends", pattern: "^[!-~]([ -~]*[!-~])?$"
  ) { text in
    (1...4096).contains(text.utf8.count) && text.utf8.allSatisfy { (32...126).contains($0) }
      && text.utf8.first != 32 && text.utf8.last != 32
  }
  static let port: ParsedGrammar<Int> = integer(1...65535, "a port from 1 to 65535")

  static func integer(_ range: ClosedRange<Int>, _ expected: String) -> ParsedGrammar<Int> {
    ScalarType(expected, .integer, range: range) { text in
      decimal(text).map(range.contains) ?? false
    }.parsed(by: decimal)
  }

  static func choice(_ words: [String], aliases: [String: String] = [:]) -> ScalarType {
    ScalarType("one of " + words.joined(separator: ", "), choices: words, isUnique: true, aliases: aliases) {
      words.contains($0)
    }
  }

  /// Returns the grammar whose words are the raw values of the enum that the key's declaration names.
  static func cases<Word: RawRepresentable<String> & CaseIterable>() -> ParsedGrammar<Word> {
    choice(Word.allCases.map(\.rawValue)).parsed { Word(rawValue: $0) }
  }

  /// A whole number in decimal without sign games: `-1`, `0`, `42`, never `+1`, `01` or `0x1`.
  static func decimal(_ text: String) -> Int? {
    let digits = text.hasPrefix("-") ? text.dropFirst() : text[...]
    guard (1...18).contains(digits.utf8.count), digits.utf8.allSatisfy({ (48...57).contains($0) }),
      text == "0" || digits.utf8.first != 48
    else { return nil }
    return Int(text)
  }

  /// Characters that show nothing, end a line or turn the direction of what follows.
  private static func isInvisible(_ scalar: Unicode.Scalar) -> Bool {
    switch scalar.value {
    case 0..<0x20, 0x7f...0x9f, 0x200e...0x200f, 0x2028...0x202e, 0x2066...0x2069, 0xfeff: true
    default: false
    }
  }

  private static func isNumber(_ text: Substring) -> Bool {
    !text.isEmpty && text.utf8.allSatisfy { (48...57).contains($0) }
  }

  private static func isFileNameByte(_ byte: UInt8) -> Bool {
    (65...90).contains(byte) || (97...122).contains(byte) || (48...57).contains(byte)
      || [43, 45, 46, 95].contains(byte)
  }

  private static func isVersion(_ text: String) -> Bool {
    let parts = text.split(separator: ".", omittingEmptySubsequences: false)
    return parts.count == 3
      && parts.allSatisfy { part in (decimal(String(part)) ?? -1) >= 0 && part.utf8.count <= 9 }
  }

  private static func isHexadecimal(_ text: String, count: Int) -> Bool {
    text.utf8.count == count
      && text.utf8.allSatisfy { (48...57).contains($0) || (97...102).contains($0) }
  }
}

/// The day of a release, as `2025-12-12`, from 1980 to 2199.
public struct ReleaseDay {
  /// Seconds from 1970-01-01T00:00:00Z to its midnight.
  public let epoch: Int

  public init?(_ text: String) {
    let parts = text.split(separator: "-", omittingEmptySubsequences: false)
    guard parts.count == 3, parts.map(\.utf8.count) == [4, 2, 2],
      text.utf8.allSatisfy({ (48...57).contains($0) || $0 == 45 }),
      let year = Int(parts[0]), let month = Int(parts[1]), let day = Int(parts[2]),
      (1980...2199).contains(year), (1...12).contains(month),
      (1...CalendarDate.daysIn(month: month, of: year)).contains(day)
    else { return nil }
    epoch = CalendarDate(year: year, month: month, day: day).daysSince1970 * 86_400
  }
}

/// A word of `requires`, `wants` and `after`.
struct DependencyName {
  let service: Name
  let point: Dependency.Point?

  init?(_ text: String) {
    let parts = text.split(separator: ".", omittingEmptySubsequences: false)
    guard (1...2).contains(parts.count), let service = Name(String(parts[0])) else { return nil }
    self.service = service
    if parts.count == 2 {
      guard let point = Dependency.Point(rawValue: String(parts[1])) else { return nil }
      self.point = point
    } else {
      point = nil
    }
  }
}
