public import BootImages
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
  /// Whether the secrets of an encrypted store are written in plain text, as those of a plain store always are.
  public var decrypts = false
  /// How to make the nodes' boot images. Without it, a build only keeps earlier ones.
  public var bootImage: ImageOptions?
  /// Which build steps run; `nil` for none, as in a stranger's commit.
  public var steps: Steps? = .outdated
  /// Takes each line that they print.
  public var tell: @Sendable (String) -> Void = { _ in }

  public enum Steps: Sendable {
    case outdated, all
    /// None. A node gets no bundle unless all its outputs are up to date.
    case kept
  }

  public init(secrets: SecretStores, out: String, signatures: String?, jobs: Int) {
    self.secrets = secrets
    self.out = out
    self.signatures = signatures
    self.jobs = jobs
  }
}
