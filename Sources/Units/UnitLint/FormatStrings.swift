import SystemdUnits

/// The parts of a command's argument in which `%` is meant for the program: formats of date, printf and the like, also
/// inside a script, and escaped bytes of a URL.
enum FormatStrings {
  /// `before` is the previous word of the command.
  static func ranges(in word: [UInt8], program: String, before: String) -> [Range<Int>] {
    let text = String(decoding: word, as: UTF8.self)
    if isFormat(text, program: program, before: before) { return [word.indices] }
    // Most words with a % are paths or names, in which nothing can call a program.
    guard word.contains(0x20) || text.utf8.contains(run: "strftime".utf8) else { return escapes(in: word) }
    let calls = word.ranges(of: "strftime".utf8).map { call in
      call.upperBound..<(word[call.upperBound...].firstIndex(of: UInt8(ascii: ")")) ?? word.count)
    }
    return ["date", "printf", "stat"].flatMap { formats(of: $0, inScript: word) } + calls + escapes(in: word)
  }

  private static func isFormat(_ word: String, program: String, before: String) -> Bool {
    // Nobody means a directory followed by the machine ID.
    if ["%Y-%m", "%Y%m", "%Y_%m"].contains(where: word.contains), !word.contains(" ") { return true }
    return switch program {
    case "date": word.hasPrefix("+")
    case "printf": before == program || before == "--"
    case "stat":
      ["-c", "--format", "--printf"].contains(before)
        || ["--format=", "--printf="].contains(where: word.hasPrefix)
    case "find": before == "-printf"
    case "ps", "git": ["--format=", "--pretty="].contains(where: word.hasPrefix)
    default: false
    }
  }

  private static func formats(of program: String, inScript script: [UInt8]) -> [Range<Int>] {
    var formats: [Range<Int>] = []
    var end = 0
    for call in script.ranges(of: (program + " ").utf8) where call.lowerBound >= end {
      if call.lowerBound > 0, Character(Unicode.Scalar(script[call.lowerBound - 1])).isLetter { continue }
      var before = program
      for word in arguments(script[call.upperBound...]) {
        let text = String(decoding: script[word].filter { !quotes.contains($0) }, as: UTF8.self)
        if isFormat(text, program: program, before: before) { formats.append(word) }
        (before, end) = (text, word.upperBound)
      }
    }
    return formats
  }

  private static let quotes = Array("'\"".utf8)

  /// The words up to the end of a shell's command.
  private static func arguments(_ script: ArraySlice<UInt8>) -> [Range<Int>] {
    var words: [Range<Int>] = []
    var start = script.startIndex
    var quote: UInt8?
    for (index, byte) in zip(script.indices, script) {
      if quote != nil {
        if byte == quote { quote = nil }
      } else if quotes.contains(byte) {
        quote = byte
      } else if " ;|&)`<>".utf8.contains(byte) {
        if start < index { words.append(start..<index) }
        if byte != UInt8(ascii: " ") { return words }
        start = index + 1
      }
    }
    return words + [start..<script.endIndex]
  }

  /// `%C3%A9` after `://`.
  private static func escapes(in word: [UInt8]) -> [Range<Int>] {
    guard let scheme = word.firstRange(of: "://".utf8) else { return [] }
    return word[scheme.upperBound...].dropLast(2).indices.filter { index in
      word[index] == UInt8(ascii: "%")
        && word[index + 1...index + 2].allSatisfy("0123456789ABCDEF".utf8.contains)
    }.map { $0..<$0 + 1 }
  }
}
