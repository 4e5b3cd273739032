internal import Diagnostics
internal import Host

/// The repository that is reviewed. Git runs none of its hooks, filters and monitors.
struct Repository {
  /// The top of its working tree, absolute.
  let top: String

  /// The one that the working directory is in.
  init() throws(CommandFailure) {
    guard HostProgram.find("git") != nil else {
      throw CommandFailure(status: .environment, message: "git is not installed", help: "install git")
    }
    do throws(Git.Failure) {
      let lines = try Git(directory: ".").records(["rev-parse", "--show-toplevel"], separator: 10)
      top = HostFile.real(lines.joined(separator: "\n"))
    } catch {
      guard IgnoreFile.isInRepository(HostFile.real(".")) else {
        throw .usage(
          "review needs a git repository, and the working directory is not in one",
          help: "run it in a checkout; `imagegen lint` and `imagegen diff` work without git")
      }
      throw Self.failure(error.message)
    }
  }

  /// The first line of git's answer; `nil` if it fails.
  func line(_ words: String...) -> String? { (try? records(words, separator: 10)).map { $0.first ?? "" } }

  func records(_ words: [String], separator: UInt8 = 0) throws(CommandFailure) -> [String] {
    do throws(Git.Failure) {
      return try HostWorkspace(top).enter { () throws(Git.Failure) in
        try Git(directory: top).records(words, separator: separator)
      }
    } catch {
      throw Self.failure(error.message)
    }
  }

  /// In bytes, in the order of the identifiers.
  func sizes(ofBlobs ids: [String]) throws(CommandFailure) -> [Int] {
    let lines = try blobs(ids, "--batch-check=%(objectsize)", bytes: 0).split(separator: 10)
    let sizes = lines.compactMap { Int(String(decoding: $0, as: UTF8.self)) }
    guard sizes.count == ids.count else {
      throw Self.failure("the repository lacks the content of some files")
    }
    return sizes
  }

  /// As they are stored: no filter and no attribute applies.
  func contents(ofBlobs wanted: [(id: String, size: Int)]) throws(CommandFailure) -> [ArraySlice<UInt8>] {
    let total = wanted.reduce(0) { $0 + $1.size }
    var rest = try blobs(wanted.map(\.id), "--batch=%(objectsize)", bytes: total)[...]
    var contents: [ArraySlice<UInt8>] = []
    for blob in wanted {
      let head = "\(blob.size)\n".utf8
      guard rest.starts(with: head), rest.count > head.count + blob.size else {
        throw Self.failure("git cannot read the object \(blob.id)")
      }
      contents.append(rest.dropFirst(head.count).prefix(blob.size))
      rest = rest.dropFirst(head.count + blob.size + 1)
    }
    return contents
  }

  /// Outside the workspace, so that a partial clone can fetch what it lacks.
  private func blobs(_ ids: [String], _ option: String, bytes: Int) throws(CommandFailure) -> [UInt8] {
    // Hooks get these variables relative to their own directory.
    let git = [
      "env", "-u", "GIT_DIR", "-u", "GIT_WORK_TREE", "git", "-C", top, "cat-file", "--buffer", option,
    ]
    let input = Array(ids.map { $0 + "\n" }.joined().utf8)
    let result = try onHost { () throws(HostError) in
      try HostProgram.run(git, input: input, limit: bytes + 2 * input.count + (1 << 20))
    }
    guard result.status == 0 else { throw Self.failure(result) }
    return result.output
  }

  static func failure(_ result: HostProgram.Result) -> CommandFailure {
    failure(String(decoding: result.errors.prefix { $0 != 10 }, as: UTF8.self))
  }

  private static func failure(_ message: String) -> CommandFailure {
    CommandFailure(status: .environment, message: "git fails: \(message)", help: nil)
  }
}

/// Runs a step whose failure is the environment's.
func onHost<Value>(_ step: () throws(HostError) -> Value) throws(CommandFailure) -> Value {
  do throws(HostError) { return try step() } catch { throw .environment(error) }
}
