/// The ssh options that a flake declares for a machine.
struct DeclaredSSHOptions {
  private(set) var port: Int?
  private(set) var jumpHost: String?
  /// The arguments that a profile cannot express.
  private(set) var unsupportedArguments: [String] = []

  /// Extracts the port and the jump host from ssh's arguments. As in ssh, the first value of each counts.
  init(parsing arguments: [String]) {
    var remaining = arguments[...]
    while let argument = remaining.popFirst() {
      var option = [argument]
      if ["-p", "-J", "-o"].contains(argument) { option.append(remaining.popFirst() ?? "") }
      let (name, value) = Self.splitOption(option.joined())
      if ["-p", "port"].contains(name), let number = Int(value) {
        port = port ?? number
      } else if ["-J", "proxyjump"].contains(name) {
        jumpHost = jumpHost ?? value
      } else {
        unsupportedArguments += option
      }
    }
  }

  /// Splits an ssh option into name and value: `-p22` gives `-p` and `22`, and `-oPort=22` gives `port` and `22`.
  private static func splitOption(_ option: String) -> (name: String, value: String) {
    let setting = option.dropFirst(2).split(maxSplits: 1) { $0 == "=" || $0 == " " }
    if option.hasPrefix("-o"), setting.count == 2 { return (setting[0].lowercased(), String(setting[1])) }
    return (String(option.prefix(2)), String(option.dropFirst(2)))
  }
}
