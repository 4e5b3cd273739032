/// Questions to the repository that a directory is in. They change nothing.
public struct Git: Sendable {
  /// Why git does not answer, in its own words.
  public struct Failure: Error, Sendable {
    public let message: String
  }

  public let directory: String
  /// The options with which env(1) removes the variables that git sets for a hook.
  private let unset: [String]

  /// - Parameter seesPendingCommit: Whether to use the index of the commit whose hook runs this program. With
  ///   `git commit --all`, that is not the repository's own.
  public init(directory: String, seesPendingCommit: Bool = false) {
    self.directory = directory
    // Hooks get these for their own repository, relative to their own directory.
    let variables = ["GIT_DIR", "GIT_WORK_TREE"] + (seesPendingCommit ? [] : ["GIT_INDEX_FILE"])
    unset = variables.filter { HostEnvironment.value($0) != nil }.flatMap { ["-u", $0] }
  }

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
    let output = try HostWorkspace.current == nil ? answer(to: words) : confinedAnswer(to: words)
    return output.split(separator: separator).map { String(decoding: $0, as: UTF8.self) }
  }

  /// A stranger's repository may configure programs that git runs even for a question: a file system monitor, hooks,
  /// filters, and transports that fetch missing objects.
  private func confinedAnswer(to words: [String]) throws(Failure) -> [UInt8] {
    do throws(HostError) { try HostWorkspace.admit(directory) } catch {
      throw Failure(message: error.message)
    }
    let variables = ["GIT_ALLOW_PROTOCOL=", "GIT_NO_LAZY_FETCH=1"]
    var settings = ["core.fsmonitor=", "core.hooksPath=/dev/null", "log.showSignature=false"]
    let keys = try answer(to: ["config", "--list", "--name-only", "-z"], variables: variables)
    for key in keys.split(separator: 0) where key.starts(with: "filter.".utf8) {
      guard let name = String(validating: key, as: UTF8.self), !key.contains(UInt8(ascii: "=")) else {
        throw Failure(message: "the name of a filter in git's configuration has = or is not UTF-8")
      }
      // An empty value is no program, and false for `required`.
      settings.append(name + "=")
    }
    return try answer(to: settings.flatMap { ["-c", $0] } + words, variables: variables)
  }

  private func answer(to words: [String], variables: [String] = []) throws(Failure) -> [UInt8] {
    let prefix = unset.isEmpty && variables.isEmpty ? [] : ["env"] + unset + variables
    let outcome = HostWorkspace.$current.withValue(nil) {
      HostProgram.find("git").map { program in
        Result { () throws(HostError) in
          try HostProgram.run(
            prefix + [program, "--no-optional-locks", "-C", directory] + words, seconds: 60)
        }
      }
    }
    switch outcome {
    case nil: throw Failure(message: "git is not installed")
    case .failure(let error): throw Failure(message: error.message)
    case .success(let result) where result.status == 0: return result.output
    case .success(let result):
      throw Failure(message: String(decoding: result.errors.prefix { $0 != 10 }, as: UTF8.self))
    }
  }
}
