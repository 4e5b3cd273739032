import Diagnostics
import SystemdUnits
import UnitGraphs

/// EX069
enum BashWords {
  static let rule: Rule = Rule(
    "EX069", "bash-in-sh", .warning,
    finds: "Syntax of bash in the script of sh -c, such as `[[`, `echo -e`, `source`, `&>`, `<<<` or `<(`.",
    why: """
      On Debian and Ubuntu, /bin/sh is dash. It fails there or does something else: it prints the -e, and `&>` \
      starts the command in the background.
      """,
    example: "[Service]\nType=oneshot\nExecStart=/bin/sh -c '[[ -e /dev/sdb ]] || attach'",
    instead: "[Service]\nType=oneshot\nExecStart=/bin/sh -c '[ -e /dev/sdb ] || attach'",
    ignoreWhen: "The unit only runs where /bin/sh understands it, as on Fedora, Arch or NixOS.")

  static let unitRule: UnitRule = UnitRule(
    rule, traits: [.restsOnKeptWords],
    .command { item, report in
      guard let script = scriptOfSh(item), !item.unit.has(.rootDirectory), !item.unit.has(.rootImage),
        let (word, portable) = firstWord(in: code(of: script.text))
      else { return }
      report.add(
        item.at(
          script, rule, "`\(word)` needs bash, but sh runs this script",
          help: (portable.map { "write `\($0)`, or " } ?? "")
            + "run the script with /bin/bash; this assumes that sh is dash, as on Debian, and not bash or BusyBox"
        ))
    })

  private static let shells: Set<String> = [
    "sh", "/bin/sh", "/usr/bin/sh", "dash", "/bin/dash", "/usr/bin/dash",
  ]
  private static let launchers: Set<Substring> = ["env", "flock", "ionice", "nice", "nohup", "timeout"]
  private static let keywords: Set<String> = [
    "!", "{", "do", "elif", "else", "if", "then", "until", "while",
  ]
  private static let operators: [(word: String, portable: String?)] = [
    ("&>>", ">>FILE 2>&1"), ("&>", ">FILE 2>&1"), ("|&", "2>&1 |"), ("<<<", "echo TEXT |"), ("<(", nil),
    (">(", nil),
  ]

  private static func scriptOfSh(_ item: CommandCase) -> UnitWords.Word? {
    if shells.contains(item.command.program) { return item.script?.word }
    guard launchers.contains(item.program) else { return nil }
    // A plain word before the shell may be a program that runs it elsewhere, such as ssh.
    let rest: [UnitWords.Word] = Array(
      item.arguments.drop { !shells.contains($0.text) && !$0.text.lastPathPart.allSatisfy(\.isLetter) })
    guard rest.count > 2, shells.contains(rest[0].text), rest[1].text.hasPrefix("-"),
      rest[1].text.contains("c")
    else { return nil }
    return rest[2]
  }

  private static func firstWord(in code: [UInt8]) -> (word: String, portable: String?)? {
    for command in code.split(whereSeparator: endsCommand) {
      let allWords = command.split(whereSeparator: isWhitespace).map { String(decoding: $0, as: UTF8.self) }
      let words = Array(allWords.drop(while: keywords.contains))
      // A word alone may be a pattern of `case`.
      guard words.count > 1 else { continue }
      switch words[0] {
      case "[[": return ("[[", "[ … ]")
      case "source": return ("source", ". FILE")
      case "function": return ("function", "NAME() { …; }")
      case "declare", "disown", "let", "mapfile", "pushd", "readarray", "shopt":
        return (words[0], nil)
      case "[", "test": if words.contains("==") { return ("==", "=") }
      case "echo":
        let options = words.dropFirst().prefix {
          ["-n", "-e", "-ne", "-en"].contains($0)
        }
        if options.contains(where: { $0 != "-n" }) { return ("echo -e", "printf") }
      default: break
      }
    }
    let starts = code.indices.filter { ["&", "|", "<", ">"].contains(Unicode.Scalar(code[$0])) }
    return operators.first { entry in starts.contains { code[$0...].starts(with: entry.word.utf8) } }
  }

  /// The script without comments, and with `_` for what is quoted, escaped or arithmetic.
  ///
  /// A shell's syntax is ASCII, and bytes are much quicker to read than characters.
  private static func code(of script: String) -> [UInt8] {
    var code: [UInt8] = []
    var rest = Array(script.utf8)[...]
    // What ends each open quote or parenthesis, and whether it contains commands.
    var open: [(end: Unicode.Scalar, isCode: Bool)] = []
    while let letter = rest.popFirst().map(Unicode.Scalar.init) {
      let (end, isCode) = (open.last?.end, open.last?.isCode ?? true)
      var shown = isCode ? letter : "_"
      if letter == end {
        open.removeLast()
      } else if end == "'" {
        continue
      } else if letter == "\\" {
        (rest, shown) = (rest.dropFirst(), "_")
      } else if letter == "$", rest.first == UInt8(ascii: "(") {
        (rest, shown) = (rest.dropFirst(), "(")
        code.append(UInt8(ascii: "$"))
        open.append((")", rest.first != UInt8(ascii: "(")))
      } else if letter == "(", end != "\"" {
        open.append((")", isCode))
      } else if isCode, letter == "\"" || letter == "'" {
        open.append((letter, false))
      } else if isCode, letter == "#", code.last.map(isWhitespace) ?? true {
        rest = rest.drop { $0 != UInt8(ascii: "\n") }
      }
      code.append(UInt8(shown.value))
    }
    return code
  }

  private static func isWhitespace(_ byte: UInt8) -> Bool {
    byte == UInt8(ascii: " ") || (9...13).contains(byte)
  }

  private static func endsCommand(_ byte: UInt8) -> Bool {
    switch Unicode.Scalar(byte) {
    case ";", "&", "|", "(", ")", "`", "\n": true
    default: false
    }
  }
}
