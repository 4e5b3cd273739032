internal import CommandLineKit
internal import Diagnostics
internal import FleetModel

extension ParsedArguments {
  /// The value of `--format` that says how to print, as opposed to one that names a kind of image.
  var printedFormat: String? { values(of: .format).last { !ImageCommand.formats.contains($0) } }

  /// Returns the first of `options` that was given.
  func firstGiven(of options: [OptionSpec]) -> OptionSpec? { options.first(where: contains) }

  /// Returns those of `options` that were given, with their values, as one would type them again.
  func repeatedArguments(for options: OptionSpec...) -> [String] {
    options.filter(contains).flatMap { option -> [String] in
      if case .flag = option.value { return [option.spelling] }
      return values(of: option).flatMap { [option.spelling, $0] }
    }
  }

  /// Throws a usage error if `option` was given together with one of `others`.
  func rejectCombining(_ option: OptionSpec, with others: OptionSpec...) throws(CommandFailure) {
    guard contains(option), let other = firstGiven(of: others) else { return }
    throw .usage("\(option.spelling) cannot be combined with \(other.spelling)", help: "remove one of them")
  }

  /// Throws a usage error if one of `options` was given, as it has no effect in this form of the command.
  func rejectOptions(_ options: [OptionSpec], withoutEffectIn form: String) throws(CommandFailure) {
    guard let option = firstGiven(of: options) else { return }
    throw .usage(
      "\(option.spelling) has no effect with `\(form)`", help: "remove it, or see `imagegen \(verb) --help`")
  }

  /// Returns the words of an option that may be repeated, and whose values may be lists such as `LC001,EX`.
  func commaSeparatedValues(of option: OptionSpec) throws(CommandFailure) -> [String] {
    var words: [String] = []
    for value in values(of: option) {
      let items = value.split { $0 == "," || $0 == " " }
      guard !items.isEmpty else {
        throw .usage("\(option.spelling) has an empty value", help: "give it one, or remove it")
      }
      words += items.map(String.init)
    }
    return words
  }

  /// Returns the value or the default of a timeout option, which is a number of seconds or a time with a unit.
  func parseTimeoutInSeconds(of option: OptionSpec) throws(CommandFailure) -> Int {
    let text = value(of: option) ?? ""
    guard let seconds = Int(text) ?? TimeSpan(text).map({ $0.milliseconds / 1000 }),
      (1...86_400).contains(seconds)
    else {
      throw .usage(
        "\(option.spelling) needs a time from one second to one day, not \(text)",
        help: "write it as 90, 90s or 5min")
    }
    return seconds
  }

  /// Parses `--at-once`, the number or percentage of nodes that change together. Returns nil if it is absent.
  func parseAtOnce() throws -> AtOnce? {
    guard let text = value(of: .atOnce) else { return nil }
    guard let limit = AtOnce(text) else {
      throw CommandFailure.usage(
        "--at-once needs \(AtOnce.expected), not \(text)", help: "use, for example: 25%")
    }
    return limit
  }
}
