public import SystemdUnits

extension Directive {
  /// The words that it takes, where they are few; the linter's grammar, for editors.
  public var choices: [String] {
    let truths = ["yes", "no"]
    if kind == .boolean { return truths }
    guard let (words, orBoolean) = ValueGrammar.words(of: kind, name) else { return [] }
    return (orBoolean ? truths : []) + words
  }
}
