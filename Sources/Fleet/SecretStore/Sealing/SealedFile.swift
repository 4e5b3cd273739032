internal import Age

/// A private file of an encrypted store. Its label tells without any key whether it is whole, in its place and for the
/// current key: `-> imagegen KEY PATH CHECKSUM FIRST-KEY STAMP [first]`.
struct SealedFile {
  /// What a value keeps when it is sealed again.
  struct Origin {
    /// The first key that it was sealed for. Git's history has it under that key for ever.
    let key: KeyID
    let stamp: String
    /// See `SecretFolder.isFirstValue`.
    var isFirst: Bool = false
  }

  /// Where a value comes from that is being sealed.
  enum Source {
    /// Nobody has had it.
    case new(isFirst: Bool)
    /// The store has it under another name or key.
    case stored(Origin)
    /// It may be one that the store has had since that key.
    case perhapsKnown(since: KeyID)
  }

  private static let kind = "imagegen"

  let age: AgeFile
  /// `nil` if the `age` program wrote the file.
  let label: (key: KeyID, origin: Origin)?
  private let file: SecretFile

  var stamp: String { label?.origin.stamp ?? shortDigest(of: age.payload) }

  static func seal(_ value: [UInt8], as file: SecretFile, for key: StoreKey, from source: Source) -> [UInt8] {
    AgeFile.seal(value, for: key.recipient) { payload in
      let checksum = shortDigest(of: payload)
      let origin: Origin =
        switch source {
        case .new(let isFirst): Origin(key: key.id, stamp: checksum, isFirst: isFirst)
        case .stored(let origin): origin
        case .perhapsKnown(let first): Origin(key: first, stamp: checksum)
        }
      return [kind, key.id.description, file.path, checksum, origin.key.description, origin.stamp]
        + (origin.isFirst ? ["first"] : [])
    }
  }

  init(_ bytes: [UInt8], as file: SecretFile) throws(SecretFlaw) {
    guard let age = AgeFile(bytes) else { throw KeyText.hasConflict(bytes) ? .conflict : .damaged }
    (self.age, self.file) = (age, file)
    if let words = age.note(Self.kind) {
      guard words.count >= 6, let named = SecretFile(words[2]), words[3] == shortDigest(of: age.payload)
      else {
        throw KeyText.hasConflict(bytes) ? .conflict : .damaged
      }
      guard named == file else { throw .moved(from: named) }
      label = (
        KeyID(words[1]), Origin(key: KeyID(words[4]), stamp: words[5], isFirst: words[6...].contains("first"))
      )
    } else {
      label = nil
    }
    guard age.size > 0 else { throw .empty }
    guard age.size <= SecretFolder.limit else { throw .tooLarge }
  }

  func open(with keys: [KeyID: AgeKey]) throws(SecretError) -> (value: [UInt8], origin: Origin) {
    if let label, keys[label.key] == nil { throw .flawed(file, .otherKey) }
    for (id, key) in keys where id == label?.key ?? id {
      if let value = age.open(with: key) { return (value, label?.origin ?? Origin(key: id, stamp: stamp)) }
    }
    throw .flawed(file, .damaged)
  }
}

/// What the bytes of a sealed file say without a key. Only opening the file would show that it is true.
public struct SealedLabel: Sendable {
  /// The store's key that it is sealed for.
  public let key: String
  /// Stays the same when the value is sealed again.
  public let stamp: String
  /// Of the value, in bytes.
  public let size: Int

  /// `nil` if it is damaged or has no label.
  public init?(_ bytes: [UInt8], of file: SecretFile) {
    guard let sealed = try? SealedFile(bytes, as: file), let label = sealed.label else { return nil }
    (key, stamp, size) = (label.key.description, label.origin.stamp, sealed.age.size)
  }
}
