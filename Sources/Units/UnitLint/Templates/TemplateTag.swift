internal import Diagnostics
internal import SystemdUnits

/// The template languages whose conditions and loops the linter follows.
enum TemplateLanguage: Equatable {
  /// Twig, Liquid and Tera have tags like Jinja's, so only a suffix makes it certain.
  case jinja(isCertain: Bool)
  case go, erb, terraform

  init?(_ text: String, suffix: Substring) {
    func has(_ openings: [String], _ words: [String]) -> Bool {
      openings.contains { opening in
        words.contains { text.utf8.firstRange(of: (opening + $0 + " ").utf8) != nil }
      }
    }
    let isGo: Bool = has(["{{", "{{ ", "{{- "], ["if", "range", "with"])
    if ["j2", "jinja", "jinja2"].contains(suffix) {
      self = .jinja(isCertain: true)
    } else if has(["{%", "{% ", "{%- "], ["if", "for"]) {
      self = .jinja(isCertain: false)
    } else if has(["<% ", "<%- "], ["if", "unless"]) || suffix == "erb" {
      self = .erb
    } else if has(["%{", "%{ ", "%{~ "], ["if", "for"]) {
      self = .terraform
    } else if isGo {
      self = .go
    } else {
      return nil
    }
  }
}

/// What a condition or a loop asks. Two that differ only in a negation ask the same.
struct TemplateQuestion: Hashable {
  let text: String
  let isLoop: Bool

  /// The variables that it reads.
  var names: Set<Substring> {
    let words: Set<Substring> = [
      "and", "or", "not", "is", "in", "defined", "none", "default", "d", "bool", "int", "length", "true",
      "false",
      "True", "False", "eq", "ne", "Values", "nil", "empty", "string",
    ]
    let code: [Substring] = text.split(omittingEmptySubsequences: false) { $0 == "'" || $0 == "\"" }
      .enumerated()
      .filter { $0.offset.isMultiple(of: 2) }.map(\.element)
    return Set(code.flatMap { $0.split { !$0.isLetter && !$0.isNumber && $0 != "_" } }).subtracting(words)
      .filter { !$0.isDigits }
  }

  func sentence(_ answer: Bool) -> String {
    "`\(text)` is " + (isLoop ? (answer ? "not empty" : "empty") : answer ? "true" : "false")
  }
}

/// A tag, with what it means in any language.
struct TemplateTag {
  /// A question, and the answer that selects a branch.
  struct Test {
    let question: TemplateQuestion
    let answer: Bool

    init(loopOver items: Substring) {
      (question, answer) = (TemplateQuestion(text: Self.plain(items), isLoop: true), true)
    }

    init(_ condition: Substring, isNegated: Bool = false) {
      var (text, answer) = (
        Self.plain(condition).replacing(" | bool", with: "").replacing("|bool", with: ""), !isNegated
      )
      if ![" and ", " or ", "&&", "||"].contains(where: text.contains) {
        for start in ["not ", "!"] where text.hasPrefix(start) {
          (text, answer) = (String(text.dropFirst(start.count)), !answer)
        }
        for (negative, positive) in [
          (" is not ", " is "), (" is undefined", " is defined"), (" != ", " == "), (" not in ", " in "),
        ]
        where text.contains(negative) {
          (text, answer) = (text.replacing(negative, with: positive), !answer)
        }
      }
      (question, self.answer) = (TemplateQuestion(text: text, isLoop: false), answer)
    }

    private static func plain(_ text: Substring) -> String {
      text.split(whereSeparator: \.isWhitespace).joined(separator: " ")
    }
  }

  enum Meaning {
    /// Leaves a value that is not known.
    case value
    /// Leaves nothing.
    case nothing
    /// Starts a block that the word ends. Without a test, its text is always there, or never if it is only defined.
    case start(end: String, Test?, isDefinition: Bool = false)
    /// Without a test, `else`.
    case branch(Test?)
    case end(String)
    /// The linter does not know what it does.
    case unknown
    /// No template of its language may have it.
    case broken(message: String, help: String)
  }

  let range: Range<Int>
  let meaning: Meaning
  /// Whether it removes the spaces and line breaks before it, and after it.
  var trims: (before: Bool, after: Bool) = (false, false)
  /// Whether Jinja's `trim_blocks` removes the line break after it.
  var isStatement: Bool = false
}

/// Finds the tags of a template. Nothing in them is evaluated.
struct TagScanner {
  private let bytes: [UInt8]
  private let language: TemplateLanguage
  private var position: Int = 0

  static func tags(in bytes: [UInt8], _ language: TemplateLanguage) -> [TemplateTag] {
    var scanner: TagScanner = TagScanner(bytes: bytes, language: language)
    var tags: [TemplateTag] = []
    while let tag = scanner.next() {
      tags.append(tag)
      if case .broken = tag.meaning { break }
      if case .start("endraw", _, _) = tag.meaning { scanner.skipRaw() }
    }
    return tags
  }

  private var delimiters: [(opening: String, closing: String)] {
    switch language {
    case .jinja: [("{{", "}}"), ("{%", "%}"), ("{#", "#}")]
    case .go: [("{{", "}}")]
    case .erb: [("<%", "%>")]
    case .terraform: [("%{", "}")]
    }
  }

  private mutating func skipRaw() {
    while let start = bytes[position...].firstRange(of: "{%".utf8) {
      let word = bytes[start.upperBound...].drop { $0 <= 0x20 || "-+".utf8.contains($0) }
      if word.starts(with: "endraw".utf8) { return position = start.lowerBound }
      position = start.upperBound
    }
    position = bytes.count
  }

  private mutating func next() -> TemplateTag? {
    let delimiters = self.delimiters
    let first: UInt8? = delimiters[0].opening.utf8.first
    while let start = bytes[position...].firstIndex(where: { $0 == first }) {
      position = start + 1
      guard
        let (opening, closing) = delimiters.first(where: { bytes[start...].starts(with: $0.opening.utf8) })
      else {
        continue
      }
      guard let end = end(of: closing, from: start + 2) else {
        return TemplateTag(
          range: start..<start + 2,
          meaning: .broken(
            message: "this \(opening) is not closed",
            help: "close it with \(closing)"
              + (language == .go ? "" : ", or put text between {% raw %} and {% endraw %}")))
      }
      position = end + closing.utf8.count
      let inside: String = String(decoding: bytes[start + 2..<end], as: UTF8.self)
      let isMark: (Character) -> Bool = { $0.isWhitespace || "-+~".contains($0) }
      var code: Substring = inside.drop(while: isMark)
      while code.last.map(isMark) == true { code.removeLast() }
      var tag: TemplateTag = TemplateTag(range: start..<position, meaning: meaning(of: code, after: opening))
      guard language != .erb, language != .terraform else { return tag }
      tag.trims = (inside.hasPrefix("-"), inside.hasSuffix("-"))
      tag.isStatement = opening != "{{" && !inside.hasSuffix("+")
      return tag
    }
    return nil
  }

  /// Jinja's code has strings and braces, in which nothing closes the tag.
  private func end(of closing: String, from start: Int) -> Int? {
    guard case .jinja = language, closing != "#}" else {
      return bytes[start...].firstRange(of: closing.utf8)?.lowerBound
    }
    var (index, depth): (Int, Int) = (start, 0)
    var quote: UInt8?
    while index < bytes.count {
      let byte: UInt8 = bytes[index]
      if quote != nil {
        if byte == quote { quote = nil } else if byte == UInt8(ascii: "\\") { index += 1 }
      } else if depth == 0, bytes[index...].starts(with: closing.utf8) {
        return index
      } else if "\"'".utf8.contains(byte) {
        quote = byte
      } else if byte == UInt8(ascii: "{") {
        depth += 1
      } else if byte == UInt8(ascii: "}") {
        if depth == 0 { return nil }
        depth -= 1
      }
      index += 1
    }
    return nil
  }

  private func meaning(of code: Substring, after opening: String) -> TemplateTag.Meaning {
    let word: Substring = code.prefix { $0.isLetter || $0 == "_" }
    let rest: Substring = code.dropFirst(word.count).drop(while: \.isWhitespace)
    switch language {
    case .jinja where opening == "{#": return .nothing
    case .jinja where opening == "{{":
      guard code.hasPrefix(".") else { return .value }
      return .broken(
        message: "Jinja cannot read this tag, which is written for another program",
        help: "put it between {% raw %} and {% endraw %}")
    case .jinja, .terraform: return Self.statement(word, rest)
    case .go: return code.hasPrefix("/*") ? .nothing : Self.action(word, rest, in: code)
    case .erb:
      return code.hasPrefix("#") ? .nothing : code.hasPrefix("=") ? .value : Self.ruby(word, rest, in: code)
    }
  }

  private static func statement(_ word: Substring, _ rest: Substring) -> TemplateTag.Meaning {
    let ends: [String] = ["if", "for", "raw", "block", "filter", "with", "macro", "set", "call"].map {
      "end" + $0
    }
    switch word {
    case "if": return .start(end: "endif", .init(rest))
    case "for":
      return .start(
        end: "endfor", .init(loopOver: rest.firstRange(of: " in ").map { rest[$0.upperBound...] } ?? rest))
    case "elif": return .branch(.init(rest))
    case "else" where rest.hasPrefix("if"), "elseif", "elsif":
      return .broken(message: "Jinja does not have this tag", help: "write elif")
    case "else": return .branch(nil)
    case "raw", "block", "with": return .start(end: "end" + word, nil)
    case "set" where rest.prefix { $0 != "|" }.contains("="), "import", "from", "do": return .nothing
    case "macro", "set": return .start(end: "end" + word, nil, isDefinition: true)
    case "include": return .value
    case "end" where !rest.isEmpty:
      return .broken(message: "Jinja does not have this tag", help: "write end\(rest)")
    case _ where ends.contains(String(word)): return .end(String(word))
    case _ where ["filter", "call", "extends"].contains(word): return .unknown
    default:
      // Extensions bring tags of their own.
      let meant: String? = Suggestion.nearest(to: String(word), in: ["endif", "endfor", "else", "elif"])
      return meant.map {
        .broken(message: "Jinja does not have the tag \(word)", help: "did you mean \($0)?")
      } ?? .unknown
    }
  }

  private static func action(_ word: Substring, _ rest: Substring, in code: Substring) -> TemplateTag.Meaning
  {
    switch word {
    case "if", "with": .start(end: "end", .init(rest))
    case "range":
      .start(end: "end", .init(loopOver: rest.firstRange(of: ":=").map { rest[$0.upperBound...] } ?? rest))
    case "define": .start(end: "end", nil, isDefinition: true)
    case "block": .start(end: "end", nil)
    case "else": .branch(rest.isEmpty ? nil : .init(rest.drop(while: \.isLetter)))
    case "end": .end("end")
    default: code.hasPrefix("$") && code.contains("=") ? .nothing : .value
    }
  }

  private static func ruby(_ word: Substring, _ rest: Substring, in code: Substring) -> TemplateTag.Meaning {
    guard !code.contains(where: { $0.isNewline || $0 == ";" || $0 == "{" }) else { return .unknown }
    switch word {
    case "if", "unless": return .start(end: "end", .init(rest, isNegated: word == "unless"))
    case "elsif": return .branch(.init(rest))
    case "else": return .branch(nil)
    case "end": return .end("end")
    default:
      return code.firstRange(of: ".each").map { .start(end: "end", .init(loopOver: code[..<$0.lowerBound])) }
        ?? .unknown
    }
  }
}
