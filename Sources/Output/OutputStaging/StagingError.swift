// The only writer of results. See docs/architecture.md.
public import Diagnostics
public import Host
public import SecretStore

/// An error that keeps a build from replacing `out/FLEET`. The previous output is unchanged.
public enum StagingError: CommandError, Hashable, Sendable {
  /// The host refused.
  case host(HostError)
  /// Another run writes to the folder; its process, where the system says.
  case busy(folder: String, process: Int?)
  /// Something that is no folder has the name that results go by.
  case notAFolder(String)
  /// Others' work is where results would go.
  case foreign(ForeignWork)
  /// A node's previous manifest is damaged, and the build would drop a file that may be the last copy of a secret.
  case damagedManifest(directory: String, secret: String)
  /// A file is not what it was when profiles were loaded.
  case changed(path: String)
  /// libzstd has no threads or no memory.
  case notCompressed(path: String)
  /// A secret is there and must not be used.
  case secret(SecretError)
  /// The file system has no exchange of two names.
  case cannotExchange(folder: String)
  /// More folders below each other than anything here needs.
  case tooDeep(path: String)

  /// Short, lower case, no full stop.
  public var message: String {
    switch self {
    case .host(let error): error.message
    case .busy(let folder, let process):
      "another run is writing to \(folder)" + (process.map { ": process \($0)" } ?? "")
    case .notAFolder(let path): "\(path) is not a directory"
    case .foreign(let work): work.message
    case .damagedManifest(let directory, let secret):
      "\(directory)/manifest.json is damaged or does not match SHA256SUMS, so \(secret) there may be the last copy of a secret"
    case .changed(let path): "\(path) changed during the build"
    case .notCompressed(let path): "libzstd cannot compress \(path): no thread support or not enough memory"
    case .secret(let error): error.message
    case .cannotExchange(let folder): "the file system of \(folder) cannot swap two directories atomically"
    case .tooDeep(let path): "\(path) is nested too deeply"
    }
  }

  /// What to do about it.
  public var help: String? {
    switch self {
    case .host(let error) where error.isLackOfSpace:
      "free some space, or use --out with a directory on a larger disk"
    case .host, .tooDeep: nil
    case .busy: "wait until the other run has finished"
    case .foreign(let work): work.help
    case .damagedManifest(let directory, _):
      "move \(directory) to a safe place and build again; delete it once you know that the store has its secrets"
    case .notAFolder: "move it away: the output directory cannot be a link"
    case .changed: "build again; if it happens again, find out what writes to the file"
    case .notCompressed:
      "use a libzstd with thread support, as distributions ship it, or set release.compression to none"
    case .secret(.flawed): "run `\(imagegen: .secrets, "--check")` to see what is missing"
    case .secret(let error): error.help
    case .cannotExchange: "use --out with a directory on ext4, xfs, btrfs or tmpfs"
    }
  }

  /// The same as a command's failure.
  public var failure: CommandFailure {
    switch self {
    case .secret(.locked(let failure)): failure
    case .foreign, .damagedManifest, .secret(.refused):
      CommandFailure(status: .findings, message: message, help: help)
    default: CommandFailure(status: .environment, message: message, help: help)
    }
  }

  /// Runs a step of the host.
  public static func host<Result: ~Copyable>(
    _ body: () throws(HostError) -> Result
  ) throws(StagingError) -> Result {
    do throws(HostError) {
      return try body()
    } catch {
      throw .host(error)
    }
  }
}
