internal import Age
internal import Digests

/// A short public name of a key.
struct KeyID: Hashable, Sendable, CustomStringConvertible {
  let description: String

  init(_ text: String) { description = text }
  init(of recipient: AgeRecipient) { description = shortDigest(of: recipient.bytes) }
}

/// 16 hexadecimal digits.
func shortDigest(of bytes: [UInt8]) -> String { String(SHA256.digest(of: bytes).description.prefix(16)) }

/// `store.pub`: the key that files are sealed for, and the names of those before it. `age -R` reads the file too.
struct StoreKey {
  static let file = "store.pub"

  let recipient: AgeRecipient
  /// All keys so far, this one last.
  let history: [KeyID]

  var id: KeyID { KeyID(of: recipient) }

  init(_ recipient: AgeRecipient, after earlier: [KeyID]) {
    self.recipient = recipient
    history = earlier + [KeyID(of: recipient)]
  }

  init(in directory: StoreDirectory) throws(SecretError) {
    let text = try RecipientFile(Self.file, in: directory)
    guard let recipient = AgeRecipient(text.key) else { throw .damaged("\(directory.path)/\(Self.file)") }
    self.init(recipient, after: text.note("after").map { KeyID($0) })
  }

  /// Operators have the key on the disk before anything is sealed for it.
  func write(to directory: StoreDirectory) throws(SecretError) {
    try RecipientFile(recipient.description, note: "after", history.dropLast().map(\.description))
      .write(Self.file, to: directory, isBarrier: true)
  }
}
