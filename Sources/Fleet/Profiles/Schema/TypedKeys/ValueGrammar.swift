/// The grammar of a single value: which texts are valid, and what a text means.
protocol ValueGrammar<Value>: Sendable {
  associatedtype Value: Sendable

  /// The grammar together with its parser.
  var parsedGrammar: ParsedGrammar<Value> { get }
}

extension ScalarType: ValueGrammar {
  /// The grammar for a value that stays a text.
  var parsedGrammar: ParsedGrammar<String> { parsed { $0 } }

  /// Returns this grammar together with the function that makes a value from a text.
  func parsed<Parsed>(by parse: @escaping @Sendable (String) -> Parsed?) -> ParsedGrammar<Parsed> {
    ParsedGrammar(scalarType: self, parse: parse)
  }
}
