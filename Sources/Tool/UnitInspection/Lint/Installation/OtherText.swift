internal import Diagnostics
internal import SystemdUnits

/// A file of a project that may change or start its units: a Makefile, a script, a playbook or a loose drop-in.
struct OtherText: Sendable {
  /// Absolute.
  let path: String
  let name: String
  let text: String

  private static let suffixes: Set<Substring> = [
    "am", "bash", "bb", "bbappend", "build", "cmake", "conf", "desktop", "ebuild", "inc", "install", "mk",
    "netdev", "nix", "override", "postinst", "pp", "rules", "sh", "sls", "spec", "tmpfiles", "yaml", "yml",
  ]
  private static let programSuffixes: Set<Substring> = [
    "go", "js", "lua", "php", "pl", "py", "rb", "rs", "ts",
  ]

  /// Manuals are left out, because a command in them is not run.
  static func mayBe(_ file: String) -> Bool {
    let parts: [Substring] = UnitSourceNames.withoutTemplateSuffixes(file).split { $0 == "." || $0 == "#" }
    return parts.count == 1 && (file.contains(where: \.isLowercase) || file.hasSuffix("BUILD"))
      || parts.dropFirst().contains { suffixes.contains($0) || programSuffixes.contains($0) }
      || ["Makefile", "CMakeLists"].contains(parts.first)
  }

  /// Whether it is the source of a program, which may name a unit in one file and start it in another.
  var isProgram: Bool { name.pieces(at: ".").last.map(Self.programSuffixes.contains) ?? false }

  func has(_ part: String) -> Bool { text.utf8.contains(run: part.utf8) }

  /// Returns whether a line that is no comment has these words, however many blanks are between them.
  func has(words: String) -> Bool {
    has(words.spaceSeparatedWords.last ?? words)
      && lines.contains { $0.spaceSeparatedWords.joined(separator: " ").has(words: words) }
  }

  /// Without their indentation, and without comments.
  var lines: [String] {
    text.utf8.split(separator: 0x0a).map { line in String(Substring(line.drop { $0 <= 0x20 })) }.filter {
      !$0.hasPrefix("#")
    }
  }

  /// The commands of a script, or the list items of a playbook, each on one line.
  var steps: [String] {
    let isYAML = name.hasSuffix(".yml") || name.hasSuffix(".yaml")
    var steps: [String] = []
    for line in lines {
      if !steps.isEmpty, isYAML ? !line.hasPrefix("- ") : steps[steps.count - 1].hasSuffix("\\") {
        steps[steps.count - 1] += " " + line
      } else {
        steps.append(line)
      }
    }
    return steps
  }

  /// The settings of units in it, also where a script writes them.
  var settings: [UnitSetting] {
    let own: [String] = lines.filter {
      !$0.hasPrefix("[") || $0.dropFirst().allSatisfy { $0.isLetter || $0 == "]" }
    }
    let source: UnitSource = UnitSource(Array(own.joined(separator: "\n").utf8), source: SourceID(index: 0))
    return UnitFragment(path: name, source: source).settings.filter { $0.directive != nil }
  }

  /// The texts that it replaces with `s,WORD,…,` of sed or Perl, or with `.replace("WORD", …)`.
  var replaced: [String] {
    guard ["sed", "SED", "perl", ".replace("].contains(where: has(_:)) else { return [] }
    return lines.flatMap { Self.patterns(in: Array($0.utf8)) }.map { pattern in
      // make writes `$$` for `$`.
      pattern.replacing("$$", with: "$").replacing("\\b", with: "").filter { !"\\[]^".contains($0) }
    }
  }

  private static func patterns(in line: [UInt8]) -> [String] {
    var found: [String] = []
    for start in line.indices.dropLast()
    where line[start] == UInt8(ascii: "s") || line[start] == UInt8(ascii: "(") {
      let mark: UInt8 = line[start + 1]
      let isCall: Bool = line[start] == UInt8(ascii: "(")
      let opens: Bool =
        isCall
        ? "\"'".utf8.contains(mark) && line[..<start].suffix(8).elementsEqual(".replace".utf8)
        : "/,|:#!@%+;~=^?&*_".utf8.contains(mark) && (start == 0 || " \t\"';{".utf8.contains(line[start - 1]))
      guard opens else { continue }
      let parts: [ArraySlice<UInt8>] = line[(start + 2)...].split(
        separator: mark, maxSplits: 2, omittingEmptySubsequences: false)
      if parts.count > (isCall ? 1 : 2) { found.append(String(decoding: parts[0], as: UTF8.self)) }
    }
    return found
  }
}

extension String {
  /// Whether a text is in this one, and is not just a part of a longer name or of a variable.
  func has(words: String) -> Bool {
    guard utf8.contains(run: words.utf8) else { return false }
    let isName: (Character?) -> Bool = { $0.map { $0.isLetter || $0.isNumber || "_$".contains($0) } ?? false }
    return ranges(of: words).contains { range in
      !(isName(words.first) && isName(self[..<range.lowerBound].last))
        && !(isName(words.last) && isName(self[range.upperBound...].first))
    }
  }
}
