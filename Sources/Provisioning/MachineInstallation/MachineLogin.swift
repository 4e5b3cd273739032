internal import Diagnostics
internal import FleetModel
internal import Host
internal import NodeConnections
internal import SecretStore

/// The first login to a machine that is about to be installed, with a host key that the operator has checked.
struct MachineLogin: Sendable {
  struct Failure: Error {
    let objection: Objection
    /// Whether the machine did not answer.
    let isSilence: Bool

    init(_ objection: Objection, isSilence: Bool = false) {
      (self.objection, self.isSilence) = (objection, isSilence)
    }

    init(_ failure: ConnectionFailure) {
      self.init(
        Objection(
          failure.message, "check that root can log in with a key from `access: {authorized-keys: …}`"),
        isSilence: failure.isSilence)
    }
  }

  let key: HostKey
  /// With the account that it accepts.
  let host: RemoteHost
  let machine: WaitingMachine

  /// - Parameters:
  ///   - pin: The fingerprint of `--pin`. Without it, a Debian node may show the key that the store has pinned.
  ///   - named: The devices that `--wipe` names, each on a line.
  ///   - directory: Has the shell's pins.
  init(to node: Node, pin: String?, named: String, _ shell: NodeShell, directory: String)
    async throws(Failure)
  {
    key = try await Self.key(of: node, pin: pin, shell)
    do throws(HostError) {
      try HostKeyPins.write(key.text, of: HostKeyPins.Host(node), in: SecretFolder(directory))
      try shell.readPins()
    } catch {
      throw Failure(Objection(ConnectionFailure.local(error).message, "check TMPDIR"), isSilence: true)
    }
    do throws(ConnectionFailure) { (host, machine) = try await Self.ask(node, named: named, shell) } catch {
      throw Failure(error)
    }
  }

  private static func key(of node: Node, pin: String?, _ shell: NodeShell) async throws(Failure) -> HostKey {
    let key: HostKey
    do throws(ConnectionFailure) { key = try await shell.hostKey(of: node.installer, preferring: pin) } catch
    {
      let start: String =
        (node.power == nil ? "" : "add --from with the PXE directory, or ")
        + "let the machine boot from the network"
        + (node.installMethod.takesOverRunningSystems
          ? "; if it runs a Linux, check that `\(node.installer.login)` works" : "")
      throw Failure(
        Objection(error.message, error.isSilence ? start : "check that `\(node.installer.login)` works"),
        isSilence: true)
    }
    if pin == key.fingerprint { return key }
    if pin == nil, node.installMethod.takesOverRunningSystems,
      await shell.pinnedKeys(of: node.installer).contains(key)
    {
      return key
    }
    throw Failure(
      Objection(
        "shows a host key that is not pinned for this installation",
        "compare it with IMAGEGEN-HOSTKEY on the machine's console, then add --pin \(node.name.value)=\(key.fingerprint)"
      ))
  }

  /// Installers and rescue systems let root in; an installed system may know only the profile's account.
  private static func ask(_ node: Node, named: String, _ shell: NodeShell) async throws(ConnectionFailure)
    -> (
      RemoteHost, WaitingMachine
    )
  {
    var host: RemoteHost = node.installer
    do throws(ConnectionFailure) {
      return (host, try await WaitingMachine(node, named: named, on: host, shell))
    } catch {
      guard !error.isSilence, node.installMethod.takesOverRunningSystems, node.access.user.value != .root
      else { throw error }
    }
    host.user = "\(node.access.user.value)"
    return (host, try await WaitingMachine(node, named: named, on: host, shell))
  }
}
