import CommandLineKit
import Host
import Repository
import Testing

@testable import ImagegenCommands

/// What our programs and scripts tell people to look up or to type exists. The texts are taken from the sources, so
/// that messages count which no test provokes.
@Suite struct AdviceTests {
  private struct Source {
    let path: String
    /// Without lines of comment, and with continued lines joined.
    let text: String
  }

  private static func sources(in folders: [String]) throws -> [Source] {
    try folders.flatMap { folder in
      try HostFile.list(Repository.root + "/" + folder).flatMap { entry -> [Source] in
        let path = folder + "/" + entry.name
        if entry.kind == .directory { return try sources(in: [path]) }
        guard entry.kind == .file else { return [] }
        var lines: [UInt8] = []
        for indented in try HostFile.read(Repository.root + "/" + path, limit: 16 << 20).split(separator: 10)
        {
          let line = indented.drop { $0 == 32 }
          if line.starts(with: "//".utf8) { continue }
          lines += line
          if line.last == 92 { lines.removeLast() } else { lines.append(10) }
        }
        return [Source(path: path, text: String(decoding: lines, as: UTF8.self))]
      }
    }
  }

  // MARK: Codes

  /// Words of two capitals and three digits.
  private static func codes(in text: String) -> [String] {
    text.utf8.split { !(48...57).contains($0) && !(65...90).contains($0) && !(97...122).contains($0) }
      .filter { word in
        word.count == 5 && word.prefix(2).allSatisfy { (65...90).contains($0) }
          && word.suffix(3).allSatisfy { (48...57).contains($0) }
      }.map { String(decoding: $0, as: UTF8.self) }
  }

  @Test func `explain knows every code in programs and scripts`() throws {
    let listed = try Workplace.with { try $0.require("explain", "--list").output }
    let known = Set(listed.split(separator: "\n").map { String($0.prefix(5)) })
    var found = Set<String>()
    for source in try Self.sources(in: [
      "Sources", "scripts", "nix", "Tests/Hosts", "Tests/Interop", "Tests/VM",
    ]) {
      let codes = Set(Self.codes(in: source.text))
      found.formUnion(codes)
      let unknown = codes.subtracting(known).subtracting(Self.examples[source.path] ?? [])
      #expect(unknown.isEmpty, "\(source.path)")
    }
    #expect(found.isSuperset(of: known) && known.isSuperset(of: ["ND001", "FL031", "RO001"]))
  }

  /// Codes that stand for a rule that does not exist, and serial numbers that look like codes.
  private static let examples = [
    "Sources/Fleet/FleetRules/ImportRules.swift": ["CZ001", "CZ002"],
    "Tests/VM/machines-delivery": ["CZ240"],
    "Sources/Units/UnitLint/Rules/SY/LintRunRules.swift": ["SY999"],
  ]

  // MARK: Options

  private struct Command: Hashable {
    let program: String
    let verb: String
    let option: String
  }

  private static func options(in text: Substring) -> [String] {
    text.split { " `\"'[(\n".contains($0) }.filter { $0.hasPrefix("--") }.map { word in
      String(word.prefix { $0.isLowercase || $0.isNumber || $0 == "-" })
    }.filter { $0.count > 2 }
  }

  /// Every option behind `imagegen VERB` or `imagegen-install VERB`, up to the end of its command.
  private static func commands(in text: String) -> [Command] {
    text.utf8.split(separator: 10).filter { $0.contains(45) }.flatMap { bytes -> [Command] in
      let line = withoutInterpolations(bytes)
      return ["imagegen", "imagegen-install"].flatMap { program in
        line.split(separator: program + " ", omittingEmptySubsequences: false).dropFirst().flatMap { rest in
          let command = rest.prefix { !"`\"|;&,#)".contains($0) }
          let verb = String(command.prefix { $0.isLowercase || $0 == "-" })
          let own = command.split(separator: " -- ").first ?? ""
          return verb.isEmpty || verb.hasPrefix("-")
            ? [] : options(in: own).map { Command(program: program, verb: verb, option: $0) }
        }
      }
    }
  }

  /// A line with `X` in the place of each `\(…)`, and of a shell's `"$…"`.
  private static func withoutInterpolations(_ line: some Sequence<UInt8>) -> String {
    var kept: [UInt8] = []
    var depth = 0
    var isQuoted = false
    for byte in line {
      if depth > 0 {
        depth += byte == 40 ? 1 : byte == 41 ? -1 : 0
      } else if isQuoted {
        isQuoted = byte != 34
      } else if (byte == 40 && kept.last == 92) || (byte == 36 && kept.last == 34) {
        kept[kept.count - 1] = 88
        if byte == 40 { depth = 1 } else { isQuoted = true }
      } else {
        kept.append(byte)
      }
    }
    return String(decoding: kept, as: UTF8.self)
  }

  private static func toolHas(_ option: String, in verbs: [String]? = nil) -> Bool {
    let commands = Tool.spec.allCommands.filter {
      verbs?.contains(String($0.name.prefix { $0 != " " })) ?? true
    }
    let options = commands.flatMap(\.options) + (commands.isEmpty ? [] : Tool.spec.common)
    return option == "--help" || options.contains { "--" + $0.long == option }
  }

  /// Asks its parser, with and without an operand and a value. The root does not exist, so nothing is done.
  private static func installerHas(_ option: String, in verb: String, _ place: Workplace) throws -> Bool {
    let words = [try BuiltProgram.path("imagegen-install"), "--root", place.folder + "/missing", verb]
    return try [[option], [option + "=1"], ["1", option], ["1", option + "=1"]].allSatisfy { more in
      let said = Outcome(try HostProgram.run(words + more)).errors
      return !said.contains("unknown ")
        && !(said.contains(option + " is an option of") && !said.contains(" of \(verb) "))
    }
  }

  private static func has(_ command: Command, _ place: Workplace) throws -> Bool {
    command.program == "imagegen"
      ? toolHas(command.option, in: [command.verb])
      : try installerHas(command.option, in: command.verb, place)
  }

  @Test func `every command in a message or script has the options that stand behind it`() throws {
    var places: [Command: String] = [:]
    for source in try Self.sources(in: ["Sources", "nix"]) {
      for command in Self.commands(in: source.text) { places[command] = source.path }
    }
    #expect(Set(places.keys.map(\.program)).count == 2 && places.count > 40)
    try Workplace.with { place in
      for (command, path) in places {
        let exists = try Self.has(command, place)
        #expect(exists, "\(path): \(command.program) \(command.verb) \(command.option)")
      }
    }
  }

  @Test(arguments: [
    #"help: "run `imagegen deploy \(fleet.name(of: "x")) --yes --keys trusted`""#,
    #"imagegen-install confirm "$1" --for-good"#, "imagegen-install install BUNDLE --yes",
  ])
  func `an option that its command lacks is found`(text: String) throws {
    let lacking = try Workplace.with { place in
      try Self.commands(in: text).filter { try !Self.has($0, place) }
    }
    #expect(lacking.count == 1)
  }

  /// The options of `help:` texts that stand behind no program's name, and so mean the command that prints them.
  private static func ownOptions(in text: String) -> [String] {
    let lines = text.utf8.split(separator: 10)
    return lines.indices.flatMap { index -> [String] in
      guard lines[index].contains(58), let start = Substring(lines[index]).firstRange(of: "help:") else {
        return []
      }
      // The argument goes on in lines that begin with a text, or with a branch of a condition.
      let more = lines[(index + 1)...].prefix { [34, 63, 58, 43].contains($0.first ?? 0) }
      let all = ([Substring(lines[index])[start.upperBound...].utf8] + more).map { withoutInterpolations($0) }
      return all.flatMap { line in
        line.split(separator: "`", omittingEmptySubsequences: false).enumerated()
          .filter { $0.offset % 2 == 0 || $0.element.hasPrefix("--") || $0.element.hasPrefix("X") }
          .flatMap { options(in: $0.element) }
      }
    }
  }

  @Test func `a help line names only options of the commands that print it`() throws {
    var count = 0
    try Workplace.with { place in
      for source in try Self.sources(in: ["Sources"]) where source.path.hasSuffix(".swift") {
        // The linter's rules advise on the programs that units start.
        if source.path.hasPrefix("Sources/Units/UnitLint/Rules/") { continue }
        for option in Set(Self.ownOptions(in: source.text)) {
          count += 1
          let verbs =
            ["Sources/Rollout/", "Sources/Provisioning/MachineInstallation/"].contains(
              where: source.path.hasPrefix)
            ? ["deploy", "install", "rollback", "secrets", "status", "run", "logs", "disk", "remove"] : nil
          let isKnown =
            source.path.hasPrefix("Sources/Node/")
            ? try Self.installerHas(option, in: "install", place) : Self.toolHas(option, in: verbs)
          #expect(isKnown, "\(source.path): \(option)")
        }
      }
    }
    #expect(count > 30)
  }
}
