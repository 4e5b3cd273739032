public import Diagnostics
public import Digests
package import FleetModel
public import NetbootEmission

/// The requests that a root takes, on this host or on another.
public protocol RootAccess: Sendable {
  nonisolated(nonsending) func look(_ scope: RootView.Scope) async throws(CommandFailure) -> RootView
  nonisolated(nonsending) func read(_ file: StoredFile) async throws(CommandFailure) -> [UInt8]
  /// - Parameter files: By their paths in the store; at least those that it lacks.
  nonisolated(nonsending) func publish(_ edition: Edition, files: [String: DigestedBytes])
    async throws(CommandFailure) -> RootOutcome
  /// - Parameter nodes: `NODE`, `FLEET/NODE` or `FLEET`; none means all.
  nonisolated(nonsending) func perform(_ action: RootAction, on nodes: [String])
    async throws(CommandFailure) -> RootOutcome
  /// Serves the files of an earlier generation. The machines keep their states.
  nonisolated(nonsending) func rollBack(to generation: Int) async throws(CommandFailure) -> RootOutcome
  /// Ends the orders with these nonces, but for those that are claimed.
  nonisolated(nonsending) func withdraw(_ nonces: [String]) async throws(CommandFailure)
}

/// What is done to a root without the profiles.
public enum RootAction: String, CaseIterable, Sendable {
  case rollback, collect, disarm, installed, retire
}

/// What a root says of itself.
public struct RootView: Sendable {
  public enum Scope: String, Sendable {
    /// The settings, the armed machines whose installers a publication renews, and those that do not boot iPXE.
    case orders
    case plan
    /// The plan, and what machines have reported.
    case reports
    /// Those, and the generations.
    case list
  }

  /// A generation that the root has.
  public struct Generation: Sendable {
    /// As its directory is called.
    public let name: String
    public let isServing: Bool
    /// Whether more than the machines' states differs from the generation before it.
    public let hasOtherFiles: Bool
    /// `FLEET/NODE` of each, with the word for its state.
    public let machines: [String]
  }

  package internal(set) var plan: BootPlan
  package internal(set) var exists: Bool
  package internal(set) var rights: RootRights
  /// By the root's clock, which ends the orders.
  package internal(set) var now: Int
  package internal(set) var sightings: [MACAddress: Sighting] = [:]
  public internal(set) var generations: [Generation] = []
  /// A warning for each armed machine whose image lacks the check of additional disks. Only a listing has them.
  public internal(set) var uncheckedDisks: [String] = []
  /// The machines whose unified images have no signature, by `FLEET/NODE`.
  var unsignedMachines: Set<String> = []
  /// What the program on the root's host can do.
  var server: ServerAge = .current
  /// The network cards of the root's host, or `nil` if they are not known.
  var serverCards: [ServerCard]?

  /// The machines that are published or were seen.
  public var machines: [ListedMachine] { ListedMachine.all(in: plan, sightings, now: now) }
  /// Installed machines that are no longer published.
  public var remembered: [String] { plan.departed.filter(\.history.isInstalled).map(\.identity) }
}

/// What came of a request.
public struct RootOutcome: Sendable {
  /// `nil` if none was written.
  public internal(set) var generation: Int?
  /// What was done, in words.
  public internal(set) var summary: String = ""
  public internal(set) var notes: [String] = []
  public internal(set) var warnings: [String] = []
  /// The first few published machines that are neither installed nor armed.
  public internal(set) var waiting: [String] = []
  /// The command that lets systemd run this root's servers; `nil` if it has their units already.
  public internal(set) var enabling: String?
  /// The lines for the site's DHCP server with their instructions, if they are new or have changed.
  public internal(set) var siteLines: String?
  /// Why a machine would not boot from the new generation.
  var report: Report = Report()
  var registry: SourceRegistry = SourceRegistry()
}
