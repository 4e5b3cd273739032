public import Diagnostics
public import Digests
public import FleetModel
public import ProgramSources
internal import YAMLSources

/// What resolving a node needs of the fleet: shared by all nodes, changed by none.
public struct FleetContext: Sendable {
  /// The fleet with its roster.
  @Indirect public private(set) var fleet: Fleet
  /// The files it is from.
  @Indirect public private(set) var profiles: ProfileSet
  /// Services as declared, without any node's overrides.
  let templates: [Name: ServiceTemplate]
  /// Their units' names.
  let unitNames: [Name: String]
  /// Those whose certificates have to say `localhost`.
  let secureOnLoopback: Set<Name>
  /// The services in which others may keep data.
  let possibleDataStores: Set<Name>
  /// The service that backs up some of the nodes, if there is one.
  let backupService: Name?
  /// Ports as declared, by service and name.
  let ports: [Name: [Name: Port]]
  /// Place in the roster, by name.
  let places: [Name: Int32]
  /// Places of the nodes that run a service.
  let runners: [Name: [Int32]]
  /// Nodes of which not everything is known, because a file they are made of is not whole or a name in
  /// one stands for nothing. What would be found in them follows from what was found there.
  public var incomplete: Set<Name>
  /// Services of which something was found already.
  let broken: Set<Name>
  /// What stands before the nodes' own files, put together.
  let bases: ComposedNode.Bases
  /// By service; of several, the first by name.
  private let groups: [Name: QuorumGroup]
  /// The names of the groups in which each node votes, and of those that each service forms.
  private let groupNames: (byVoter: [Name: [Name]], byService: [Name: [Name]])
  /// NixOS modules that are read already.
  let ownModules = OwnModuleReader()
  /// What a drill makes of each node, in place of an edit of the profiles.
  public var variation: (@Sendable (inout Node) -> Void)?
  /// Whether a list of nodes in a file is cut short. Such lists make a fleet's work quadratic.
  public private(set) var abridgesFiles: Bool = false
  /// Whether a node may lack its MAC address and its system disk.
  public private(set) var awaitsHardware: Bool = false
  public let sources: SourceReader
  private let outputs: BuiltOutputs
  /// For each node that overrides no service, the first one with the same build steps.
  public let stepTwins: [Name: Name]
  /// What each NixOS node adds to the shared files of the flake.
  public let flakeParts: [Name: FlakeParts]
  /// The errors in spite of which salvaged profiles are used.
  public var flaws: Report = Report()

  /// What was found in sources and in the commit. Errors stop a build, and no other command.
  public var shipping: Report { sources.report }
  /// `nil` for a fleet without build steps.
  public var builtOutputs: BuiltOutputs? { sources.hasBuildSteps ? outputs : nil }
  /// The sources that are shipped, and the contexts of images.
  public var outgoingSources: [OutgoingFiles] { sources.outgoing }
  /// The directories of the project that may have secret stores: absolute, without links.
  public var storeDirectories: [String] { sources.places.stores }
  /// Of all files that come from sources; `nil` without any.
  public var sourceDigest: SHA256Digest? { sources.digest }

  init(
    fleet: Fleet, profiles: ProfileSet, sources: SourceReader, templates: [Name: ServiceTemplate],
    ports: [Name: [Name: Port]] = [:],
    places: [Name: Int32] = [:], runners: [Name: [Int32]] = [:], broken: Set<Name> = [],
    incomplete: Set<Name> = [], bases: ComposedNode.Bases = [:], stepTwins: [Name: Name] = [:],
    flakeParts: [Name: FlakeParts] = [:]
  ) {
    self.fleet = fleet
    self.profiles = profiles
    self.sources = sources
    outputs = BuiltOutputs(sources)
    self.templates = templates
    unitNames = templates.mapValues(\.fixed.unit)
    secureOnLoopback = Set(templates.filter(\.value.isSecureOnLoopback).keys)
    let used = templates.filter { runners[$0.key]?.isEmpty == false }
    possibleDataStores = Set(used.values.flatMap(\.fixed.possibleDataStores))
    backupService = used.filter { $0.value.fixed.isFilesOnly && $0.value.hasRestoreTask }.keys.min()
    self.ports = ports
    self.places = places
    self.runners = runners
    self.incomplete = incomplete
    self.broken = broken
    self.bases = bases
    self.stepTwins = stepTwins
    self.flakeParts = flakeParts
    groups = Dictionary(fleet.groups.values.map { ($0.service.value, $0) }) {
      $0.name.value < $1.name.value ? $0 : $1
    }
    groupNames = fleet.groups.reduce(into: ([:], [:])) { names, group in
      for voter in group.value.voters { names.byVoter[voter.value, default: []].append(group.key) }
      names.byService[group.value.service.value, default: []].append(group.key)
    }
  }

  /// Returns the groups in which a node votes or whose service it runs, sorted by name.
  func groups(of node: NodeEntry) -> [QuorumGroup] {
    let names =
      groupNames.byVoter[node.name.value, default: []]
      + node.services.flatMap { groupNames.byService[$0] ?? [] }
    return Set(names).sorted().compactMap { fleet.groups[$0] }
  }

  /// For commands that write no file of a node, and read none.
  public var withoutFileContents: FleetContext {
    var context: FleetContext = self
    context.abridgesFiles = true
    return context
  }

  /// For commands that also work on nodes whose machines have not been discovered yet.
  public var awaitingHardware: FleetContext {
    var context: FleetContext = self
    context.awaitsHardware = true
    return context
  }

  /// Whether something was found in a service already.
  func isBroken(_ service: Name) -> Bool { broken.contains(service) }

  /// The roster's entry of a node.
  public func entry(_ name: Name) -> NodeEntry? { places[name].map { fleet.roster[Int($0)] } }

  /// The group that a service forms.
  func group(of service: Name) -> QuorumGroup? { groups[service] }
}
