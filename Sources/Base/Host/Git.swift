/// Questions to the repository that a directory is in. They change nothing.
public struct Git: Sendable {
  /// Why git does not answer, in its own words.
  public struct Failure: Error, Sendable {
    public let message: String
  }

  /// Hooks get these for their own repository, relative to their own directory.
  private static let unset = ["GIT_DIR", "GIT_WORK_TREE", "GIT_INDEX_FILE"].flatMap { ["-u", $0] }

  public let directory: String

  public init(directory: String) { self.directory = directory }

  /// The first line of the answer; `nil` if git fails.
  public func line(_ words: String...) -> String? {
    (try? records(words, separator: 10)).map { $0.first ?? "" }
  }

  /// What `git ls-files` lists, relative to the directory; `nil` if git fails.
  public func files(_ words: String...) -> [String]? { try? records(["ls-files", "-z"] + words) }

  public func tracks(_ file: String) -> Bool { files(file)?.isEmpty == false }

  /// Whether the clone lacks older commits, as in most CI jobs.
  public var isShallow: Bool { line("rev-parse", "--is-shallow-repository") == "true" }

  /// Whether a commit is the other one or comes before it, as far as this clone knows.
  public func isAncestor(_ commit: String, of other: String) -> Bool {
    if line("merge-base", "--is-ancestor", "--end-of-options", commit, other) != nil { return true }
    // A shallow clone still has the names of the parents.
    let text = try? records(["cat-file", "commit", "--end-of-options", other], separator: 10)
    return text?.prefix { !$0.hasPrefix("author ") }.contains("parent " + commit) == true
  }

  /// The parts of the answer.
  public func records(_ words: [String], separator: UInt8 = 0) throws(Failure) -> [String] {
    guard let program = HostProgram.find("git") else { throw Failure(message: "git is not installed") }
    let prefix = Self.unset.contains { HostEnvironment.value($0) != nil } ? ["env"] + Self.unset : []
    let result: HostProgram.Result
    do throws(HostError) {
      result = try HostProgram.run(
        prefix + [program, "--no-optional-locks", "-C", directory] + words, seconds: 60)
    } catch {
      throw Failure(message: error.message)
    }
    guard result.status == 0 else {
      throw Failure(message: String(decoding: result.errors.prefix { $0 != 10 }, as: UTF8.self))
    }
    return result.output.split(separator: separator).map { String(decoding: $0, as: UTF8.self) }
  }
}
