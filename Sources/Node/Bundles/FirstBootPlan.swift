public import Encodings

/// `/etc/imagegen/first-boot.json`: the steps of the first boot, as `build` writes them and the node reads them. Times are
/// in milliseconds.
public struct FirstBootPlan: Sendable {
  /// Headers of a request, in order.
  public typealias Headers = [(name: String, value: String)]

  /// How often and how long a request is tried.
  public struct Retry: Sendable {
    /// Tries in all.
    public var attempts: Int
    /// The first pause; each is twice as long as the one before.
    public var first: Int
    /// The longest pause.
    public var longest: Int

    /// Makes it.
    public init(attempts: Int, first: Int, longest: Int) {
      self.attempts = attempts
      self.first = first
      self.longest = longest
    }
  }

  /// A request, and the statuses that end it.
  public struct Request: Sendable {
    /// `nil` for POST.
    public var method: String?
    /// What follows the server in the URL.
    public var path: String
    /// Beside the standard ones, or in their place.
    public var headers: Headers
    /// What is sent.
    public var body: JSONValue
    /// Statuses that mean: done.
    public var accepted: [Int]
    /// Statuses that mean: was so before.
    public var already: [Int]
    /// How often.
    public var retry: Retry
    /// How long the service's own health is waited for.
    public var patience: Int

    /// Makes a request.
    public init(
      method: String?, path: String, headers: Headers, body: JSONValue, accepted: [Int], already: [Int],
      retry: Retry, patience: Int
    ) {
      self.method = method
      self.path = path
      self.headers = headers
      self.body = body
      self.accepted = accepted
      self.already = already
      self.retry = retry
      self.patience = patience
    }
  }

  /// When a node asks to be taken in.
  public enum Moment: String, Sendable {
    case beforeStart = "before-start"
    case afterLive = "after-live"
    case afterReady = "after-ready"
  }

  /// The step that makes a node a member.
  public struct Join: Sendable {
    /// What the leader is asked.
    public var request: Request
    /// When.
    public var moment: Moment
    /// The leader's URL.
    public var leader: String?
    /// The name of SRV records that say who the leader is.
    public var leaderRecords: String?

    /// Makes the step.
    public init(request: Request, moment: Moment, leader: String?, leaderRecords: String?) {
      self.request = request
      self.moment = moment
      self.leader = leader
      self.leaderRecords = leaderRecords
    }
  }

  /// The step that makes first accounts and tokens.
  public struct Setup: Sendable {
    /// What the service on this node is asked.
    public var request: Request
    /// At which port.
    public var port: Int
    /// `http://HOST:PORT` of the service on this node, where the build knows it.
    public var server: String?

    /// Makes the step.
    public init(request: Request, port: Int, server: String?) {
      self.request = request
      self.port = port
      self.server = server
    }
  }

  /// What is done for a service.
  public struct Service: Sendable {
    /// Its name, which is that of its steps.
    public var name: String
    /// True on a lone node as well.
    public var live: BundleManifest.Probe?
    /// May need a quorum.
    public var ready: BundleManifest.Probe?
    /// How it becomes a member.
    public var join: Join?
    /// How it gets its first accounts.
    public var setup: Setup?

    /// Makes a service.
    public init(
      name: String, live: BundleManifest.Probe? = nil, ready: BundleManifest.Probe? = nil, join: Join? = nil,
      setup: Setup? = nil
    ) {
      self.name = name
      self.live = live
      self.ready = ready
      self.join = join
      self.setup = setup
    }
  }

  /// Absolute paths on the node of what it shows to a server, and of whom it trusts.
  public struct Certificates: Sendable {
    /// The CA's certificate.
    public var authority: String
    /// The node's.
    public var certificate: String
    /// Its private key.
    public var key: String

    /// Takes the paths.
    public init(authority: String, certificate: String, key: String) {
      self.authority = authority
      self.certificate = certificate
      self.key = key
    }
  }

  /// A quorum group.
  public struct Group: Sendable {
    /// Its name.
    public var name: String
    /// Its service.
    public var service: String
    /// For each voter, every `HOST:PORT` at which it may take connections.
    public var voters: [[String]]

    /// Makes a group.
    public init(name: String, service: String, voters: [[String]]) {
      self.name = name
      self.service = service
      self.voters = voters
    }
  }

  /// Where it is, relative to the root.
  public static let path = "etc/imagegen/first-boot.json"
  /// Most bytes of it, and of cluster-config.json.
  public static let limit = 1 << 20

  /// The node's name.
  public var node: String
  /// `bootstrap` or `join`, for whoever reads the file: cluster-config.json decides.
  public var mode: String?
  /// The directory of the markers, relative to the root.
  public var state: String
  /// How long `cluster-health` waits.
  public var patience: Int
  /// Where cluster-config.json is, if the fleet has one.
  public var clusterConfig: String?
  /// Certificates that servers' are held against where cluster-config.json names none.
  public var authorities: [String] = []
  /// What this node can show to servers that ask for a certificate.
  public var certificates: [Certificates] = []
  /// The absolute paths of the node's secrets, which are redacted from the log. It is `nil` in plans before 0.6.0.
  public var secretPaths: [String]?
  /// The groups that the node is in.
  public var groups: [Group] = []
  /// In the order of the file.
  public var services: [Service] = []

  /// Makes a plan without steps.
  public init(node: String, mode: String?, state: String, patience: Int) {
    self.node = node
    self.mode = mode
    self.state = state
    self.patience = patience
  }
}
