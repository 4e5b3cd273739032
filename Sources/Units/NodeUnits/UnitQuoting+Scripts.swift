internal import SystemdUnits

extension UnitQuoting {
  /// Returns the command line with which sh runs a script that has one command on each line, without its comments.
  static func shellCommand(running script: String) -> String {
    let lines = script.utf8.split(separator: UInt8(ascii: "\n")).filter { $0.first != UInt8(ascii: "#") }
    return execLine(["/bin/sh", "-c", lines.map(Substring.init).joined(separator: "; ")])
  }
}
