internal import Bundles
internal import Encodings
internal import InstallerCalls

/// Takes the node's secrets out of text: those at some paths, now and in each release, and those that rollouts keep.
struct SecretRedactor {
  /// A longer line is passed on in pieces.
  private static let longestLine: Int = 1 << 20

  private let tree: NodeTree
  private let paths: [String]
  private var filter: SecretFilter = SecretFilter()
  /// The files that the filter has, each with its inode.
  private var known: Set<String> = []

  init(tree: NodeTree, secretPaths paths: [String]) { (self.tree, self.paths) = (tree, paths) }

  mutating func redact(_ text: String) throws(InstallerError) -> String {
    try readSecrets()
    return String(decoding: filter.blanked(Array(text.utf8)), as: UTF8.self)
  }

  /// Copies standard input to its end. A line waits for its end, as a secret may come in two reads.
  ///
  /// - Parameter isJournal: Whether each line is an entry of `journalctl --output=json`.
  mutating func redactStandardInput(isJournal: Bool, to write: ([UInt8]) -> Void) throws(InstallerError) {
    var (buffer, waiting): ([UInt8], [UInt8]) = ([UInt8](repeating: 0, count: 64 << 10), [])
    while true {
      let count: Int = unsafe buffer.withUnsafeMutableBytes { unsafe tree.calls.readInput($0) }
      guard count >= 0 else {
        throw InstallerError(failedTo: "read", path: "dev/stdin", errno: NodeErrno(Int32(-count)))
      }
      waiting += buffer.prefix(count)
      guard !waiting.isEmpty || count > 0 else { return }
      // A rollout may bring other secrets while a journal is followed.
      try readSecrets()
      let end: Int = count == 0 ? waiting.count : due(of: waiting, new: count, isJournal: isJournal)
      let text: [UInt8] = Array(waiting[..<end])
      waiting.removeFirst(end)
      if end > 0 { write(isJournal ? entries(text) : filter.blanked(text)) }
      if count == 0 { return }
    }
  }

  /// How many bytes can be passed on.
  private func due(of text: [UInt8], new: Int, isJournal: Bool) -> Int {
    if let last = text.suffix(new).lastIndex(where: { $0 == 10 || $0 == 13 && !isJournal }) {
      return last + 1
    }
    guard !isJournal, text.count > Self.longestLine else { return 0 }
    let end: Int = text.count - 4096
    return filter.secrets(in: text).first { $0.contains(end) }?.upperBound ?? end
  }

  private func entries(_ text: [UInt8]) -> [UInt8] {
    Array(
      text.split(separator: 10, omittingEmptySubsequences: false).map { entry(Array($0)) }.joined(separator: [
        10
      ]))
  }

  /// Only its message changes: a short secret may also be a part of its time.
  private func entry(_ line: [UInt8]) -> [UInt8] {
    do throws(JSONError) {
      let limits: JSONLimits = JSONLimits(bytes: line.count, depth: 8, takesAnyNumber: true)
      guard let fields = try JSONReader.parse(line, limits: limits).members else {
        return filter.blanked(line)
      }
      return JSONValue.object(
        fields.map { $0.key == "MESSAGE" ? JSONValue.Member($0.key, message($0.value)) : $0 }
      ).compact
    } catch {
      return filter.blanked(line)
    }
  }

  /// The journal has a list of bytes for what is not plain text, and a list of values for a field that is there twice.
  private func message(_ value: JSONValue) -> JSONValue {
    if let text = value.text {
      return .string(String(decoding: filter.blanked(Array(text.utf8)), as: UTF8.self))
    }
    guard let parts = value.elements else { return value }
    let bytes: [UInt8] = parts.compactMap { $0.number.flatMap { UInt8(exactly: $0) } }
    return .array(
      bytes.count == parts.count ? filter.blanked(bytes).map { .integer(Int($0)) } : parts.map { message($0) }
    )
  }

  private mutating func readSecrets() throws(InstallerError) {
    var places: [String] = paths
    for release in try contents(of: NodePaths.releases) { places += paths.map { release + "/files/" + $0 } }
    for folder in NodePaths.keptSecrets { places += try contents(of: folder) }
    for place in places {
      guard let path = try tree.resolved(place), let status = try tree.status(path), status.kind == .file
      else { continue }
      let key: String = "\(status.inode) \(status.size) \(path)"
      guard !known.contains(key), let value = try tree.read(path, limit: SecretDirectory.fileSizeLimit) else {
        continue
      }
      known.insert(key)
      if !Self.isCertificate(value) { filter.add(value) }
    }
  }

  /// Rollouts keep those too, and everybody may see them.
  private static func isCertificate(_ value: [UInt8]) -> Bool {
    value.starts(with: "-----BEGIN CERTIFICATE-----".utf8)
      && !ByteMatcher.contains(value, subsequence: Array("PRIVATE KEY".utf8))
  }

  private func contents(of folder: String) throws(InstallerError) -> [String] {
    guard let place = try tree.resolved(folder) else { return [] }
    return try tree.list(place).map { place + "/" + $0 }
  }
}
