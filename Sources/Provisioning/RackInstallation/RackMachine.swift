internal import Diagnostics
internal import FleetAccess
internal import FleetModel
internal import Host
internal import NetbootEmission
internal import Power

/// A machine as it was found, and what follows from that. This alone decides which machines may be reset and wiped.
struct RackMachine: Sendable {
  /// Why a machine counts as installed.
  enum Occupation: String {
    case installed, marked, answering, powered

    /// The end of a sentence that begins with its name.
    var text: String {
      switch self {
      case .installed: "is installed"
      case .marked: "has an installation on its disk"
      case .answering: "has answered ssh outside the boot image"
      case .powered: "was found on, and not in the boot image"
      }
    }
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
    // That an earlier run has sent it to the boot image does not make it new.
    if let entry, let earlier = entry.occupation, !entry.isDeployed, found.installation == entry.former,
      !found.isHalfWritten
    {
      return earlier
    }
    if isInstalled { return .installed }
    if !isOff, found.waitsInImage(showing: shownKey) { return found.isMarked ? .marked : nil }
    if shownKey != nil { return .answering }
    if found.isMarked, isAgain { return .marked }
    return bmc == nil || isOff || entry?.isStarting == true ? nil : .powered
  }

  /// Whether its unknown host key may be that of a boot image which has just started, and has not reported yet.
  var mayBeRestartingImage: Bool {
    guard work == .skip(.answering) else { return false }
    guard let seen = found.seen else { return entry?.isStarting == true }
    return found.now - max(seen.lastHeard, seen.leftAt ?? 0) <= 600
  }

  var isReplaced: Bool { if case .replace = work { true } else { false } }
  var isWiped: Bool { work == .install || isReplaced }
  var isUnderWay: Bool { work == .follow || work == .finish }
  /// Whether a system is known to be lost with it.
  var losesSystem: Bool { isReplaced && work != .replace(.powered) }
  /// Whether it ran its own system before this installation. An operator may hold one in the image for a repair.
  var ranItsDisk: Bool {
    isReplaced && occupation != .marked && (!isInstalled || found.machine?.state != .discover || entry != nil)
  }
  var hasServed: Bool { entry?.hasServed == true || isReplaced && condition?.isServing == true }

  /// What the record says of it from now on.
  var nextEntry: RackRecord.Entry {
    if let entry, isUnderWay { return entry }
    return RackRecord.Entry(
      cards: node.recordedCards, begunAt: HostClock.secondsSince1970,
      isAgain: isAgain, occupation: isReplaced ? occupation : nil, hasServed: hasServed,
      former: work == .finish ? nil : found.installation, switchedAt: entry?.switchedAt)
  }

  /// For the plan.
  var intention: String {
    switch work {
    case .install: bmc == nil ? "install; somebody has to boot it, as it has no `power`" : "install"
    case .replace(let reason): "wipe it, although it \(reason.text)"
    case .follow: "follow the installation that has begun"
    case .finish: "deploy, as it is installed already"
    case .skip(let reason): "skip it, as it \(reason.text)"
    }
  }
}
