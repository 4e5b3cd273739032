/// What one version of systemd has answered to samples of values for a directive.
public struct Vocabulary: Sendable {
  /// Whether an empty value resets the directive. Otherwise systemd rejects it.
  public private(set) var acceptsEmptyValue: Bool = false
  /// Whether systemd rejects a value with an unclosed quote, because it splits the value into quoted words.
  public private(set) var requiresClosedQuotes: Bool = false
  private(set) var expandsSpecifiers: Bool = false
  /// The words that the directive takes besides booleans.
  private(set) var words: [String] = []
  private var acceptsBoolean: Bool = false

  /// The words that a person can choose from. It is empty unless the directive takes one of a few.
  public var choices: [String] { (acceptsBoolean ? ["yes", "no"] : []) + words }

  /// Whether the directive takes one of a few words.
  var isChoice: Bool { acceptsBoolean || !words.isEmpty }

  /// Reads a row of `DirectiveValueTable.vocabularies`.
  init(row: ArraySlice<String>) {
    for word in row {
      switch word {
      case "empty": acceptsEmptyValue = true
      case "quotes": requiresClosedQuotes = true
      case "expands": expandsSpecifiers = true
      case "boolean": acceptsBoolean = true
      default: words.append(String(word.dropFirst()))
      }
    }
  }

  func contains(_ word: String) -> Bool {
    acceptsBoolean && ValueReading.boolean(word) != nil || words.contains(word)
  }
}
