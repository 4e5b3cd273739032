/// Splits Nix source into tokens, and drops comments and the white space between tokens.
///
/// It accepts any bytes, takes linear time and does not recurse.
public struct NixTokenizer {
  /// A string, comment or bracket that is never closed, or a bracket that closes nothing.
  public struct Problem: Hashable, Sendable {
    public let offset: Int
    public let message: String
  }

  private enum Construct: Equatable {
    case bracket(closedBy: UInt8)
    case string, indentedString, path
  }

  private static let keywords: Set<String> = [
    "assert", "else", "if", "in", "inherit", "let", "rec", "then", "with",
  ]
  private static let longSymbols: [String] = [
    "...", "==", "!=", "<=", ">=", "&&", "||", "->", "//", "++", "|>", "<|",
  ]

  public private(set) var tokens: [NixToken] = []
  public private(set) var problem: Problem?

  private let bytes: [UInt8]
  private var offset: Int = 0
  private var openConstructs: [(construct: Construct, opening: Range<Int>)] = []
  /// The ends of the last look-aheads. Without them, each name in `a.b.c` would scan the rest of the chain again.
  private var endOfPathCharacters: Int = 0
  private var endOfSchemeCharacters: Int = 0

  public init(_ bytes: [UInt8]) {
    self.bytes = bytes
    while problem == nil, offset < bytes.count || openConstructs.last?.construct == .path {
      switch openConstructs.last?.construct {
      case .string: readString()
      case .indentedString: readIndentedString()
      case .path: readRestOfPath()
      case .bracket, nil: readCode()
      }
    }
    if problem == nil, let opening = openConstructs.last?.opening {
      let message = "\(String(decoding: bytes[opening], as: UTF8.self)) is never closed"
      problem = Problem(offset: opening.lowerBound, message: message)
    }
  }

  // MARK: Reading bytes

  /// Returns the byte at an offset, or 0 beyond the end.
  private func byte(at position: Int) -> UInt8 { position < bytes.count ? bytes[position] : 0 }

  private func has(_ text: String, at position: Int) -> Bool {
    var next = position
    for expected in text.utf8 {
      guard byte(at: next) == expected else { return false }
      next += 1
    }
    return true
  }

  private func endOfRun(from start: Int, where belongs: (UInt8) -> Bool) -> Int {
    var end = start
    while end < bytes.count, belongs(bytes[end]) { end += 1 }
    return end
  }

  private mutating func emit(_ kind: NixToken.Kind, upTo end: Int) {
    let limit = min(end, bytes.count)
    if kind != .text || limit > offset { tokens.append(NixToken(kind, bytes[offset..<limit])) }
    offset = limit
  }

  private mutating func open(_ construct: Construct, length: Int, as kind: NixToken.Kind = .symbol) {
    openConstructs.append((construct, offset..<offset + length))
    emit(kind, upTo: offset + length)
  }

  private mutating func close(length: Int, as kind: NixToken.Kind = .symbol) {
    openConstructs.removeLast()
    emit(kind, upTo: offset + length)
  }

  private mutating func openInterpolation() { open(.bracket(closedBy: UInt8(ascii: "}")), length: 2) }

  private mutating func fail(_ message: String) {
    problem = Problem(offset: offset, message: message)
    emit(.invalid, upTo: bytes.count)
  }

  // MARK: Strings and interpolated paths

  private mutating func readString() {
    var end = offset
    while end < bytes.count, bytes[end] != UInt8(ascii: "\""), !has("${", at: end) {
      end += bytes[end] == UInt8(ascii: "\\") || has("$$", at: end) ? 2 : 1
    }
    finishText(at: end, closingLength: 1)
  }

  private mutating func readIndentedString() {
    var end = offset
    while end < bytes.count, !has("${", at: end) {
      if !has("''", at: end) {
        end += has("$$", at: end) ? 2 : 1
      } else if has("$", at: end + 2) || has("'", at: end + 2) {
        end += 3
      } else if has("\\", at: end + 2) {
        end += 4
      } else {
        break
      }
    }
    finishText(at: end, closingLength: 2)
  }

  private mutating func finishText(at end: Int, closingLength: Int) {
    emit(.text, upTo: end)
    if has("${", at: offset) {
      openInterpolation()
    } else if offset < bytes.count {
      close(length: closingLength)
    }
  }

  private mutating func readRestOfPath() {
    emit(.text, upTo: endOfRun(from: offset, where: \.isPathCharacterOrSlash))
    if has("${", at: offset) { openInterpolation() } else { close(length: 0, as: .pathEnd) }
  }

  // MARK: Code

  private mutating func readCode() {
    let first = bytes[offset]
    switch Unicode.Scalar(first) {
    case " ", "\t", "\r", "\n": offset += 1
    case "#": offset = endOfRun(from: offset) { $0 != UInt8(ascii: "\n") && $0 != UInt8(ascii: "\r") }
    case "/" where has("/*", at: offset): skipBlockComment()
    case "\"": open(.string, length: 1)
    case "'" where has("''", at: offset): open(.indentedString, length: 2)
    case "$" where has("${", at: offset): openInterpolation()
    case "{": open(.bracket(closedBy: UInt8(ascii: "}")), length: 1)
    case "[": open(.bracket(closedBy: UInt8(ascii: "]")), length: 1)
    case "(": open(.bracket(closedBy: UInt8(ascii: ")")), length: 1)
    case "}", "]", ")":
      if openConstructs.last?.construct == .bracket(closedBy: first) {
        close(length: 1)
      } else {
        fail("\(Unicode.Scalar(first)) closes nothing")
      }
    default:
      // Nix takes the longest match, and these are in the order that gives it.
      if readPath() || readURI() || readSearchPath() || readIdentifier() || readNumber() { return }
      let length = Self.longSymbols.first { has($0, at: offset) }?.utf8.count ?? 1
      let isSymbol = length > 1 || "=;:,.?@!<>+-*/".utf8.contains(first)
      emit(isSymbol ? .symbol : .invalid, upTo: offset + length)
    }
  }

  private mutating func skipBlockComment() {
    var end = offset + 2
    while end < bytes.count, !has("*/", at: end) { end += 1 }
    if end < bytes.count { offset = end + 2 } else { fail("/* is never closed") }
  }

  private mutating func readPath() -> Bool {
    if endOfPathCharacters <= offset {
      endOfPathCharacters = endOfRun(from: offset, where: \.isPathCharacter)
    }
    let slash = has("~", at: offset) ? offset + 1 : endOfPathCharacters
    guard has("/", at: slash), byte(at: slash + 1).isPathCharacter || has("${", at: slash + 1) else {
      return false
    }
    let end = endOfRun(from: slash, where: \.isPathCharacterOrSlash)
    if has("${", at: end) {
      open(.path, length: end - offset, as: .pathStart)
    } else {
      emit(.path, upTo: end)
    }
    return true
  }

  private mutating func readURI() -> Bool {
    guard bytes[offset].isLetter else { return false }
    if endOfSchemeCharacters <= offset {
      endOfSchemeCharacters = endOfRun(from: offset) { $0.isPathCharacter && $0 != UInt8(ascii: "_") }
    }
    let colon = endOfSchemeCharacters
    guard has(":", at: colon), byte(at: colon + 1).isURICharacter else { return false }
    emit(.uri, upTo: endOfRun(from: colon, where: \.isURICharacter))
    return true
  }

  private mutating func readSearchPath() -> Bool {
    guard has("<", at: offset), byte(at: offset + 1).isPathCharacter else { return false }
    let end = endOfRun(from: offset + 1, where: \.isPathCharacterOrSlash)
    guard has(">", at: end) else { return false }
    emit(.searchPath, upTo: end + 1)
    return true
  }

  private mutating func readIdentifier() -> Bool {
    guard bytes[offset].isLetter || has("_", at: offset) else { return false }
    let end = endOfRun(from: offset, where: \.isIdentifierCharacter)
    let isKeyword = Self.keywords.contains(String(decoding: bytes[offset..<end], as: UTF8.self))
    emit(isKeyword ? .keyword : .identifier, upTo: end)
    return true
  }

  private mutating func readNumber() -> Bool {
    var end = endOfRun(from: offset, where: \.isDigit)
    let needsFraction = end == offset || has("0", at: offset)
    let isFloat =
      has(".", at: end) && (!needsFraction || end - offset <= 1 && byte(at: end + 1).isDigit)
    if isFloat {
      end = endOfRun(from: end + 1, where: \.isDigit)
      let exponent = has("+", at: end + 1) || has("-", at: end + 1) ? end + 2 : end + 1
      if has("e", at: end) || has("E", at: end), byte(at: exponent).isDigit {
        end = endOfRun(from: exponent, where: \.isDigit)
      }
    }
    guard end > offset else { return false }
    emit(.number, upTo: end)
    return true
  }
}

extension UInt8 {
  fileprivate var isDigit: Bool { self >= UInt8(ascii: "0") && self <= UInt8(ascii: "9") }

  fileprivate var isLetter: Bool { self | 0x20 >= UInt8(ascii: "a") && self | 0x20 <= UInt8(ascii: "z") }

  fileprivate var isIdentifierCharacter: Bool { isLetter || isDigit || "_'-".utf8.contains(self) }

  fileprivate var isPathCharacter: Bool { isLetter || isDigit || "._-+".utf8.contains(self) }

  fileprivate var isPathCharacterOrSlash: Bool { isPathCharacter || self == UInt8(ascii: "/") }

  fileprivate var isURICharacter: Bool { isPathCharacter || "%/?:@&=$,!~*'".utf8.contains(self) }
}
