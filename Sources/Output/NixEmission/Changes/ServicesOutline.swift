internal import Artifacts
internal import Diagnostics

/// A node's `services.nix` with all that it imports and reads, as if it were one module.
///
/// So it does not matter which file has an option, what that file is called, or whether an earlier version wrote it.
struct ServicesOutline {
  private(set) var whole: NixOutline
  /// The options that each file but `services.nix` gives their values.
  private(set) var options: [String: Set<NixOutline.Path>] = [:]

  /// `nil` if a file is too large to compare.
  init?(of node: String, among files: ComparedFiles) {
    var isTooLarge: Bool = false
    func read(_ path: String) -> [UInt8]? {
      guard ArtifactPath(path) != nil else { return nil }
      let bytes: [UInt8]? = files.bytes(of: path)
      if bytes == nil, files.start(of: path, count: 1) != nil { isTooLarge = true }
      return bytes
    }
    let list: [UInt8] = read(SharedServices.list(of: node)) ?? []
    let values: NodeValues = NodeValues(in: list)
    whole = Self.outline(list)
    whole.values = whole.values.filter { !ServicesModule.helpers.contains($0.key[0]) }
    for (option, lines) in whole.values where option.last == "text" && lines.count == 1 {
      let words: [Substring] = lines[0].dropLast().split(separator: " ")
      guard words.count == 2, ["fill", "builtins.readFile"].contains(words[0]) else { continue }
      let path: String =
        words[1].hasPrefix(SharedServices.imported)
        ? SharedServices.directory + words[1].dropFirst(SharedServices.imported.count)
        : "flake/nodes/\(node)/" + words[1].trimmingPrefix("./")
      options[path, default: []].insert(option)
      whole.values[option] =
        read(path).map { Self.lines(of: words[0] == "fill" ? values.filled(text: $0) : $0) } ?? []
    }
    for (_, path) in SharedServices.references(in: list) where SharedServices.isModule(path) {
      let module: NixOutline = Self.outline(values.filled(module: read(path) ?? []))
      options[path] = Set(module.values.keys)
      whole.values.merge(module.values, uniquingKeysWith: Self.merged)
      whole.others += module.others
    }
    if isTooLarge { return nil }
  }

  /// Without its arguments, and with each value but texts on one line: where a line breaks depends on its depth.
  private static func outline(_ module: [UInt8]) -> NixOutline {
    var outline: NixOutline = NixOutline(String(decoding: module, as: UTF8.self))
    outline.values = outline.values.mapValues { lines in
      lines.first == "''" ? lines : [lines.filter { !$0.isEmpty }.joined(separator: " ")]
    }
    outline.others.removeAll { $0 == "let" || $0 == "..." || $0.hasSuffix(",") }
    return outline
  }

  private static func merged(_ one: [String], _ other: [String]) -> [String] {
    guard one.count == 1, other.count == 1, one[0].hasSuffix(" ];"), other[0].hasPrefix("[ ") else {
      return one == other ? one : one + other
    }
    return [String(one[0].dropLast(2) + other[0].dropFirst(2))]
  }

  /// As the text would stand in a module.
  private static func lines(of text: [UInt8]) -> [String] {
    var set: NixSet = NixSet()
    set.add("text", to: .literal(String(decoding: text, as: UTF8.self)), .standard("nix.text"))
    // The printer refuses only a NUL.
    guard !text.contains(0), let printed = try? NixPrinter.text(of: .set(set)) else { return ["\(text)"] }
    return outline(printed).values[["text"]] ?? []
  }
}
