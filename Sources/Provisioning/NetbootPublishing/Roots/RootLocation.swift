internal import BootRoots
public import Diagnostics
internal import Encodings
public import SecretStore

/// Where a root is: `DIR`, or `[USER@]HOST:DIR` as scp reads it.
public struct RootLocation: Sendable {
  /// As it was typed.
  public let text: String
  /// What ssh connects to; `nil` for this host.
  public private(set) var host: String?
  private var directory: String
  /// For a local root whose name looks like that of a host.
  public private(set) var warning: String?

  public init(_ text: String) throws(CommandFailure) {
    (self.text, directory) = (text, text)
    let head: Substring = text.prefix { $0 != "/" }
    // The colons of an IPv6 address stand in brackets.
    guard let colon = head[(head.firstIndex(of: "]") ?? head.startIndex)...].firstIndex(of: ":"),
      colon != head.startIndex
    else { return }
    let local: String = shellWord("./" + text)
    guard !RootReading.isRoot(text) else {
      warning =
        "\(text) is a PXE directory on this machine, so no other host is asked\n"
        + "  help: write \(local) for this one, or move it away to reach the host"
      return
    }
    let (name, path): (String, Substring) = (
      text[..<colon].filter { !"[]".contains($0) }, text[colon...].dropFirst()
    )
    guard !name.hasPrefix("-"), !path.isEmpty, !path.hasPrefix("//") else {
      throw .usage(
        "\(text) does not name a host and a directory",
        help: "write [USER@]HOST:DIR, with a port in ssh's configuration; or \(local) for a directory here")
    }
    // ssh begins in the home directory.
    (host, directory) = (name, path.hasPrefix("/") ? String(path) : "./" + path.trimmingPrefix("~/"))
  }

  /// A command for the root's host, as it is run from here.
  public func there(_ command: String) -> String {
    host.map { "ssh -t \(shellWord($0)) \(shellWord(command))" } ?? command
  }

  /// Refuses another host for a command that has to run where the root is.
  public func requireLocal(for command: String) throws(CommandFailure) {
    guard let host else { return }
    throw .usage(
      "\(command) needs a PXE directory on this machine, and \(text) is on another host",
      help:
        "run it on \(host) with \(shellWord(directory)), or write \(shellWord("./" + text)) for a directory here"
    )
  }

  /// - Parameter secrets: Where the keys are that sign a local root. Another host has its own.
  public nonisolated(nonsending) func open(secrets: SecretStores, jobs: Int) async throws(CommandFailure)
    -> any RootAccess
  {
    guard let host else { return LocalRoot(text, secrets: secrets, jobs: jobs) }
    return try await RemoteRoot(host: host, directory: directory, name: text)
  }
}
