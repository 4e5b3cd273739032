internal import Bundles
internal import InstallerCalls

/// Asks the services of a release, which the manifest describes.
final class ReleaseProbes {
  private let manifest: BundleManifest
  private let prober: Prober
  private var blanking: SecretRedactor

  init(tree: NodeTree, manifest: BundleManifest) {
    self.manifest = manifest
    blanking = SecretRedactor(
      tree: tree, secretPaths: manifest.secrets.filter { $0.isPrivate }.map { $0.path })
    prober = Prober(calls: tree.calls, clients: Self.clients(tree.calls, manifest))
  }

  /// Why a probe does not hold; `nil` if it does.
  func failureReason(of probe: BundleManifest.Probe) -> String? {
    var probe = probe
    if let port = probe.port {
      probe.address =
        manifest.ports.first { $0.number == port.number && $0.transport == port.transport }?.address
        ?? probe.address
    }
    guard let reason = prober.refusal(probe) else { return nil }
    // Only the value of a field is the service's own text.
    guard case .http(_, let fields, _) = probe.kind, !fields.isEmpty else { return reason }
    return ignoringIOErrors { () throws(InstallerError) in try blanking.redact(reason) }
      ?? "its answer is not the expected one"
  }

  /// The verb `probe`, with the certificates of the active release: its exit status.
  static func run(_ operands: [String], in tree: NodeTree, console: Console) -> Int32 {
    let probes: [BundleManifest.Probe] = operands.compactMap { BundleManifest.probe(operand: $0) }
    guard probes.count == operands.count,
      let release = ignoringIOErrors({ () throws(InstallerError) in
        try InstalledRelease.load(at: NodePaths.current, in: tree)
      })
        ?? nil
    else {
      console.log(.error, probes.count == operands.count ? "cannot read the active release" : "not a probe")
      return ExitCode.usage.rawValue
    }
    for probe in probes {
      guard let reason = ReleaseProbes(tree: tree, manifest: release.manifest).failureReason(of: probe) else {
        continue
      }
      console.printResult(reason)
      return 1
    }
    return 0
  }

  /// What this node shows to servers, and whom it trusts: each of its certificates with the authority that signed it, then
  /// the authorities alone, then the system's own.
  private static func clients(_ calls: any InstallerCalls, _ manifest: BundleManifest) -> [WebClient] {
    var clients: [WebClient] = []
    for secret in manifest.secrets {
      guard let certificate = secret.certificate, let key = certificate.key else { continue }
      clients.append(
        WebClient(
          calls: calls, authority: certificate.authority.map { "/" + $0 },
          identity: (certificate: "/" + secret.path, key: "/" + key)))
    }
    for secret in manifest.secrets where !secret.isPrivate && secret.certificate == nil {
      clients.append(WebClient(calls: calls, authority: "/" + secret.path))
    }
    return clients + [WebClient(calls: calls)]
  }
}
