internal import BundleEmission
internal import Diagnostics
internal import Digests
internal import FleetModel
internal import Host
internal import NetbootEmission
internal import OutputStaging
internal import Pipeline
internal import Profiles
internal import SecretGeneration
internal import SecretStore

/// What a build takes from outside the profiles: the store, and the previous results.
struct BuildInputs: Sendable {
  let settings: BuildSettings
  @Indirect private(set) var context: FleetContext
  let store: SecretFolder
  @Indirect private(set) var keys: ReleaseKeys
  /// The fleet's previous results, which need not exist.
  let former: String
  let previousBootImages: PreviousBootImages
  /// Whether private files stay out of the results.
  let withholdsSecrets: Bool

  init(_ settings: BuildSettings, _ context: FleetContext, against out: String) {
    let fleet = context.fleet.name.value
    self.settings = settings
    var varied: FleetContext = context
    if settings.steps == .kept {
      varied.variation = { node in
        context.variation?(&node)
        if node.unbuiltStep != nil { node.outputs.remove(.bundle) }
      }
    }
    self.context = varied
    store = settings.secrets.folder(of: fleet)
    keys = ReleaseKeys(store, otherBuild: settings.signatures.map { "\($0)/\(fleet)" })
    former = "\(out)/\(fleet)"
    previousBootImages = PreviousBootImages(directory: former, profiles: context.profiles.folder)
    withholdsSecrets = store.isSealed && !settings.decrypts
  }

  /// What is said of certificates that are no longer valid, or soon will not be.
  var dates: CertificateDates { CertificateDates(store, now: HostClock.secondsSince1970) }

  /// - Parameter scratch: A directory on a disk with room for compressed payloads.
  func sources(scratch: String) -> ArtifactSources {
    ArtifactSources(profiles: context.profiles.folder, scratch: scratch, threads: settings.jobs)
  }

  func environment(
    origins: OriginTexts, frames: PayloadFrames, signing: BundleSigning,
    newBootImages: [Name: StaticImage] = [:]
  ) -> BuildEnvironment {
    let (folder, store, kept) = (context.profiles.folder, store, FormerCertificates(in: former))
    var environment = BuildEnvironment(
      toolVersion: ToolVersion.number, signing: signing, frame: frames.size,
      fingerprint: { reference, node in
        guard !reference.isPrivate, let file = SecretFile(reference, of: node),
          let text = (try? store.read(file)) ?? kept[file]
        else { return nil }
        return try? CertificateFacts(pem: text).fingerprint
      },
      text: { SourceFile.bytes(folder + "/" + $0) },
      place: { origins.text(.profile($0)) })
    environment.bootImage = { [previousBootImages] node in
      newBootImages[node.name.value] ?? previousBootImages.state(of: node).image
    }
    return environment
  }
}
