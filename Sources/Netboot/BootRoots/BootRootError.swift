public import Diagnostics
public import Host

/// Why a boot server's root was not written. It serves what it served before.
public enum BootRootError: CommandError, Hashable, Sendable {
  /// The host refused.
  case host(HostError)
  /// Another run writes to the root; its process, where the system says.
  case busy(root: String, process: Int?)
  /// Others' work is where the root would be.
  case foreign(ForeignWork)
  /// The path does not have the digest of what it should hold.
  case wrongPath(String)
  /// A file of the store is missing or has a different size.
  case changed(path: String)
  /// A generation's manifest is damaged, or of a later version.
  case unreadable(path: String)
  /// So many machines of the root have that name, and one was meant.
  case unknownMachine(String, count: Int, root: String)
  /// Machines, each with its firmware, without a passing boot test, and the command that makes one.
  case unproved([String], command: String)
  /// The plan does not allow what is asked for.
  case refused(CommandFailure)
  /// There is no generation to go back to.
  case nothingBefore

  /// Short, lower case, no full stop.
  public var message: String {
    switch self {
    case .host(let error): error.message
    case .busy(let root, let process):
      "another run is writing to \(root)" + (process.map { ": process \($0)" } ?? "")
    case .foreign(let work): work.message
    case .wrongPath(let path): "\(path) is not the path of its content in the store"
    case .changed(let path): "\(path) changed while it was published"
    case .unreadable(let path): "\(path) is not a manifest that this version supports"
    case .unknownMachine(let name, let count, _):
      count == 0
        ? "node \(name) is not published in this PXE directory"
        : "node name \(name) is ambiguous: several fleets have it"
    case .unproved(let machines, _): "no passing boot test for: " + machines.joined(separator: ", ")
    case .refused(let failure): failure.message
    case .nothingBefore: "there is no previous generation"
    }
  }

  /// What to do about it.
  public var help: String? {
    switch self {
    case .host(let error) where error.isLackOfSpace: "free some space on the disk of the PXE directory"
    case .host, .wrongPath, .nothingBefore: nil
    case .foreign(let work): work.help
    case .refused(let failure): failure.help
    case .busy: "wait until the other run has finished"
    case .changed: "publish again; if it happens again, find out what writes to the file"
    case .unreadable:
      "use the version of imagegen that created it; a new PXE directory would not know which machines are installed"
    case .unknownMachine(_, let count, let root):
      count == 0 ? "run `\(imagegen: .bootList, "--to", root)` to see the machines" : "use FLEET/NODE"
    case .unproved(_, let command): "run `\(command)`"
    }
  }

  /// The same as a command's failure.
  public var failure: CommandFailure {
    switch self {
    case .refused(let failure): failure
    case .unknownMachine, .nothingBefore, .unproved, .foreign:
      CommandFailure(status: .findings, message: message, help: help)
    default: CommandFailure(status: .environment, message: message, help: help)
    }
  }

  /// Runs a step of the host.
  public static func host<Result: ~Copyable>(
    _ body: () throws(HostError) -> Result
  ) throws(BootRootError) -> Result {
    do throws(HostError) {
      return try body()
    } catch {
      throw .host(error)
    }
  }
}
