internal import Host

/// A file with one public key, and a comment in which imagegen notes something about it: `# WORD VALUE…`.
struct RecipientFile {
  let key: String
  private let comments: [[String]]

  init(_ key: String, note word: String, _ values: [String]) {
    self.key = key
    comments = values.isEmpty ? [] : [["#", word] + values]
  }

  init(_ name: String, in directory: StoreDirectory) throws(SecretError) {
    let path = "\(directory.path)/\(name)"
    let bytes = try SecretError.onHost { () throws(HostError) in try directory.read(name) }?.bytes ?? []
    guard !KeyText.hasConflict(bytes) else {
      throw .refused("\(path) \(SecretFlaw.conflict.message)", help: SecretError.takeOneSide(of: path))
    }
    let lines = KeyText.lines(bytes)
    let keys = lines.filter { !$0[0].hasPrefix("#") }
    guard keys.count == 1 else { throw .damaged(path) }
    key = keys[0].prefix(2).joined(separator: " ")
    comments = lines.filter { $0[0] == "#" }
  }

  func note(_ word: String) -> [String] {
    Array(comments.first { $0.starts(with: ["#", word]) }?.dropFirst(2) ?? [])
  }

  func write(_ name: String, to directory: StoreDirectory, isBarrier: Bool = false) throws(SecretError) {
    let text = ([[key]] + comments).map { $0.joined(separator: " ") + "\n" }.joined()
    try SecretError.onHost { () throws(HostError) in
      try directory.write(Array(text.utf8), as: name, isBarrier: isBarrier)
    }
  }
}
