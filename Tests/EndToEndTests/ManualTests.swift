import Host
import Repository
import Testing

/// README.md, CHANGELOG.md and docs/: what they refer to exists, and what they show works.
@Suite struct ManualTests {
  private struct Page {
    /// Relative to the repository.
    let path: String
    let text: String

    var folder: String { path.split(separator: "/").dropLast().map { "\($0)/" }.joined() }

    /// The text outside code blocks, and the code blocks with their languages.
    var parts: (text: String, blocks: [(language: String, text: String)]) {
      let pieces = ("\n" + text).split(separator: "\n```", omittingEmptySubsequences: false)
      let blocks = stride(from: 1, to: pieces.count, by: 2).map { index in
        let lines = pieces[index].split(separator: "\n", omittingEmptySubsequences: false)
        return (String(lines[0]), lines.dropFirst().joined(separator: "\n"))
      }
      return (
        stride(from: 0, to: pieces.count, by: 2).map { String(pieces[$0]) }.joined(separator: "\n"), blocks
      )
    }

    /// The texts between backticks.
    var spans: [String] {
      parts.text.split(separator: "`", omittingEmptySubsequences: false).enumerated()
        .filter { $0.offset % 2 == 1 }.map { String($0.element).replacing("\n", with: " ") }
    }

    /// How GitHub names the page's headings in links.
    var anchors: Set<String> {
      Set(
        parts.text.split(separator: "\n").filter { $0.hasPrefix("#") }.map { line in
          line.drop { $0 == "#" }.dropFirst().lowercased().filter {
            $0.isLetter || $0.isNumber || $0 == " " || $0 == "-" || $0 == "_"
          }.replacing(" ", with: "-")
        })
    }
  }

  private func pages() throws -> [Page] {
    func find(_ folder: String) throws -> [String] {
      try HostFile.list(Repository.root + "/" + folder).flatMap { entry in
        entry.kind == .directory ? try find(folder + "/" + entry.name) : [folder + "/" + entry.name]
      }
    }
    let paths = ["README.md", "CHANGELOG.md"] + (try find("docs")).filter { $0.hasSuffix(".md") }.sorted()
    return try paths.map { path in
      Page(
        path: path,
        text: String(decoding: try HostFile.read(Repository.root + "/" + path, limit: 1 << 20), as: UTF8.self)
      )
    }
  }

  private func exists(_ path: String) throws -> Bool {
    try HostFile.status(Repository.root + "/" + path) != nil
  }

  @Test func `every link leads to a page and a heading that exist`() throws {
    let pages = try pages()
    var count = 0
    for page in pages {
      for piece in page.parts.text.split(separator: "](").dropFirst() {
        let link = piece.prefix { $0 != ")" && $0 != " " }
        guard !link.hasPrefix("http"), !link.hasPrefix("mailto:") else { continue }
        count += 1
        let parts = link.split(separator: "#", maxSplits: 1, omittingEmptySubsequences: false)
        let target = parts[0].isEmpty ? page.path : Self.normal(page.folder + parts[0])
        #expect(try exists(target), "\(page.path): \(link)")
        guard parts.count == 2, let other = pages.first(where: { $0.path == target }) else { continue }
        #expect(other.anchors.contains(String(parts[1])), "\(page.path): no heading for \(link)")
      }
    }
    #expect(count > 30)
  }

  /// A path without `..`.
  private static func normal(_ path: String) -> String {
    var parts: [Substring] = []
    for part in path.split(separator: "/") where part != "." {
      if part == ".." { _ = parts.popLast() } else { parts.append(part) }
    }
    return parts.joined(separator: "/")
  }

  @Test func `every file of the repository that a page names exists`() throws {
    let folders = ["Sources/", "Tests/", "scripts/", "docs/", "nix/", ".ci/"]
    var count = 0
    for page in try pages() {
      for span in page.spans where folders.contains(where: span.hasPrefix) {
        let path = String(span.prefix { $0 != " " && $0 != ":" })
        // Names in capitals stand for others.
        let isPattern =
          path.contains { "*{…[<".contains($0) } || path.contains("NAME") || path.contains("MODULE")
        guard !isPattern else { continue }
        count += 1
        #expect(try exists(path), "\(page.path): \(path)")
      }
    }
    #expect(count > 30)
  }

  // MARK: Commands

  /// The words after `imagegen` or `imagegen-install` of every command in a text.
  private static func commands(in text: String) -> [[String]] {
    text.replacing("\\\n", with: " ").split(separator: "\n").flatMap { line -> [[String]] in
      line.split { "|;&()<>`".contains($0) }.compactMap { part in
        let words = part.split(separator: " ").prefix { !$0.hasPrefix("#") }.map(String.init)
        // A prompt, sudo, ssh and the like come first.
        guard
          let start = words.firstIndex(where: {
            ["imagegen", "imagegen-install"].contains($0.split(separator: "/").last.map(String.init) ?? "")
          })
        else { return nil }
        return [words[start].hasSuffix("-install") ? "imagegen-install" : "imagegen"] + words[(start + 1)...]
      }
    }
  }

  @Test func `every command that a page shows has its verb and its options`() throws {
    var help: [String: String] = [:]
    let read = { (words: [String]) throws -> String in
      let key = words.joined(separator: " ")
      if let known = help[key] { return known }
      let result = try HostProgram.run([try BuiltProgram.path(words[0])] + words.dropFirst() + ["--help"])
      let text = result.status == 0 ? String(decoding: result.output + result.errors, as: UTF8.self) : ""
      help[key] = text
      return text
    }
    var count = 0
    for page in try pages() {
      let shells = page.parts.blocks.filter { ["sh", "console"].contains($0.language) }.map(\.text)
      let spans = page.spans.filter { $0.hasPrefix("imagegen") }
      for words in (shells + spans).flatMap(Self.commands) where words.count > 1 {
        let command = words.joined(separator: " ")
        // `imagegen COMMAND --help` is about all of them.
        guard let verb = words.dropFirst().first(where: { !$0.hasPrefix("-") }), verb != verb.uppercased()
        else { continue }
        count += 1
        var text = try read([words[0], verb])
        // Behind a noun, the verbs say which options there are.
        var path = [words[0], verb]
        for word in words.drop(while: { $0 != verb }).dropFirst().prefix(while: { !$0.hasPrefix("-") })
        where text.contains("\nCommands:\n") && word != word.uppercased() {
          path.append(word)
          text = try read(path)
        }
        #expect(!text.isEmpty, "\(page.path): \(command): no such command")
        for option in words.dropFirst().prefix(while: { $0 != "--" }) where option.hasPrefix("--") {
          let name = option.prefix { $0 != "=" }
          #expect(text.contains(name), "\(page.path): \(command): no option \(name)")
        }
      }
    }
    #expect(count > 80)
  }

  // MARK: Examples

  /// Blocks whose commands begin with `$ ` are run as they are, one after the other. Each line that a page shows has to
  /// be in the output, in this order; `…` stands for lines that are left out.
  @Test func `commands print what the pages show`() throws {
    var count = 0
    for page in try pages() {
      let blocks = page.parts.blocks.filter { $0.language == "console" && $0.text.hasPrefix("$ ") }
      guard !blocks.isEmpty else { continue }
      try Workplace.with { place in
        try place.mint()
        let tools = place.program.split(separator: "/").dropLast().map { "/\($0)" }.joined()
        let variables = [
          "PATH": tools + ":" + (HostEnvironment.value("PATH") ?? ""), "LC_ALL": "C.UTF-8",
          "IMAGEGEN_TODAY": Workplace.today,
        ]
        for line in ("\n" + blocks.map(\.text).joined(separator: "\n")).split(separator: "\n$ ") {
          let lines = line.split(separator: "\n").map(String.init)
          let result = try HostProgram.run(
            ["sh", "-c", "exec 2>&1; " + lines[0]], environment: variables, directory: place.folder,
            seconds: 120)
          var rest = String(decoding: result.output, as: UTF8.self).split(separator: "\n").map(String.init)[
            ...]
          for expected in lines.dropFirst() where expected != "…" {
            count += 1
            let index = rest.firstIndex(of: expected)
            #expect(index != nil, "\(page.path): \(lines[0]) does not print: \(expected)")
            if let index { rest = rest[(index + 1)...] }
          }
        }
      }
    }
    #expect(count > 40)
  }

  /// Code blocks of a page that begin with `# profiles/…` are the files of one fleet.
  @Test func `every fleet that a page shows can be built`() throws {
    var count = 0
    for page in try pages() {
      let files = page.parts.blocks.filter { $0.text.hasPrefix("# profiles/") }
      guard !files.isEmpty else { continue }
      count += 1
      try Workplace.with { place in
        for (_, text) in files {
          let path = text.split(separator: "\n")[0].dropFirst(2).prefix { $0 != " " && $0 != "," }
          let folder = path.split(separator: "/").dropLast().joined(separator: "/")
          try HostFile.makeDirectories(place.folder + "/" + folder, mode: 0o755)
          try HostFile.write(Array((text + "\n").utf8), to: place.folder + "/" + path, mode: 0o644)
        }
        // What a reader has before the fleet, if that names a `flake`.
        try HostFile.write(Array("{ outputs = _: { }; }".utf8), to: place.folder + "/flake.nix", mode: 0o644)
        let fleet = files[0].text.split(separator: "/")[1]
        let outcome = try place.run("build", "--all", "--profiles", "profiles/\(fleet)")
        #expect(outcome.status == 0, "\(page.path): \(outcome.errors)")
      }
    }
    #expect(count >= 2)
  }
}
