internal import Host

/// ssh and its kin, on the operator's machine.
enum LocalProgram {
  @discardableResult
  static func run(
    _ words: [String], input: [UInt8] = [], seconds: Int = 60, listener: (@Sendable ([UInt8]) -> Void)? = nil,
    source: HostProgram.Source? = nil, filter: (any HostProgram.Filter)? = nil
  ) async throws(ConnectionFailure) -> HostProgram.Result {
    let argv = try detached(words)
    do throws(HostError) {
      return try await HostProgram.runAside(
        argv, input: input, limit: .max, seconds: seconds, listener: listener, source: source,
        filter: filter)
    } catch {
      throw failure(error, of: words[0], seconds: seconds)
    }
  }

  /// Starts one that takes several requests.
  static func start(_ words: [String]) throws(ConnectionFailure) -> HostDialogue {
    let argv = try detached(words)
    do throws(HostError) { return try HostDialogue(argv) } catch { throw .local(error) }
  }

  static func failure(_ error: HostError, of name: String, seconds: Int) -> ConnectionFailure {
    error.isTimeout ? .silent("\(name) took longer than \(seconds) s") : .local(error)
  }

  /// Ctrl-C at a terminal is for this program alone, which ends between two steps.
  private static func detached(_ words: [String]) throws(ConnectionFailure) -> [String] {
    guard HostProgram.find(words[0]) != nil else { throw .noProgram("\(words[0]) is not installed here") }
    return ["setsid"] + words
  }
}

extension [UInt8] {
  /// Without empty ones.
  var textLines: [String] {
    String(decoding: self, as: UTF8.self).split(whereSeparator: \.isNewline).map(String.init)
  }
}
