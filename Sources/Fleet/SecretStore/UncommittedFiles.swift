public import Diagnostics
internal import Encodings
internal import Host

/// How an encrypted store differs from the commit that is checked out, by paths below the store.
public struct UncommittedFiles: Sendable {
  private var added: [String] = []
  private var changed: [String] = []
  private var deleted: [String] = []
  private let path: String
  /// Why git cannot tell.
  private var failure: String?

  /// Nothing differs in a plain store, or outside of a repository.
  public init(of store: SecretFolder) {
    path = store.path
    guard store.isSealed else { return }
    let git: Git = Git(directory: store.path)
    guard IgnoreFile.isInRepository(HostFile.real(store.path)) else { return }
    do throws(Git.Failure) { try ask(git) } catch { failure = error.message }
  }

  private mutating func ask(_ git: Git) throws(Git.Failure) {
    added = try git.records(["ls-files", "-z", "--others", "--exclude-standard"])
    let words: [String]
    do throws(Git.Failure) {
      words = try git.records(["diff", "-z", "--name-status", "--no-renames", "--relative", "HEAD", "--"])
    } catch {
      guard git.line("rev-parse", "--verify", "HEAD") == nil else { throw error }
      // The repository has no commit yet.
      added += try git.records(["ls-files", "-z", "--cached"])
      return
    }
    for index in stride(from: 1, to: words.count, by: 2) {
      switch words[index - 1] {
      case "A": added.append(words[index])
      case "D": deleted.append(words[index])
      default: changed.append(words[index])
      }
    }
  }

  /// Files that the commit lacks; `nil` if git cannot tell.
  public var new: Set<SecretFile>? { failure == nil ? Set(added.compactMap(SecretFile.init(stored:))) : nil }

  /// Files that only the commit has.
  var gone: Set<SecretFile> { Set(deleted.compactMap(SecretFile.init(stored:))) }

  /// What to do after a change; `nil` if git has all of it.
  public var advice: String? {
    failure == nil && added.isEmpty && changed.isEmpty && deleted.isEmpty
      ? nil : "run `git add -A \(shellWord(path))`, then commit and push"
  }

  /// Says if other checkouts cannot have what this one has.
  public var report: Report {
    if let failure {
      return Report(
        Diagnostic(
          StoreRules.uncommitted, "git cannot tell whether \(path) is committed: \(failure)", at: nil,
          help: "make `git status` work in that directory"))
    }
    guard let advice else { return Report() }
    let message: String =
      added.isEmpty
      ? "\(path) has changes that are not committed: \((changed + deleted).sorted().abridged())"
      : "git lacks files of \(path): \(added.sorted().abridged())"
    return Report(Diagnostic(StoreRules.uncommitted, message, at: nil, help: advice))
  }
}
