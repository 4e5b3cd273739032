public import Diagnostics
internal import Digests
internal import FleetModel
internal import Host
internal import Pipeline
public import Profiles
internal import ProgramSources

/// Keeps images.lock: looks up what the tags of a fleet's images name now.
public struct ImagePinning {
  private struct Use {
    let service: String
    let written: String
    let reference: ImageReference
    let architecture: Architecture

    func isNamed(by name: String) -> Bool { [service, written, reference.description].contains(name) }
  }

  private let profiles: ProfileSet
  private var uses: [Use] = []
  /// Whether every node was resolved, so that an image which none uses is really unused.
  private var isComplete: Bool = true
  /// Whether Nix has anything to lock for the fleet.
  public private(set) var usesNix: Bool
  public private(set) var hasContainers: Bool = false
  /// The services whose images are built, from a base that only their Dockerfile can pin.
  public private(set) var builtServices: Set<String> = []

  public init(_ context: FleetContext) {
    (profiles, usesNix) = (context.profiles, context.fleet.lock != nil)
    let outline: FleetContext = context.withoutFileContents
    for entry in context.fleet.roster {
      let resolved: Checked<ResolvedNode> = FleetLoading.node(entry.name.value, in: outline)
      isComplete = isComplete && !resolved.report.hasErrors
      if let node = resolved.value?.node { add(node) }
    }
  }

  /// For one node, of which only the missing pins are added.
  init(_ node: Node, of profiles: ProfileSet) {
    (self.profiles, usesNix, isComplete) = (profiles, false, false)
    add(node)
  }

  private mutating func add(_ node: Node) {
    usesNix = usesNix || node.target.isNixOS
    for service in node.services {
      hasContainers = hasContainers || service.container != nil
      if case .dockerfile? = service.container?.step?.image {
        builtServices.insert(service.name.value.description)
      }
      guard let step = service.container?.step, case .registry(let reference)? = step.image,
        reference.digest == nil
      else { continue }
      uses.append(
        Use(
          service: service.name.value.description, written: step.output.value, reference: reference,
          architecture: node.target.architecture.value))
    }
  }

  /// The services whose images have pins.
  public var services: [String] { Set(uses.map(\.service)).sorted() }

  /// Whether a name is that of such a service, or of its image.
  public func knows(_ name: String) -> Bool { uses.contains { $0.isNamed(by: name) } }

  /// Changes nothing unless every lookup succeeds.
  ///
  /// - Parameter names: The images that move; `nil` for all. Others are pinned if they are not yet.
  public func run(moving names: [String]?, tell: @escaping @Sendable (String) -> Void) throws(CommandFailure)
    -> InputPinning.Outcome
  {
    var lock = try ImageLock(inFleetDirectory: profiles.folder)
    let former: [String: SHA256Digest] = lock.digests
    if isComplete {
      lock.digests = former.filter { name, _ in uses.contains { $0.reference.description == name } }
    }
    var seen: Set<String> = []
    for use in uses
    where former[use.reference.description] == nil || names?.contains(where: use.isNamed) ?? true {
      guard seen.insert(use.reference.description).inserted else { continue }
      let work: String
      do throws(HostError) { work = try HostFile.makeTemporaryDirectory(prefix: "imagegen-pin") } catch {
        throw .environment(error)
      }
      defer { try? HostFile.removeTree(work) }
      lock.digests[use.reference.description] = try ImageEngine(
        work: work, architecture: use.architecture, tell: tell
      )
      .digest(of: use.reference, for: use.service)
    }
    let changes: [InputChange] = Set(former.keys).union(lock.digests.keys).sorted()
      .filter { former[$0] != lock.digests[$0] }.map {
        InputChange(image: $0, from: former[$0], to: lock.digests[$0])
      }
    if !changes.isEmpty { try lock.write() }
    return InputPinning.Outcome(changes: changes, written: changes.isEmpty ? [] : [lock.path])
  }
}
