public import Diagnostics
internal import Encodings
internal import Host

/// Finds the plain secrets of a fleet that git tracks.
public struct TrackedSecrets {
  private let store: SecretFolder
  private let outputDirectory: String

  /// Creates the search for a store, and for the directory `out/FLEET` with the copies that a build has made.
  public init(of store: SecretFolder, outputDirectory: String) {
    self.store = store
    self.outputDirectory = outputDirectory
  }

  public var report: Report {
    var report = findings(in: store.path) { path in
      guard let file = SecretFile(path), ![Operators.folder, StoreNote.folder].contains(file.folder) else {
        return false
      }
      return file.isPrivate && !path.hasSuffix(".age")
    }
    report.merge(
      findings(in: outputDirectory) { path in
        let parts = path.split(separator: "/")
        guard parts.count > 2, SecretDirectories.names.contains(String(parts[1])) else { return false }
        return !path.hasSuffix(".crt") && !path.hasSuffix(".pub")
      })
    return report
  }

  /// Reports the tracked files of a directory that are secret, judging by their paths below it.
  private func findings(in directory: String, where isSecret: (String) -> Bool) -> Report {
    do throws(HostError) {
      guard try HostFile.status(directory) != nil, IgnoreFile.isInRepository(HostFile.real(directory)) else {
        return Report()
      }
    } catch {
      return Self.uncertainty(about: directory, reason: error.message)
    }
    let paths: [String]
    do throws(Git.Failure) {
      paths = try Git(directory: directory).records(["ls-files", "-z"]).filter(isSecret)
    } catch {
      return Self.uncertainty(about: directory, reason: error.message)
    }
    guard !paths.isEmpty else { return Report() }
    let untracked =
      store.isSealed && directory == store.path ? paths.map { directory + "/" + $0 } : [directory]
    return Report(
      Diagnostic(
        StoreRules.trackedSecret, "git tracks secrets in \(directory): \(paths.abridged())",
        at: nil,
        help: "run `git rm -r --cached \(untracked.map(shellWord).joined(separator: " "))`, and commit; "
          + "if others have had a commit with them, also replace these secrets"))
  }

  private static func uncertainty(about directory: String, reason: String) -> Report {
    Report(
      Diagnostic(
        StoreRules.trackedSecret, "cannot tell whether git tracks secrets in \(directory): \(reason)",
        at: nil, help: "make `git status` work in that directory", severity: .warning))
  }
}
