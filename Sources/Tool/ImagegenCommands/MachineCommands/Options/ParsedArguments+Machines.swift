internal import CommandLineKit
internal import Diagnostics
internal import FleetModel

extension ParsedArguments {
  /// Throws a usage error if `option` was given together with one of `others`.
  func rejectCombining(_ option: String, with others: String...) throws {
    guard flag(option), let other = others.first(where: flag) else { return }
    throw CommandFailure.usage("--\(option) cannot be combined with --\(other)", help: "remove one of them")
  }

  /// Returns the flags among `names` that were given, as they are typed.
  func givenFlags(_ names: String...) -> [String] {
    names.filter(flag).map { "--" + $0 }
  }

  /// Parses `--at-once`, the number or percentage of nodes that change together. Returns nil if it is absent.
  func parseAtOnce() throws -> AtOnce? {
    guard let text = value("at-once") else { return nil }
    guard let limit = AtOnce(text) else {
      throw CommandFailure.usage(
        "--at-once needs \(AtOnce.expected), not \(text)", help: "use, for example: 25%")
    }
    return limit
  }
}
