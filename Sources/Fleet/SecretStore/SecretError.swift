public import Diagnostics
public import Host

/// What is wrong with a file or folder of the store.
public enum SecretFlaw: Error, Hashable, Sendable {
  /// A link, a folder or a device.
  case notRegular
  /// More permissions than it may have.
  case exposed(mode: UInt16)
  /// Its folder is a link or a file.
  case folderNotReal(path: String)
  /// Others may look into, or write to, its folder.
  case folderExposed(path: String, mode: UInt16)
  /// There is nothing in it.
  case empty
  /// It has more than `SecretFolder.limit` bytes.
  case tooLarge
  /// It has both sides of a merge.
  case conflict
  /// A sealed file has been changed, or is of another format.
  case damaged
  /// A sealed file says that it has another name.
  case moved(from: SecretFile)
  /// A sealed file is for a key that the caller does not have.
  case otherKey

  /// As it follows the file's name: "is empty".
  public var message: String {
    switch self {
    case .notRegular: "is not a regular file"
    case .exposed(let mode): "has mode \(Self.octal(mode)), so other users can access it"
    case .folderNotReal(let path): "is in \(path), which is not a regular directory"
    case .folderExposed(let path, let mode): "is in \(path), which has mode \(Self.octal(mode))"
    case .empty: "is empty"
    case .tooLarge: "is larger than 1 MiB"
    case .conflict: "contains the conflict markers of a merge"
    case .damaged: "is damaged, or is not an age file for this store"
    case .moved(let origin): "was sealed as \(origin), and has been moved or copied"
    case .otherKey: "is sealed for a key that is not this store's current one"
    }
  }

  /// What to do about the file at a path.
  public func help(for file: SecretFile, at path: String) -> String {
    switch self {
    case .notRegular: "put a regular file at \(path), not a link"
    case .exposed: "run `chmod \(Self.octal(file.mode)) \(path)`, then find out who may have used the file"
    case .folderNotReal(let path): "create the directory \(path) with mode 0700"
    case .folderExposed(let path, _): "run `chmod 0700 \(path)`"
    case .empty, .tooLarge, .damaged: "restore \(path) from git's history or a backup"
    case .conflict: SecretError.takeOneSide(of: path)
    case .moved:
      "undo that in git; `\(imagegen: .secretsRename)` gives a value another name"
    case .otherKey:
      "run `\(imagegen: .secrets)` with an operator's identity; if \(path) is of another store, restore it from git's history"
    }
  }

  private static func octal(_ mode: UInt16) -> String {
    let digits = String(mode, radix: 8)
    return String(repeating: "0", count: max(0, 4 - digits.utf8.count)) + digits
  }
}

/// Why the store could not do what was asked. No message holds a secret byte.
public indirect enum SecretError: CommandError, Hashable, Sendable {
  /// The file is not there.
  case missing(SecretFile)
  /// The file is there and must not be used.
  case flawed(SecretFile, SecretFlaw)
  /// The file is there already, and the store replaces nothing.
  case taken(SecretFile)
  /// Another run holds the folder's lock.
  case busy(folder: String)
  /// The folder is others' work.
  case foreign(ForeignWork)
  /// The caller has nothing that opens the encrypted store.
  case locked(CommandFailure)
  /// The store cannot do this as it is.
  case refused(String, help: String)
  /// This machine's clock cannot date certificates.
  case wrongClock(year: Int)
  /// The host refused.
  case host(HostError)

  /// Short, lower case, no full stop.
  public var message: String {
    switch self {
    case .missing(let file): "\(file) does not exist"
    case .flawed(let file, let flaw): "\(file) \(flaw.message)"
    case .taken(let file): "\(file) already exists"
    case .busy(let folder): "another run is using \(folder)"
    case .foreign(let work): work.message
    case .locked(let failure): failure.message
    case .refused(let message, _): message
    case .wrongClock(let year): "the clock of this machine is wrong: it is in the year \(year)"
    case .host(let error): error.message
    }
  }

  /// What to do about it.
  public var help: String? {
    switch self {
    case .missing, .taken: "run `\(imagegen: .secrets, "--check")` to see what the store has and lacks"
    case .flawed(let file, let flaw): flaw.help(for: file, at: file.path)
    case .busy: "wait for the other run to finish, then run the command again"
    case .foreign(let work): work.help
    case .locked(let failure): failure.help
    case .refused(_, let help): help
    case .wrongClock: "set the clock, then run the command again: certificates are valid from now on"
    case .host: nil
    }
  }

  /// The same as a command's failure.
  public var failure: CommandFailure {
    switch self {
    case .host, .wrongClock: CommandFailure(status: .environment, message: message, help: help)
    case .locked(let failure): failure
    default: CommandFailure(status: .findings, message: message, help: help)
    }
  }

  /// Runs a step of the host.
  public static func onHost<Value: ~Copyable>(_ body: () throws(HostError) -> Value) throws(SecretError)
    -> Value
  {
    do throws(HostError) { return try body() } catch { throw .host(error) }
  }

  static func takeOneSide(of path: String) -> String {
    "take one side with `git checkout --ours \(path)` or --theirs, and the same side of the files that belong to it"
  }

  static func damaged(_ path: String) -> SecretError {
    .refused("\(path) is missing or damaged", help: "restore it from git's history")
  }
}
