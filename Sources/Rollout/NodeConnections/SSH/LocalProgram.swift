internal import Host

/// ssh and its kin, on the operator's machine.
enum LocalProgram {
  @discardableResult
  static func run(
    _ words: [String], input: [UInt8] = [], seconds: Int = 60, listener: (@Sendable ([UInt8]) -> Void)? = nil,
    source: HostProgram.Source? = nil, filter: (any HostProgram.Filter)? = nil
  ) async throws(ConnectionFailure) -> HostProgram.Result {
    guard HostProgram.find(words[0]) != nil else { throw .noProgram("\(words[0]) is not installed here") }
    do throws(HostError) {
      // Ctrl-C at a terminal is for this program alone, which ends between two steps.
      return try await HostProgram.runAside(
        ["setsid"] + words, input: input, limit: .max, seconds: seconds, listener: listener, source: source,
        filter: filter)
    } catch {
      throw error.isTimeout ? .silent("\(words[0]) took longer than \(seconds) s") : .local(error)
    }
  }
}

extension [UInt8] {
  /// Without empty ones.
  var textLines: [String] {
    String(decoding: self, as: UTF8.self).split(whereSeparator: \.isNewline).map(String.init)
  }
}
