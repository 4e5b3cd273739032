internal import BootSimulation
public import BundleEmission
public import Diagnostics
public import Digests
public import FleetModel
public import NetbootEmission
internal import NixEmission
internal import Pictures
internal import Reports
internal import UnitGraphs

/// What a build brings besides the profiles.
public struct BuildEnvironment: Sendable {
  /// The version of this tool.
  public var toolVersion: String
  /// Whose signatures bundles carry.
  public var signing: BundleSigning
  /// Compresses a file for bundles, once, and says how long it is then.
  public var frame: BundleEmission.FrameSize
  /// SHA-256 of a certificate's DER, once it is minted.
  public var fingerprint: @Sendable (SecretReference, Name) -> SHA256Digest?
  /// The text of a file of the fleet's folder, for what profiles include as it is.
  public var text: @Sendable (String) -> [UInt8]?
  /// The name of a profile's line in the fleet's folder, `services/iam.yaml:12`, for what reports explain.
  public var place: @Sendable (Span) -> String?
  /// Whether pages, pictures, attestations and Nix files are made. They are views of the rest, and nothing is found in them.
  public var makesViews: Bool
  /// Whether each node gets a description.
  public var describes: Bool
  /// Returns the boot image for a node's `netboot` directory, if the build has one.
  public var bootImage: @Sendable (Node) -> StaticImage? = { _ in nil }
  /// Units that are linted already.
  let lint: LintMemo = .init()
  /// Modules of units that are printed already.
  let services: SharedServices = .init()
  /// Flake inputs that are described already, by the name of their fleet.
  let flakeInputs: Memo<Name, InputSettings> = .init()
  /// Trees that are listed already.
  let trees: BundleTrees.Shared = .init()
  /// Scores that are known already.
  let exposures: ExposureMemo = .init()
  /// The same for all units of a node.
  let unitRows: Memo<UnitShape, [NodePage.Unit]> = .init()
  /// Boots that are simulated already.
  let timelines: Memo<BootForecast.Key, Timeline?> = .init()
  /// Graphs that are worked out already, with the units that they were made of.
  let views: Memo<UnitShape, (shape: UnitShape, view: GraphView)> = .init()
  /// Unit pictures that are drawn already.
  let unitPictures: Memo<UnitPictureKey, UnitPicturePieces> = .init()

  /// Makes an environment.
  public init(
    toolVersion: String, signing: BundleSigning, frame: @escaping BundleEmission.FrameSize,
    fingerprint: @escaping @Sendable (SecretReference, Name) -> SHA256Digest?,
    text: @escaping @Sendable (String) -> [UInt8]?, place: @escaping @Sendable (Span) -> String?,
    makesViews: Bool = true
  ) {
    self.makesViews = makesViews
    describes = makesViews
    self.toolVersion = toolVersion
    self.signing = signing
    self.frame = frame
    self.fingerprint = fingerprint
    self.text = text
    self.place = place
  }
}

extension BuildEnvironment {
  /// For checks: nothing is minted, nothing is read, and that nobody can sign is no news.
  static let none: BuildEnvironment = .forChecking { _ in [] }

  /// Returns an environment for checks that also describes the nodes of one fleet.
  ///
  /// - Parameter directory: The fleet's profiles.
  public static func forDescribing(fleetIn directory: String) -> BuildEnvironment {
    var environment = forChecking { SourceFile.bytes(directory + "/" + $0) }
    environment.describes = true
    return environment
  }

  private static func forChecking(text: @escaping @Sendable (String) -> [UInt8]?) -> BuildEnvironment {
    BuildEnvironment(
      toolVersion: "",
      signing: BundleSigning(signers: [
        BundleSigning.Signer(name: "", publicKey: Array(repeating: 0, count: 32)) { _ in
          Array(repeating: 0, count: 64)
        }
      ]),
      frame: { _, _, _ in nil }, fingerprint: { _, _ in nil }, text: text, place: { _ in nil },
      makesViews: false)
  }
}
