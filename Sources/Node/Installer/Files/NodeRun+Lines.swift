internal import InstallerCalls

extension NodeRun {
  /// The non-empty lines that the program printed.
  var outputLines: [String] {
    output.split(separator: ASCII.newline).map { String(decoding: $0, as: UTF8.self) }
  }
}
