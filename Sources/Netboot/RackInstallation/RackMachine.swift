internal import Deployment
internal import Diagnostics
internal import FleetModel
internal import Host
internal import NetbootEmission
internal import Power

/// A machine as it was found, and what follows from that. This alone decides which machines may be reset and wiped.
struct RackMachine: Sendable {
  /// Why a machine counts as installed. Each is the end of a sentence that begins with its name.
  enum Occupation: String {
    case installed = "is installed"
    case marked = "has an installation on its disk"
    case answering = "answers ssh outside the boot image"
    case powered = "is on, and does not wait in the boot image"
  }

  enum Work: Hashable {
    case install
    /// The same for one that counts as installed.
    case replace(Occupation)
    /// It has claimed its order.
    case follow
    /// It has its system, and lacks its pin or its release.
    case finish
    case skip(Occupation)
  }

  @Indirect var node: Node
  let bmc: ProvenBMC?
  let found: MachineView
  /// Whether the root knows its name or one of its cards as installed.
  let isInstalled: Bool
  /// What ssh shows at its address.
  let shownKey: String?
  /// `nil` if nothing answers there.
  let condition: NodeCondition?
  let entry: RackRecord.Entry?
  /// Whether `--again` is given.
  let isAgain: Bool

  var name: Name { node.name.value }
  var isOff: Bool { bmc?.found == .off }

  var work: Work {
    if found.isWriting, !isOff || found.order != nil { return .follow }
    if found.machine?.state == .installed, let entry, found.installation != entry.former,
      !isAgain || !entry.hasFailed
    {
      return entry.isDeployed ? .skip(.installed) : .finish
    }
    guard let occupation else { return .install }
    if isAgain { return .replace(occupation) }
    // Another checkout has installed it, or `boot arm`.
    let lacksRelease: Bool =
      condition == .withoutRelease || condition == .unpinned && shownKey == found.seen?.hostKey
    return found.machine?.state == .installed && lacksRelease ? .finish : .skip(occupation)
  }

  private var occupation: Occupation? {
    if isInstalled { return .installed }
    if !isOff, found.waitsInImage(showing: shownKey) { return found.isMarked ? .marked : nil }
    if shownKey != nil { return .answering }
    if found.isMarked, isAgain { return .marked }
    let belongs: Bool = entry?.isStarting == true && entry?.isAgain == false
    return bmc == nil || isOff || belongs ? nil : .powered
  }

  var isReplaced: Bool { if case .replace = work { true } else { false } }
  var isWiped: Bool { work == .install || isReplaced }
  var isUnderWay: Bool { work == .follow || work == .finish }
  /// Whether a system is known to be lost with it.
  var losesSystem: Bool { isReplaced && work != .replace(.powered) }
  /// Whether the root has sent it to its disk before this installation. An operator may hold one in the image for a repair.
  var wasBootingItsDisk: Bool {
    work == .replace(.installed) && (found.machine?.state != .discover || entry != nil)
  }
  var hasServed: Bool { entry?.hasServed == true || isReplaced && condition?.isServing == true }

  /// What the record says of it from now on.
  var nextEntry: RackRecord.Entry {
    if let entry, isUnderWay { return entry }
    return RackRecord.Entry(
      cards: node.recordedCards, begunAt: HostClock.secondsSince1970,
      isAgain: isAgain, hasServed: hasServed,
      former: work == .finish ? nil : found.installation, switchedAt: entry?.switchedAt)
  }

  /// For the plan.
  var intention: String {
    switch work {
    case .install: bmc == nil ? "install; somebody has to boot it, as it has no `power`" : "install"
    case .replace(let reason): "wipe it, although it \(reason.rawValue)"
    case .follow: "follow the installation that has begun"
    case .finish: "deploy, as it is installed already"
    case .skip(let reason): "skip it, as it \(reason.rawValue)"
    }
  }
}
