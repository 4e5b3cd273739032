internal import Encodings

/// The files of a directory of keys, as editors, other systems and the variables of a CI leave them. Line ends, byte order
/// marks, blank lines, the kind of white space, comments behind `#` and the case of identifiers mean nothing. Everything
/// else that is not understood is a fault.
public enum KeyFile {
  /// What is wrong with a file. It never repeats the line, which may be a private key's.
  public struct Fault: Error, Hashable, Sendable {
    /// From 1; `nil` for what the whole file lacks.
    public let line: Int?
    /// Short, lower case, no full stop.
    public let message: String
  }

  /// A line that says something.
  struct Line {
    let number: Int
    let words: [[UInt8]]

    func fault(_ message: String) -> Fault { Fault(line: number, message: message) }
  }

  /// Reads `revoked`: identifiers, or whole lines of `.pub` files.
  public static func revoked(_ file: [UInt8]) throws(Fault) -> Set<String> {
    var found = Set<String>()
    for line in lines(file) {
      let words = line.words.map { lowercased($0) }
      if words[0].elementsEqual("ed25519".utf8) {
        found.insert(try BundleKey(line).keyID)
      } else if words.allSatisfy({ KeyLine.isIdentifier($0) }) {
        for word in words { found.insert(String(decoding: word, as: UTF8.self)) }
      } else {
        throw line.fault("not a key identifier of 16 hexadecimal digits")
      }
    }
    return found
  }

  /// Reads `threshold`: one number.
  public static func threshold(_ file: [UInt8]) throws(Fault) -> Int {
    let line = try only(in: file, "number")
    guard line.words.count == 1, let number = Int(String(decoding: line.words[0], as: UTF8.self)),
      (1...BundleFormat.signatureLimit).contains(number)
    else { throw line.fault("not a number from 1 to \(BundleFormat.signatureLimit)") }
    return number
  }

  static func only(in file: [UInt8], _ what: String) throws(Fault) -> Line {
    let lines = lines(file)
    guard let first = lines.first else { throw Fault(line: nil, message: "the file contains no \(what)") }
    guard lines.count == 1 else { throw lines[1].fault("the file may contain only one \(what)") }
    return first
  }

  static func lowercased(_ word: [UInt8]) -> [UInt8] { word.map { (65...90).contains($0) ? $0 + 32 : $0 } }

  private static func lines(_ file: [UInt8]) -> [Line] {
    let text = narrowed(file)
    // A carriage return alone ends a line too: otherwise a comment would hide all that follows.
    let ends = text.indices.filter { !(text[$0] == 13 && $0 + 1 < text.count && text[$0 + 1] == 10) }
    let all = ends.map { text[$0] }.split(omittingEmptySubsequences: false) { $0 == 10 || $0 == 13 }
    return all.enumerated().compactMap { index, line in
      // Files that were joined have a mark each.
      let bare = line.starts(with: [0xEF, 0xBB, 0xBF]) ? line.dropFirst(3) : line
      let words = bare.prefix { $0 != 35 }.split { $0 == 32 || $0 == 9 }.map { Array($0) }
      return words.isEmpty ? nil : Line(number: index + 1, words: words)
    }
  }

  /// UTF-16, as PowerShell redirects it, to bytes. What is not ASCII can only be in a comment, and becomes `?`.
  private static func narrowed(_ file: [UInt8]) -> [UInt8] {
    let isLittle = file.starts(with: [0xFF, 0xFE])
    guard isLittle || file.starts(with: [0xFE, 0xFF]), file.count % 2 == 0 else { return file }
    return stride(from: 2, to: file.count, by: 2).map { index in
      let (low, high) = isLittle ? (file[index], file[index + 1]) : (file[index + 1], file[index])
      return high == 0 && low < 128 ? low : 63
    }
  }
}

/// A key that signs bundles, as a node's key folder holds it: one line `ed25519 KEYID BASE64`.
public struct BundleKey: Hashable, Sendable {
  /// The 32 bytes (RFC 8032).
  public let bytes: [UInt8]
  /// The first 16 hexadecimal digits of their SHA-256.
  public let keyID: String

  /// Reads a key file; its identifier must be its key's.
  public init(file: [UInt8]) throws(KeyFile.Fault) { try self.init(KeyFile.only(in: file, "key")) }

  fileprivate init(_ line: KeyFile.Line) throws(KeyFile.Fault) {
    let words = line.words
    guard words.count == 3, KeyFile.lowercased(words[0]).elementsEqual("ed25519".utf8),
      let bytes = Base64.decode(words[2]), bytes.count == 32
    else { throw line.fault("not a key of the form `ed25519 IDENTIFIER BASE64`") }
    self.bytes = bytes
    keyID = KeyLine.identifier(of: bytes)
    guard KeyFile.lowercased(words[1]).elementsEqual(keyID.utf8) else {
      throw line.fault("the identifier does not belong to the key")
    }
  }
}
