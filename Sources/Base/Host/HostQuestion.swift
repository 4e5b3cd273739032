private import CHost

/// Questions to whoever sits at the terminal.
public enum HostQuestion {
  /// Whether standard input and standard error are terminals: somebody reads the question and can answer.
  public static var isPossible: Bool {
    HostTerminal.isTerminal(0) && HostTerminal.isTerminal(.standardError)
  }

  /// What is typed after the prompt, which nobody sees; `nil` when it is Ctrl-C or the end of input.
  public static func hiddenAnswer(to prompt: String) -> [UInt8]? {
    defer { try? HostStream.write([10], to: .standardError) }
    var result = 0
    let line = unsafe [UInt8](unsafeUninitializedCapacity: 1024) { buffer, count in
      result = unsafe linux_read_hidden(0, prompt, buffer.baseAddress, buffer.count)
      count = max(result, 0)
    }
    return result < 0 ? nil : line
  }

  /// The line that is typed next, without its end; `nil` at the end of input.
  public static func answer() -> String? {
    let input = HostDescriptor(linux_copy_descriptor(0))
    var line: [UInt8] = []
    while line.count < 4096, let byte = try? input.fill(1, path: "standard input").first {
      if byte == 10 { return String(decoding: line, as: UTF8.self) }
      line.append(byte)
    }
    return line.isEmpty ? nil : String(decoding: line, as: UTF8.self)
  }
}
