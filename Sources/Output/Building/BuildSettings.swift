internal import BundleEmission
internal import Bundles
internal import Diagnostics
internal import Digests
internal import FleetModel
internal import Host
internal import Pipeline
internal import Profiles
internal import Publishing
internal import SecretGeneration
public import SecretStore

/// Where a build reads and writes.
public struct BuildSettings: Sendable {
  /// Secrets are in `secrets/FLEET`.
  public var secrets: SecretStores
  /// Results go to `out/FLEET`.
  public var out: String
  /// Results of another build of the same release: its signatures are added to the bundles.
  public var signatures: String?
  /// Nodes that are built at once.
  public var jobs: Int

  public init(secrets: SecretStores, out: String, signatures: String?, jobs: Int) {
    self.secrets = secrets
    self.out = out
    self.signatures = signatures
    self.jobs = jobs
  }
}

/// What a build takes from outside the profiles: the release keys and the certificates that exist.
struct BuildInputs {
  private let settings: BuildSettings
  private let context: FleetContext
  private let store: SecretFolder

  init(_ settings: BuildSettings, _ context: FleetContext) {
    self.settings = settings
    self.context = context
    store = settings.secrets.folder(of: context.fleet.name.value)
  }

  /// What is said of certificates that are no longer valid, or soon will not be.
  var dates: CertificateDates { CertificateDates(store, now: HostClock.secondsSince1970) }

  /// - Parameter scratch: A directory on a disk with room for compressed payloads.
  func sources(scratch: String) -> ArtifactSources {
    ArtifactSources(
      profiles: context.profiles.folder, secrets: store, scratch: scratch, threads: settings.jobs)
  }

  func environment(origins: OriginTexts, frames: PayloadFrames) -> BuildEnvironment {
    let (folder, store) = (context.profiles.folder, store)
    return BuildEnvironment(
      toolVersion: ToolVersion.number, signing: signing, frame: frames.size,
      fingerprint: { reference, node in Self.fingerprint(of: reference, node: node, in: store) },
      text: { SourceFile.bytes(folder + "/" + $0) },
      place: { origins.text(.profile($0)) })
  }

  /// Every release key of the store signs. Public keys without a private half are those of other builds.
  private var signing: BundleSigning {
    let files = (try? store.releaseFiles()) ?? []
    let keys = files.filter(\.isPrivate)
    var signing = BundleSigning(
      signers: keys.map { file in
        let signer = ReleaseSigner(store, key: file)
        return BundleSigning.Signer(
          name: "\(store.path)/\(file)", publicKey: signer?.publicKey.bytes ?? [],
          sign: { signer?.sign($0) })
      })
    let own = Set(keys.map(\.publicHalf))
    signing.others = files.filter { !$0.isPrivate && !own.contains($0) }.compactMap { file in
      try? BundleKey(file: store.read(file))
    }
    if let folder = settings.signatures {
      let fleet = context.fleet.name.value
      signing.taken = { node, path in Self.signatures(in: "\(folder)/\(fleet)/\(node)/\(path)") }
    }
    return signing
  }

  /// The signatures of a bundle from another build; `nil` where it does not exist or is not signed.
  private static func signatures(in bundle: String) -> [UInt8]? {
    guard let reader = try? HostReader(bundle), let bytes = try? reader.read(BundleStart.limit) else {
      return nil
    }
    return BundleStart(bytes).signatures
  }

  private static func fingerprint(
    of reference: SecretReference, node: Name, in store: SecretFolder
  ) -> SHA256Digest? {
    guard let file = SecretFile(reference, of: node) else { return nil }
    return try? CertificateFacts(pem: store.read(file)).fingerprint
  }
}
