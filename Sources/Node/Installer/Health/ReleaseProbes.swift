internal import Bundles
internal import InstallerCalls

/// Runs probes with the addresses and certificates of a release.
final class ReleaseProbes {
  private let ports: [BundleManifest.Port]
  private let prober: Prober

  /// - Parameter manifest: It is `nil` on a node without a release, such as one with NixOS.
  init(manifest: BundleManifest?, calls: any InstallerCalls, console: Console) {
    ports = manifest?.ports ?? []
    let clients = Self.makeClients(for: manifest?.secrets ?? [], calls: calls)
    prober = Prober(calls: calls, clients: clients, console: console)
  }

  /// Runs a probe once and returns the reason why it fails, with secrets redacted, or `nil` if it passes.
  func failureReason(of probe: BundleManifest.Probe) -> String? {
    var probe = probe
    if let port = probe.port {
      let declaredPort = ports.first { $0.number == port.number && $0.transport == port.transport }
      probe.address = declaredPort?.address ?? probe.address
    }
    return prober.failureReason(of: probe)
  }

  /// Runs the `probe` command with the certificates of the active release, and returns its exit status.
  ///
  /// Each operand defines a probe. The command stops at the first one that fails, and prints the reason.
  static func run(_ operands: [String], in tree: NodeTree, console: Console) -> Int32 {
    let probes = operands.compactMap { BundleManifest.probe(operand: $0) }
    guard probes.count == operands.count else {
      console.log(.error, "not a probe")
      return ExitCode.usage.rawValue
    }
    let activeRelease = ignoringIOErrors { () throws(InstallerError) in
      try InstalledRelease.load(at: NodePaths.current, in: tree)
    }
    guard let release = activeRelease else {
      console.log(.error, "cannot read the active release")
      return ExitCode.usage.rawValue
    }
    let releaseProbes = ReleaseProbes(manifest: release?.manifest, calls: tree.calls, console: console)
    for probe in probes {
      if let reason = releaseProbes.failureReason(of: probe) {
        console.printResult(reason)
        return 1
      }
    }
    return 0
  }

  /// Returns the web clients to try, in order: each of the node's certificates with the authority that signed it, then
  /// each authority alone, then the system's authorities.
  private static func makeClients(for secrets: [BundleManifest.Secret], calls: any InstallerCalls)
    -> [WebClient]
  {
    var clients: [WebClient] = []
    for secret in secrets {
      guard let certificate = secret.certificate, let key = certificate.key else { continue }
      clients.append(
        WebClient(
          calls: calls, authority: certificate.authority.map { "/" + $0 },
          identity: (certificate: "/" + secret.path, key: "/" + key)))
    }
    for secret in secrets where !secret.isPrivate && secret.certificate == nil {
      clients.append(WebClient(calls: calls, authority: "/" + secret.path))
    }
    return clients + [WebClient(calls: calls)]
  }
}
