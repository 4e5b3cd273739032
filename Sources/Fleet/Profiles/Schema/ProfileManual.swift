/// Finds keys of the profile language by what people write: a path such as `check --explain` prints, or a bare key.
public enum ProfileManual {
  /// Every key, in the order of the files and of their schema.
  public static var keys: [ProfileKey] { ProfileKeyWalk.all }

  /// What was found for a word.
  public struct Answer: Sendable {
    /// The keys that the word leads to from the top of a file.
    public var meant: [ProfileKey]
    /// Keys further down whose path ends with the word.
    public var others: [ProfileKey]
  }

  /// Returns the keys that a word names. The word `references` names all references.
  public static func search(_ word: String) -> Answer {
    if word == "references" {
      return Answer(meant: keys.filter { $0.place == .reference && $0.path.count == 1 }, others: [])
    }
    var words = word.split(separator: ".", omittingEmptySubsequences: false).map(key)
    guard words.allSatisfy({ !$0.isEmpty }) else { return Answer(meant: [], others: []) }
    let candidates = removePlace(from: &words)
    var meant = candidates.filter { $0.isReached(by: words) }
    if meant.isEmpty {
      let around = candidates.filter { $0.surrounds(words) }
      meant = around.filter { $0.path.count == around.map(\.path.count).max() }
      if meant.isEmpty { meant = references(in: words, among: candidates) }
    }
    let others = candidates.filter { key in
      key.names.suffix(words.count) == words[...]
        && !meant.contains { $0.place == key.place && $0.path == key.path }
    }
    return Answer(meant: meant, others: others)
  }

  /// The reference that the words end with, below a key that takes one: `command[0].program`.
  private static func references(in words: [String], among candidates: [ProfileKey]) -> [ProfileKey] {
    for count in words.indices.dropFirst() {
      let outer = candidates.contains {
        $0.field.type.takesReference && $0.isReached(by: Array(words[..<count]))
      }
      let inner = keys.filter { $0.place == .reference && $0.isReached(by: Array(words[count...])) }
      if outer, !inner.isEmpty { return inner }
    }
    return []
  }

  /// A part of a path without the position in a list, and without the sign that extends one.
  private static func key(_ part: Substring) -> String {
    let name = String(part.prefix { $0 != "[" })
    return ListOperator.split(name).name
  }

  /// Removes what only says which file is meant, and returns the keys that may stand there.
  private static func removePlace(from words: inout [String]) -> [ProfileKey] {
    var places: Set<ProfileKey.Place> = Set(ProfileKey.Place.allCases)
    switch words[0] {
    case "services" where words.count > 2:
      words.removeFirst(2)
      places = [.service, .reference]
    case "nodes" where words.count > 2, "roles" where words.count > 2:
      words.removeFirst(2)
      places = [.node]
    case "defaults" where words.count > 1:
      words.removeFirst()
      places = [.node]
    default: break
    }
    if words[0] == "override", words.count > 2 {
      words.removeFirst(2)
      places = [.service, .reference]
    }
    return keys.filter { places.contains($0.place) }
  }
}

extension ProfileKey {
  /// The path without the names that a fleet chooses.
  fileprivate var names: [String] { path.filter { $0 != "NAME" } }

  /// Whether the words lead to this key, with or without the names in between.
  fileprivate func isReached(by words: [String]) -> Bool {
    names == words || (path.count == words.count && zip(path, words).allSatisfy { $0 == "NAME" || $0 == $1 })
  }

  /// Whether the words lead to something in this key's value that has no row of its own.
  fileprivate func surrounds(_ words: [String]) -> Bool {
    guard words.count > path.count, zip(path, words).allSatisfy({ $0 == "NAME" || $0 == $1 }) else {
      return false
    }
    switch field.type {
    case .content: return true
    case .map where keys.isEmpty: return true
    case .map: return words.count == path.count + 1
    default: return false
    }
  }
}

extension SchemaType {
  /// Whether a reference may be the value, or one of the values.
  fileprivate var takesReference: Bool {
    switch self {
    case .value: true
    case .list(let value, _, _), .map(_, let value): value.takesReference
    case .scalar, .content, .additive, .object, .variants, .either: false
    }
  }
}
