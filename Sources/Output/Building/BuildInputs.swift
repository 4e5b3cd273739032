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

/// What `build` and `diff` read: the fleet's profiles, its secret store and its previous output.
struct BuildInputs: Sendable {
  let settings: BuildSettings
  @Indirect private(set) var context: FleetContext
  let store: SecretFolder
  @Indirect private(set) var keys: ReleaseKeys
  /// The directory of the fleet's previous output, which need not exist.
  let previousOutput: String
  let previousBootImages: PreviousBootImages
  /// Whether private files stay in the encrypted store instead of being written to the output.
  let withholdsSecrets: Bool

  /// Locates the fleet's store and its previous output in `outputDirectory`, and reads its public release keys.
  init(for context: FleetContext, settings: BuildSettings, outputDirectory: String) {
    let fleet = context.fleet.name.value
    self.settings = settings
    self.context = settings.steps == .kept ? Self.omittingIncompleteBundles(from: context) : context
    store = settings.secrets.folder(of: fleet)
    keys = ReleaseKeys(store, otherBuild: settings.signatures.map { "\($0)/\(fleet)" })
    previousOutput = "\(outputDirectory)/\(fleet)"
    previousBootImages = PreviousBootImages(directory: previousOutput, profiles: context.profiles.folder)
    withholdsSecrets = store.isSealed && !settings.decrypts
  }

  /// Returns the object that supplies the bytes of payloads while artifacts are written or compared.
  ///
  /// - Parameter scratchDirectory: A directory on a disk with room for compressed payloads.
  func makeArtifactSources(scratchDirectory: String) -> ArtifactSources {
    ArtifactSources(profiles: context.profiles.folder, scratch: scratchDirectory, threads: settings.jobs)
  }

  /// Returns the environment through which generators reach files, certificates, signing keys and boot images.
  ///
  /// - Parameter newBootImages: The images that this build made. Other nodes keep their previous image if it still fits.
  func makeEnvironment(
    origins: OriginTexts, frames: PayloadFrames, signing: BundleSigning,
    newBootImages: [Name: StaticImage] = [:]
  ) -> BuildEnvironment {
    let fleetDirectory = context.profiles.folder
    let previousCertificates = FormerCertificates(in: previousOutput)
    var environment = BuildEnvironment(
      toolVersion: ToolVersion.number, signing: signing, frame: frames.size,
      fingerprint: { [store] reference, node in
        guard !reference.isPrivate, let file = SecretFile(reference, of: node),
          let certificate = (try? store.read(file)) ?? previousCertificates[file]
        else { return nil }
        return try? CertificateFacts(pem: certificate).fingerprint
      },
      text: { SourceFile.bytes(fleetDirectory + "/" + $0) },
      place: { origins.text(.profile($0)) })
    environment.bootImage = { [previousBootImages] node in
      newBootImages[node.name.value] ?? previousBootImages.state(of: node).image
    }
    return environment
  }

  /// Returns a context in which a node gets no bundle if the output of one of its build steps is missing.
  private static func omittingIncompleteBundles(from context: FleetContext) -> FleetContext {
    var result = context
    result.variation = { node in
      context.variation?(&node)
      if node.unbuiltStep != nil { node.outputs.remove(.bundle) }
    }
    return result
  }
}
