internal import Bundles
internal import Encodings
internal import InstallerCalls

/// Redacts the node's secrets from text.
///
/// It knows the values at the given paths, both on the host and in each release, and those that rollouts keep.
struct SecretRedactor {
  /// The length above which an unfinished line is written in parts.
  private static let lineLengthLimit: Int = 1 << 20
  /// The number of bytes that are held back at the end of such a line, because they may begin a secret.
  private static let heldBackLength: Int = 4096
  private static let bufferSize: Int = 64 << 10

  private let tree: NodeTree
  private var secretPaths: [String]
  private var filter: SecretFilter = .init()
  /// The inode, size and path of each file that has been read.
  private var loadedFiles: Set<String> = []

  init(tree: NodeTree, secretPaths: [String]) {
    self.tree = tree
    self.secretPaths = secretPaths
  }

  /// Adds to the paths at which `loadNewSecrets` looks.
  mutating func addSecretPaths(_ paths: [String]) {
    secretPaths += paths.filter { !secretPaths.contains($0) }
  }

  /// Returns the bytes without the secrets that have been loaded.
  func redact(_ bytes: [UInt8]) -> [UInt8] { filter.blanked(bytes) }

  /// Reads standard input until it ends, and passes it to `write` with all secrets redacted.
  ///
  /// An unfinished line is held back, because a secret may span two reads. Set `isJournal` if each line is an entry of
  /// `journalctl --output=json`.
  mutating func redactStandardInput(isJournal: Bool, to write: ([UInt8]) -> Void) throws(InstallerError) {
    var buffer = [UInt8](repeating: 0, count: Self.bufferSize)
    var pending: [UInt8] = []
    while true {
      let count = unsafe buffer.withUnsafeMutableBytes { unsafe tree.calls.readInput($0) }
      guard count >= 0 else {
        throw InstallerError(failedTo: "read", path: "dev/stdin", errno: NodeErrno(Int32(-count)))
      }
      let isAtEnd = count == 0
      pending += buffer.prefix(count)
      if isAtEnd, pending.isEmpty { return }
      // A rollout may deliver other secrets while a journal is followed.
      try loadNewSecrets()
      let length =
        isAtEnd ? pending.count : writableLength(of: pending, newByteCount: count, isJournal: isJournal)
      let text = Array(pending[..<length])
      pending.removeFirst(length)
      if length > 0 { write(isJournal ? redactedJournal(text) : filter.blanked(text)) }
      if isAtEnd { return }
    }
  }

  /// Returns how many leading bytes can be written without splitting a secret: all whole lines, or most of a very long one.
  private func writableLength(of text: [UInt8], newByteCount: Int, isJournal: Bool) -> Int {
    let lastLineEnd = text.suffix(newByteCount).lastIndex { byte in
      byte == ASCII.newline || (byte == UInt8(ascii: "\r") && !isJournal)
    }
    if let lastLineEnd { return lastLineEnd + 1 }
    guard !isJournal, text.count > Self.lineLengthLimit else { return 0 }
    let end = text.count - Self.heldBackLength
    return filter.secrets(in: text).first { $0.contains(end) }?.upperBound ?? end
  }

  /// Returns lines of JSON journal entries with the secrets in their messages redacted.
  private func redactedJournal(_ text: [UInt8]) -> [UInt8] {
    let lines = text.split(separator: ASCII.newline, omittingEmptySubsequences: false)
    return Array(lines.map { redactedJournalEntry(Array($0)) }.joined(separator: [ASCII.newline]))
  }

  /// Returns a journal entry with only its message redacted, because a short secret may also occur in its timestamp.
  ///
  /// A line that is not a JSON object is redacted as a whole.
  private func redactedJournalEntry(_ line: [UInt8]) -> [UInt8] {
    do throws(JSONError) {
      let limits = JSONLimits(bytes: line.count, depth: 8, takesAnyNumber: true)
      guard let fields = try JSONReader.parse(line, limits: limits).members else {
        return filter.blanked(line)
      }
      let redactedFields = fields.map { field in
        field.key == "MESSAGE" ? JSONValue.Member(field.key, redactedMessage(field.value)) : field
      }
      return JSONValue.object(redactedFields).compact
    } catch {
      return filter.blanked(line)
    }
  }

  /// Returns the value of a journal entry's `MESSAGE` field with its secrets redacted.
  ///
  /// The journal uses an array of bytes for anything but plain text, and an array of values for a repeated field.
  private func redactedMessage(_ value: JSONValue) -> JSONValue {
    if let text = value.text {
      return .string(String(decoding: filter.blanked(Array(text.utf8)), as: UTF8.self))
    }
    guard let elements = value.elements else { return value }
    let bytes = elements.compactMap { element in element.number.flatMap { UInt8(exactly: $0) } }
    guard bytes.count == elements.count else { return .array(elements.map { redactedMessage($0) }) }
    return .array(filter.blanked(bytes).map { .integer(Int($0)) })
  }

  /// Reads the secret files that it has not read before. If some are unreadable, it reads the others and then throws.
  mutating func loadNewSecrets() throws(InstallerError) {
    var firstError: InstallerError?
    for path in try findCandidatePaths() {
      do throws(InstallerError) {
        try loadSecret(at: path)
      } catch {
        firstError = firstError ?? error
      }
    }
    if let firstError { throw firstError }
  }

  /// Adds the value of a secret file to the filter, unless the file is missing or has been read before.
  private mutating func loadSecret(at candidate: String) throws(InstallerError) {
    guard let path = try tree.resolved(candidate), let status = try tree.status(path), status.kind == .file
    else { return }
    let identity = "\(status.inode) \(status.size) \(path)"
    guard !loadedFiles.contains(identity),
      let value = try tree.read(path, limit: SecretDirectory.fileSizeLimit)
    else { return }
    loadedFiles.insert(identity)
    // Rollouts keep certificates too, and everybody may see those.
    if !Self.isPublicCertificate(value) { filter.add(value) }
  }

  /// Returns every path that may have a secret: on the host, in each release, and in the history that rollouts keep.
  private func findCandidatePaths() throws(InstallerError) -> [String] {
    var paths = secretPaths
    for release in try listPaths(in: NodePaths.releases) {
      paths += secretPaths.map { release + "/files/" + $0 }
    }
    for directory in NodePaths.keptSecrets { paths += try listPaths(in: directory) }
    return paths
  }

  /// Returns the paths of a directory's entries, or none if it is missing. It follows links to the directory.
  private func listPaths(in directory: String) throws(InstallerError) -> [String] {
    guard let resolvedPath = try tree.resolved(directory) else { return [] }
    return try tree.list(resolvedPath).map { resolvedPath + "/" + $0 }
  }

  /// Returns whether a value is a PEM certificate without a private key.
  private static func isPublicCertificate(_ value: [UInt8]) -> Bool {
    value.starts(with: "-----BEGIN CERTIFICATE-----".utf8)
      && !ByteMatcher.contains(value, subsequence: Array("PRIVATE KEY".utf8))
  }
}
