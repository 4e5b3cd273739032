/// What Package.swift declares, read as text: building may not ask the package manager, which is running these tests.
struct Manifest {
  /// A target.
  struct Target {
    var name: String
    var dependencies: [String]
    /// Whether Swift is compiled for it with the strict settings.
    var isStrict: Bool
    /// Whether it has no Swift: a C library or the system's.
    var isC: Bool
    /// Whether its sources are links to other modules' directories, which it depends on.
    var isMadeOfLinks = false
    /// Whether the tests of several modules share it.
    var isShared = false
    /// Where its sources are.
    var folder: String

    var isTest: Bool { name.hasSuffix("Tests") }
  }

  let targets: [Target]
  /// The settings that `strict` stands for.
  let strictSettings: Substring

  init(source: String) {
    let code = source.split(separator: "\n").filter { !$0.drop { $0 == " " }.hasPrefix("//") }.joined(
      separator: "\n")
    strictSettings = Self.part(of: code, after: "let language: [SwiftSetting] = [", before: "\nfunc ")
    let linked = Self.literals(Self.part(of: code, after: "let installerModules = [", before: "\n]"))
    targets = Self.calls(in: Self.part(of: code, after: "  targets: [", before: "\n  ]")).compactMap(
      Self.target
    ).map { target in
      var target = target
      if target.isMadeOfLinks {
        target.dependencies = linked + target.dependencies.filter { $0 == "CInstallerStart" }
      }
      return target
    }
  }

  private static func part(of text: some StringProtocol, after start: String, before end: String) -> Substring
  {
    guard let head = text.firstRange(of: start) else { return "" }
    let rest = Substring(text[head.upperBound...])
    return rest[..<(rest.firstRange(of: end)?.lowerBound ?? rest.endIndex)]
  }

  /// Calls of the list, `module("S/A", ["B"])`, as their name and what is in the parentheses.
  private static func calls(in text: Substring) -> [(function: Substring, arguments: Substring)] {
    var calls: [(Substring, Substring)] = []
    var rest = text
    while let open = rest.firstIndex(of: "(") {
      let name = rest[..<open].suffix { $0.isLetter }
      var depth = 0
      let close = rest[open...].indices.first { index in
        if rest[index] == "(" { depth += 1 }
        if rest[index] == ")" { depth -= 1 }
        return depth == 0
      }
      guard let close else { break }
      calls.append((name, rest[rest.index(after: open)..<close]))
      rest = rest[rest.index(after: close)...]
    }
    return calls
  }

  private static func target(function: Substring, arguments: Substring) -> Target? {
    let words = literals(arguments)
    guard let first = words.first else { return nil }
    let name = first.split(separator: "/").last.map(String.init) ?? first
    switch function {
    case "module":
      return Target(
        name: name, dependencies: Array(words.dropFirst()), isStrict: true, isC: false,
        folder: "Sources/" + first)
    case "tests":
      return Target(
        name: name + "Tests", dependencies: [name] + words.dropFirst(), isStrict: true, isC: false,
        folder: "Tests/\(first)Tests")
    case "shared":
      return Target(
        name: name, dependencies: Array(words.dropFirst()), isStrict: true, isC: false, isShared: true,
        folder: "Tests/Support/" + name)
    case "executableTarget", "testTarget", "target", "systemLibrary":
      let list = part(of: arguments, after: "dependencies: [", before: "]")
      let path = literals(part(of: arguments, after: "path: ", before: "\n")).first
      return Target(
        name: name, dependencies: literals(list), isStrict: arguments.contains("swiftSettings: strict"),
        isC: function == "target" || function == "systemLibrary",
        isMadeOfLinks: arguments.contains("swiftSettings: strictInstaller"), folder: path ?? "Tests/" + name)
    default: return nil
    }
  }

  private static func literals(_ text: Substring) -> [String] {
    let parts = text.split(separator: "\"", omittingEmptySubsequences: false)
    return parts.indices.filter { !$0.isMultiple(of: 2) }.map { String(parts[$0]) }
  }
}

extension Substring {
  /// The longest end of it whose characters all fit.
  fileprivate func suffix(while fits: (Character) -> Bool) -> Substring {
    var start = endIndex
    while start > startIndex, fits(self[index(before: start)]) { start = index(before: start) }
    return self[start...]
  }
}
