internal import Diagnostics
internal import FleetAccess
package import FleetModel
package import Host
internal import NodeConnections
internal import SecretStore

/// What ssh does for machines that a boot server installs. The caller calls `close`.
package struct MachineShell: Sendable {
  private let request: InstallRequest
  private let shell: NodeShell

  package init(to nodes: [Node], of fleet: Name, _ request: InstallRequest) throws(HostError) {
    self.request = request
    shell = try NodeShell(hosts: nodes.map(\.installer), knownHosts: request.pins(of: fleet))
  }

  package func close() async { await shell.close() }

  package func checkSecrets(of node: Node) throws(Objection) { try InstallSecrets(node, request).check() }

  /// The fingerprint that the node's address shows; `nil` only if it was asked, and nothing listens there.
  package func shownKey(of node: Node) async throws(Objection) -> String? {
    do throws(ConnectionFailure) { return try await shell.hostKey(of: node.installer).fingerprint } catch {
      if [.refused, .notForwarded, .other].contains(error.silence) { return nil }
      throw Objection(
        "may run a system, as it \(error.message)", "check where `\(node.installer.login)` leads")
    }
  }

  /// Does the operator's part in an armed boot: it sends the disks' passphrases, or runs nixos-anywhere.
  ///
  /// - Parameter key: The fingerprint that this boot has reported.
  /// - Returns: Why ssh does not reach the machine yet, or `nil` when the work is done.
  package func attend(_ node: Node, key: String, tell: @escaping @Sendable (String) -> Void)
    async throws(Objection) -> Objection?
  {
    let directory: String
    let installer: NodeShell
    do throws(HostError) {
      directory = try HostFile.makeTemporaryDirectory(prefix: "imagegen-install")
      installer = try NodeShell(hosts: [node.installer], knownHosts: "\(directory)/\(HostKeyPins.name)")
    } catch {
      throw Objection(ConnectionFailure.local(error).message, "check TMPDIR")
    }
    var failure: MachineLogin.Failure?
    do throws(MachineLogin.Failure) {
      let login: MachineLogin = try await MachineLogin(
        to: node, pin: key, named: request.namedDevices(of: node), installer, directory: directory)
      let run: NodeInstallation = NodeInstallation(
        node: node, machine: login.machine, hostKey: login.key, request: request, shell: installer,
        directory: directory, tell: tell)
      do throws(Objection) {
        if let objection = login.machine.objection(to: node, wiped: [], hasKexec: request.kexec != nil) {
          throw objection
        }
        if node.installMethod == .ownInstaller {
          try await run.sendPassphrases()
        } else {
          try await run.carryOut()
        }
      } catch {
        throw MachineLogin.Failure(error)
      }
    } catch {
      failure = error
    }
    await installer.close()
    try? HostFile.removeTree(directory)
    if let failure, !failure.isSilence { throw failure.objection }
    return failure?.objection
  }

  /// Why the installed system does not take a login yet; `nil` when it does. Debian keeps the host key of its installer,
  /// which is pinned as soon as ssh shows it.
  ///
  /// - Parameter key: The fingerprint that the installing boot has reported.
  package func obstacle(toLoginOn node: Node, key: String?) async -> String? {
    let host: RemoteHost = RemoteHost(installing: node)
    do throws(ConnectionFailure) {
      if node.installMethod == .ownInstaller,
        await !shell.pinnedKeys(of: host).contains(where: { $0.fingerprint == key })
      {
        let shown: HostKey = try await shell.hostKey(of: host, preferring: key)
        guard shown.fingerprint == key else {
          return "shows the host key \(shown.fingerprint), and its installer has reported \(key ?? "none")"
        }
        do throws(SecretError) { try request.pin(node, installedWith: shown.text) } catch {
          return "cannot be pinned: \(error.message)"
        }
      }
      do throws(HostError) { try shell.readPins() } catch { throw .local(error) }
      let result: HostProgram.Result = try await shell.run(
        ". /etc/os-release && [ \"$ID\" != imagegen ]", on: host, route: .fresh, seconds: 60)
      // The boot image does not restart under a connection that stays open.
      await shell.hangUp(host)
      return result.status == 0 ? nil : "has not left the boot image"
    } catch {
      await shell.hangUp(host)
      return error.message
    }
  }

  /// Waits until a release can trust the node's clock. The rollout says what is still wrong afterwards.
  package func awaitBoot(of node: Node) async {
    _ = try? await shell.run(
      Resource.awaitBoot, on: RemoteHost(installing: node), route: .fresh, seconds: 1800)
  }
}
