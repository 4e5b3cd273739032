internal import Bundles

/// The options of the commands that take a bundle: `verify`, `check`, `plan`, `stage` and `install`.
final class InstallOptions {
  var bundlePath: String = ""
  /// A file with the beginning of a bundle, or `-` for standard input. It replaces the bundle (`--manifest`).
  var manifestPath: String?
  /// Whether the bundle may leave out what the node already has (`--partial`).
  var isPartial: Bool = false
  /// The digest that the bundle's manifest must have (`--release`).
  var expectedDigest: String?
  /// When an `attest` began that found the active release intact, in nanoseconds since 1970 (`--attested-at`).
  var attestationTime: Int?
  /// The directory with the secrets that the bundle names but does not contain (`--secrets`).
  var secretsDirectory: String?
  /// The sequence that may be installed although a higher one was active (`--allow-downgrade`).
  var allowedDowngrade: Int?
  /// The entries of `keep` whose lines are overwritten with the profile's once (`--overwrite-kept`).
  var overwrittenEntries: [String] = []
  /// The way to continue if the node lacks its data (`--restore`, `--start-empty`).
  var dataChoice: DataChoice?
  /// The data directories that the operator has copied from another host (`--adopt`).
  var adoptedDirectories: [String] = []
  /// The data directories whose files make way for a restore (`--set-aside`).
  var directoriesToSetAside: [String] = []

  /// The existing directories that the operator allows the release to take over.
  var claimableDirectories: [String] { adoptedDirectories + directoriesToSetAside }
}
