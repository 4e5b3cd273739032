internal import Bundles
internal import InstallerCalls

/// The releases from which running services were started. A process that has resolved a link, as interpreters do with
/// their script, reads that release's files for as long as it runs. A boot starts all from the active one.
struct ReleasesInUse {
  private struct Start {
    let unit: String
    /// When it became active, by the clock of this boot.
    let moment: String
    let release: String
  }

  let tree: NodeTree

  var releaseIDs: [String] { starts.map { $0.release } }

  private var starts: [Start] {
    tree.readWords(in: NodePaths.releasesInUse).filter { $0.count == 3 }.map {
      Start(unit: $0[0], moment: $0[1], release: $0[2])
    }
  }

  /// Before a switch away from a release: a service that has started since the last one is of that release.
  ///
  /// - Parameter ending: Units whose processes end with the switch.
  func recordRunningServices(
    of release: InstalledRelease, endingUnits ending: [String], using manager: ServiceManager
  ) throws(InstallerError) {
    let known: [Start] = starts
    var text: String = ""
    manager.prefetchStatus(of: release.units.names)
    for unit in release.units where unit.role == .daemon {
      let isEnding: Bool = ending.contains(unit.name)
      let earlier: Start? = known.first { $0.unit == unit.name }
      guard !isEnding || earlier != nil, let moment = manager.status(of: unit.name).lastActivation, moment > 0
      else {
        continue
      }
      if let earlier, earlier.moment == "\(moment)" {
        text += "\(unit.name) \(moment) \(earlier.release)\n"
      } else if !isEnding {
        text += "\(unit.name) \(moment) \(release.id)\n"
      }
    }
    if !text.isEmpty || !known.isEmpty { try tree.writeVolatile(text, to: NodePaths.releasesInUse) }
  }
}
