/// A token of the Nix language. Two tokens are equal if their kinds and bytes are, wherever they are in a file.
public struct NixToken: Hashable, Sendable {
  public enum Kind: UInt8, Sendable {
    case identifier, keyword, number, uri, searchPath
    /// An operator, a bracket, a quote or a separator.
    case symbol
    /// A path without interpolation.
    case path
    /// The part of a path before its first interpolation.
    case pathStart
    /// An empty token that ends a path with interpolation.
    case pathEnd
    /// The part of a string or a path between its delimiters and interpolations, with its escapes and indentation.
    case text
    /// Bytes that are not valid Nix, or the rest of a file after an error.
    case invalid
  }

  public let kind: Kind
  /// The token as it is written. The slice's indices are offsets into the file.
  public let bytes: ArraySlice<UInt8>

  public init(_ kind: Kind, _ bytes: ArraySlice<UInt8>) {
    self.kind = kind
    self.bytes = bytes
  }

  /// The bytes as a string, with invalid UTF-8 replaced.
  public var spelling: String { String(decoding: bytes, as: UTF8.self) }

  /// Returns whether the token is this symbol or keyword.
  public func matches(_ word: String) -> Bool {
    (kind == .symbol || kind == .keyword) && bytes.count == word.utf8.count && bytes.elementsEqual(word.utf8)
  }
}
