internal import CommandLineKit
internal import Diagnostics

extension ParsedArguments {
  /// Returns the words of an option that may be repeated, and whose values may be lists such as `LC001,EX`.
  func commaSeparatedValues(_ option: String) throws(CommandFailure) -> [String] {
    var words: [String] = []
    for value in values(option) {
      let items = value.split { $0 == "," || $0 == " " }
      guard !items.isEmpty else {
        throw .usage("--\(option) has an empty value", help: "give it one, or remove it")
      }
      words += items.map(String.init)
    }
    return words
  }
}
