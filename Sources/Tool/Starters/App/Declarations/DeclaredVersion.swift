internal import Diagnostics
internal import Encodings

/// A version of Python or Node.js that a repository asks for.
struct DeclaredVersion: Sendable {
  /// `3.12.1`, `python-3.12.1`, `>=3.10,<3.13` or `^18 || ^20`.
  let range: String
  let origin: String

  static func all(of language: Interpreter.Language, in project: AppProject) throws(CommandFailure) -> [Self]
  {
    var found: [(range: String?, origin: String)] = []
    let nearest = { (name: String) -> String? in
      ([""] + project.parents).map { $0 + name }.first(where: project.canSee)
    }
    let names: [String] =
      language == .python ? [".python-version", "runtime.txt"] : [".nvmrc", ".node-version"]
    for path in names.compactMap(nearest) { found.append((try project.lines(path).first, path)) }
    if let path = nearest(".tool-versions") {
      let rows: [[Substring]] = try project.lines(path).map { $0.split(whereSeparator: \.isWhitespace) }
      let tool: String = language == .python ? "python" : "node"
      found.append((rows.first { $0.count > 1 && $0[0].hasPrefix(tool) }.map { String($0[1]) }, path))
    }
    if language == .python {
      let outline: TOMLOutline = try TOMLOutline("pyproject.toml", in: project)
      found.append((outline["project.requires-python"], "requires-python of pyproject.toml"))
      found.append((outline["tool.poetry.dependencies.python"], "pyproject.toml"))
      found.append((try TOMLOutline("Pipfile", in: project)["requires.python_version"], "Pipfile"))
    } else if project.has("package.json") {
      found.append((try project.json("package.json")["engines"]?["node"]?.text, "engines of package.json"))
    }
    return found.compactMap { entry in
      entry.range.map { Self(range: $0.prefix { $0 != "#" }.stripped, origin: entry.origin) }
    }
  }

  /// Whether some release of a series, such as 3.13 or 20, is in the range. A name such as `lts/*` admits none.
  func admits(_ series: String) -> Bool {
    let own: [Int] = Self.numbers(series[...])
    return range.split(separator: "|").contains { (choice: Substring) -> Bool in
      let bounds: String = String(choice).replacing(#/(\S+) +- +(\S+)/#) { ">=\($0.1) <=\($0.2)" }
      let terms: [Bool] = bounds.matches(of: #/([<>=!~^]*)\s*v?(\d+(?:\.\d+)*)\S*?(?:[,\s]|$)/#).map {
        Self.holds(own, $0.1, Self.numbers($0.2))
      }
      return terms.isEmpty ? ["*", "x", "system"].contains(choice.stripped) : !terms.contains(false)
    }
  }

  private static func numbers(_ text: Substring) -> [Int] {
    text.split(separator: ".").compactMap { Int($0) }
  }

  private static func holds(_ own: [Int], _ relation: Substring, _ bound: [Int]) -> Bool {
    let agrees = { (count: Int) -> Bool in zip(own, bound).prefix(max(count, 0)).allSatisfy { $0 == $1 } }
    let isSame: Bool = agrees(bound.count)
    let isOlder: Bool = !isSame && own.lexicographicallyPrecedes(bound)
    switch relation {
    case ">=": return !isOlder
    case ">": return !isOlder && (!isSame || max(own.count, bound.count) > 1)
    case "<=": return isOlder || isSame
    case "<": return isOlder || isSame && bound.dropFirst(own.count).contains { $0 > 0 }
    case "!=": return !isSame || bound.count > own.count
    case "^": return !isOlder && agrees(1)
    case "~=": return !isOlder && agrees(bound.count - 1)
    default: return isSame
    }
  }
}
