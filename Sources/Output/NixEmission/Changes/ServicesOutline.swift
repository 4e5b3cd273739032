internal import Artifacts
internal import NixReading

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
    whole = NixOutline(list)
    whole.values = whole.values.filter { !ServicesModule.helpers.contains($0.key[0]) }
    for (option, tokens) in whole.values where option.last == "text" && tokens.last?.kind == .path {
      let words: [String] = [tokens.dropLast(), tokens.suffix(1)].map { $0.map(\.spelling).joined() }
      guard ["fill", "builtins.readFile"].contains(words[0]) else { continue }
      let path: String =
        words[1].hasPrefix(SharedServices.imported)
        ? SharedServices.directory + words[1].dropFirst(SharedServices.imported.count)
        : "flake/nodes/\(node)/" + words[1].trimmingPrefix("./")
      options[path, default: []].insert(option)
      whole.values[option] =
        read(path).map { [NixToken(.text, (words[0] == "fill" ? values.filled(text: $0) : $0)[...])] } ?? []
    }
    for (_, path) in SharedServices.references(in: list) where SharedServices.isModule(path) {
      let module: NixOutline = NixOutline(values.filled(module: read(path) ?? []))
      options[path] = Set(module.values.keys)
      whole.values.merge(module.values, uniquingKeysWith: Self.merged)
      whole.others += module.others
    }
    if isTooLarge { return nil }
  }

  /// Joins two definitions of an option. Two lists become one, as they do in NixOS.
  private static func merged(_ first: [NixToken], _ second: [NixToken]) -> [NixToken] {
    if first.last?.matches("]") == true, second.first?.matches("[") == true {
      return Array(first.dropLast() + second.dropFirst())
    }
    return first == second ? first : first + second
  }
}
