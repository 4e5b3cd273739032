package import BootImages
public import DebianInstallation
public import Diagnostics
public import DiskGuard
public import NetbootEmission
public import SecretStore

/// What `imagegen publish` is to put into a boot server's root.
public struct PublishRequest: Sendable {
  /// Nodes or fleets by name; none means all.
  public var nodes: [String] = []
  public var profiles = "profiles"
  public var secrets = SecretStores("secrets")
  /// The root's directory, or `[USER@]HOST:DIR`.
  public var root = ""
  /// How many nodes are read, and how many threads compress, at a time.
  public var jobs = 1
  /// A file, `debian` or `debian:PACKAGE`; the newest of /boot where there is none.
  public var kernel: String?
  public var modules: String?
  /// The static imagegen-install; the one beside this program where there is none.
  public var installer: String?
  /// Where iPXE's programs are.
  public var ipxe = "/usr/lib/ipxe"
  /// Whether Debian's signed shim and GRUB start these nodes.
  public var usesGRUB = false
  /// Whether these nodes return to iPXE. Without this, `usesGRUB` or `isUnified`, they keep their boot loaders.
  public var resetsLoaders: Bool = false
  /// The boot server's address; `nil` keeps the former one.
  public var server: String?
  /// `nil` keeps what was.
  public var dhcp: DHCPMode?
  /// The web server's port; `nil` keeps the former one.
  public var httpPort: Int?
  /// The names or addresses of further cards on which DHCP answers; `nil` keeps the former ones.
  public var interfaces: [String]?
  /// Whether unified kernel images are made.
  public var isUnified = false
  /// Signs unified kernel images for Secure Boot.
  public var signingKey: String?
  public var signingCertificate: String?
  /// Lets the nodes' disks be wiped, once.
  public var isArming = false
  /// Whether installed machines are armed although they were not named.
  public var armsInstalled = false
  /// The groups whose voters may be armed together.
  public var interrupted: [String] = []
  /// Is told what the operator must know before the question.
  public var warn: @Sendable (String) -> Void = { _ in }
  /// Is shown what is about to be armed; `false` stops everything.
  public var confirm: @Sendable ([ArmedMachine]) -> Bool = { _ in true }
  /// Checks everything and writes nothing.
  public var isTrial = false
  public var requiresProof = false
  /// What the orders allow.
  public var wipe = WipeRequest()
  /// For the Debian that armed machines install.
  public var rootOptions = RootOptions()
  /// Is told of work that takes minutes.
  public var tell: @Sendable (String) -> Void = { _ in }
  /// In place of `nodes`, for a command that publishes several times: nodes as it has shown them. They keep their images.
  package var loaded: PublishedNodes?
  /// By `FLEET/NODE`.
  package var tickets: [String: OrderTicket] = [:]
  /// `nil` keeps what was.
  var discovery: [DiscoveryRange]?

  /// Takes the values of `--discover`.
  public mutating func discover(_ words: [String]) throws(CommandFailure) {
    guard !words.isEmpty else { return }
    discovery = []
    for word in words where words != ["none"] {
      guard let range = DiscoveryRange(word) else {
        throw .usage(
          "--discover needs a range of IPv4 addresses, not \(word)", help: "use FIRST-LAST, `any` or `none`")
      }
      discovery?.append(range)
    }
  }

  public init() {}

  /// What decides over the images.
  package var images: ImageOptions {
    var options = ImageOptions()
    (options.kernel, options.modules, options.installer) = (kernel, modules, installer)
    (options.ipxe, options.usesGRUB, options.jobs, options.root) = (ipxe, usesGRUB, jobs, root)
    return options
  }
}
