internal import CommandLineKit
internal import Diagnostics
internal import FleetModel

extension ParsedArguments {
  /// Returns the value or the default of `--timeout`, which is a number of seconds or a time with a unit.
  func timeoutInSeconds() throws(CommandFailure) -> Int {
    let text = value("timeout") ?? ""
    guard let seconds = Int(text) ?? TimeSpan(text).map({ $0.milliseconds / 1000 }),
      (1...86_400).contains(seconds)
    else {
      throw .usage(
        "--timeout needs a time from one second to one day, not \(text)", help: "write it as 90, 90s or 5min")
    }
    return seconds
  }
}
