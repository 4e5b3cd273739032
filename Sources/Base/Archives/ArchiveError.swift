/// Why an archive cannot be read or written.
public enum ArchiveError: Error, Hashable, Sendable {
  /// libarchive's words; it may have been a warning: what it only warns of it has guessed.
  case malformed(String)
  /// A member's name is missing or is no UTF-8.
  case name
  /// More members or bytes than asked for.
  case limit
  /// No memory.
  case memory
}
