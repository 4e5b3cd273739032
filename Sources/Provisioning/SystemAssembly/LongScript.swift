internal import Host

/// A script that takes a while and reports as mmdebstrap does: steps as `I: …` and errors as `E: …` on standard error.
package enum LongScript {
  package struct Failure: Error {
    /// `nil` if it did not run to its end.
    package let status: Int32?
    package let reason: String
  }

  /// Seconds.
  private static let timeLimit: Int = 7200

  /// - Parameter environment: All its variables; those of this process when `nil`.
  package static func run(
    _ words: [String], in directory: String, environment: [String: String]? = nil,
    progress: @escaping @Sendable (String) -> Void
  ) throws(Failure) {
    let result: HostProgram.Result
    do throws(HostError) {
      result = try HostProgram.run(
        words, environment: environment, directory: directory, seconds: timeLimit,
        listener: { line in
          if line.starts(with: "I: ".utf8) { progress(String(decoding: line.dropFirst(3), as: UTF8.self)) }
        })
    } catch {
      throw Failure(status: nil, reason: error.message)
    }
    guard result.status != 0 else { return }
    let lines = String(decoding: result.errors, as: UTF8.self).split(separator: "\n")
    let reason: Substring? =
      lines.first { $0.hasPrefix("E: ") }?.dropFirst(3) ?? lines.last { !$0.hasPrefix("I: ") }
    throw Failure(
      status: result.status, reason: reason.map(String.init) ?? "a program exited with \(result.status)")
  }
}
