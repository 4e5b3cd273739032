internal import Host

/// Questions to the repository that a directory is in. They change nothing.
struct Git: Sendable {
  let directory: String

  /// The first line of the answer; `nil` if git fails.
  func line(_ words: String...) -> String? {
    output(words).map { String(decoding: $0.prefix { $0 != 10 }, as: UTF8.self) }
  }

  /// What `git ls-files` lists, relative to the directory; `nil` if git fails.
  func files(_ words: String...) -> [String]? {
    output(["ls-files", "-z"] + words)?.split(separator: 0).map { String(decoding: $0, as: UTF8.self) }
  }

  func tracks(_ file: String) -> Bool { files(file)?.isEmpty == false }

  /// Whether the clone lacks older commits, as in most CI jobs.
  var isShallow: Bool { line("rev-parse", "--is-shallow-repository") == "true" }

  private func output(_ words: [String]) -> [UInt8]? {
    let result = try? HostProgram.run(["git", "--no-optional-locks", "-C", directory] + words, seconds: 60)
    return result?.status == 0 ? result?.output : nil
  }
}
