internal import Diagnostics
internal import Host

extension Snapshot {
  /// Makes the copy a checkout that tracks all its files, as `source:` and `release: {from: git}` need it.
  ///
  /// Its one commit is empty and the same in every copy, so that a release's version is not taken for a change.
  func makeCheckout() throws(CommandFailure) {
    try git("init", "--quiet", "--template=")
    try onHost { () throws(HostError) in
      try HostFile.makeDirectories(place(of: ".git/info"), mode: 0o755)
      // These count for more than the attributes in the tree, which may name filters of the user's.
      let attributes = "* -filter -text -ident -working-tree-encoding\n"
      try HostFile.write(Array(attributes.utf8), to: place(of: ".git/info/attributes"), mode: 0o644)
    }
    try git("-c", "maintenance.auto=false", "commit", "--quiet", "--allow-empty", "--message=Review")
    try git("add", "--intent-to-add", "--force", "--all")
  }

  /// Without the user's configuration and variables, which may name hooks or another repository.
  private func git(_ words: String...) throws(CommandFailure) {
    var environment = ["GIT_CONFIG_NOSYSTEM": "1"]
    environment["PATH"] = HostEnvironment.value("PATH")
    for role in ["AUTHOR", "COMMITTER"] {
      environment["GIT_\(role)_NAME"] = "imagegen"
      environment["GIT_\(role)_EMAIL"] = "imagegen@localhost"
      environment["GIT_\(role)_DATE"] = "2025-01-01T00:00:00Z"
    }
    let result = try onHost { () throws(HostError) in
      try HostProgram.run(["git", "-C", top] + words, environment: environment)
    }
    guard result.status == 0 else { throw Repository.failure(result) }
  }
}
