internal import Artifacts
internal import Digests
internal import NixReading

/// A file in a node's directory of the flake.
final class ModuleFile {
  /// The path below the node's directory.
  let path: String
  let bytes: [UInt8]
  /// The tokens of a `.nix` file. Other files have none.
  let tokens: [NixToken]
  /// The file's expression, or `nil` if it is not valid Nix.
  let syntax: NixSyntax?

  private(set) lazy var digest: SHA256Digest = SHA256.digest(of: bytes)
  private(set) lazy var mentionsAccess: Bool = AccessWords.occur(inText: bytes[...])
  private(set) lazy var identifiers: Set<String> = Set(
    tokens.filter { $0.kind == .identifier }.map(\.spelling))

  init(path: String, bytes: [UInt8]) {
    self.path = path
    self.bytes = bytes
    tokens = path.hasSuffix(".nix") ? NixTokenizer(bytes).tokens : []
    syntax = NixParser.parse(tokens)
  }
}

/// Reads the files of a node's directory in the flake on one side of a comparison, each of them once.
final class ModuleFiles {
  private let files: ComparedFiles
  private let directory: String
  private var cache: [String: ModuleFile?] = [:]
  /// The number of tokens in the files that were read so far.
  private(set) var tokenCount: Int = 0

  init(_ files: ComparedFiles, directory: String) {
    self.files = files
    self.directory = directory
  }

  /// Returns whether a file that was read so far has one of these identifiers.
  func mention(anyOf identifiers: Set<String>) -> Bool {
    cache.values.contains { $0?.identifiers.isDisjoint(with: identifiers) == false }
  }

  func file(at path: String) -> ModuleFile? {
    if let known = cache[path] { return known }
    let file = files.bytes(of: "\(directory)/\(path)").map { ModuleFile(path: path, bytes: $0) }
    cache[path] = .some(file)
    tokenCount += file?.tokens.count ?? 0
    return file
  }

  /// Returns the file at a path, or all files below it.
  func files(under path: String) -> [ModuleFile] {
    if let file = file(at: path) { return [file] }
    return files.files(in: "\(directory)/\(path)").sorted().flatMap { files(under: "\(path)/\($0)") }
  }

  /// Returns the file that `import` reads for a path literal.
  func importedFile(for expression: ScopedExpression) -> ModuleFile? {
    guard case .path(_, let interpolations) = expression.syntax.kind, interpolations.isEmpty,
      let path = target(of: expression)
    else { return nil }
    return file(at: path) ?? file(at: path + "/default.nix")
  }

  /// Returns where a path literal leads, or its directory if it has interpolations. Returns `nil` outside the node's files.
  func target(of expression: ScopedExpression) -> String? {
    guard case .path(let prefix, let interpolations) = expression.syntax.kind, !prefix.hasPrefix("/"),
      !prefix.hasPrefix("~")
    else { return nil }
    var components = Array(expression.scope.file.path.split(separator: "/").dropLast())
    let written = prefix.split(separator: "/", omittingEmptySubsequences: false)
    for component in written.dropLast(interpolations.isEmpty ? 0 : 1) where !["", "."].contains(component) {
      if component != ".." {
        components.append(component)
      } else if components.popLast() == nil {
        return nil
      }
    }
    return components.isEmpty ? nil : components.joined(separator: "/")
  }
}
