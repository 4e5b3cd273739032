internal import Host

/// A temporary directory for secrets that only the operator can read, in memory where that is possible.
struct PrivateDirectory {
  /// The absolute path.
  let path: String

  /// Creates the directory and fills it. Nothing is left if that fails.
  init(filledBy fill: (String) throws(HostError) -> Void) throws(Objection) {
    do throws(HostError) {
      path = WorkingFolder().absolute(try Self.makeDirectory())
      do throws(HostError) { try fill(path) } catch {
        try? HostFile.removeTree(path)
        throw error
      }
    } catch {
      throw Objection(
        "is not installed: \(error.message)", "set XDG_RUNTIME_DIR to a private, writable directory")
    }
  }

  /// The words that stand before a command and remove the directory when it ends, even if imagegen is killed.
  var removingPrefix: [String] { ["sh", "-c", Resource.withSecrets, path] }

  private static func makeDirectory() throws(HostError) -> String {
    for place in [HostEnvironment.value("XDG_RUNTIME_DIR") ?? "", "/dev/shm"] where place.hasPrefix("/") {
      if let path = try? HostFile.makeTemporaryDirectory(prefix: "imagegen-secrets", in: place) {
        return path
      }
    }
    return try HostFile.makeTemporaryDirectory(prefix: "imagegen-secrets")
  }
}
