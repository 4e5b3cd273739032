internal import Bundles
internal import InstallerCalls

/// Records the releases from which running services were started.
///
/// A process that has resolved a link, as interpreters do with their script, reads that release's files for as long as it
/// runs. After a reboot, all services run from the active release.
struct ReleasesInUse {
  private struct ServiceStart {
    let unit: String
    /// The time at which the unit became active, by the monotonic clock.
    let time: String
    let releaseID: String
  }

  let tree: NodeTree

  /// The IDs of the recorded releases. Each access reads the record.
  var releaseIDs: [String] { loadStarts().map { $0.releaseID } }

  /// Records the release from which each daemon was started. Call it before a switch away from `release`.
  ///
  /// A daemon that has started since the last switch runs from `release`. It gets no entry if it is among `endingUnits`,
  /// whose processes end with the switch.
  func recordRunningServices(
    of release: InstalledRelease, endingUnits: [String], using manager: ServiceManager
  ) throws(InstallerError) {
    let recordedStarts = loadStarts()
    var text = ""
    manager.prefetchStatus(of: release.units.names)
    for unit in release.units where unit.role == .daemon {
      let isEnding = endingUnits.contains(unit.name)
      let recordedStart = recordedStarts.first { $0.unit == unit.name }
      if isEnding, recordedStart == nil { continue }
      guard let time = manager.status(of: unit.name).lastActivation, time > 0 else { continue }
      if let recordedStart, recordedStart.time == "\(time)" {
        text += "\(unit.name) \(time) \(recordedStart.releaseID)\n"
      } else if !isEnding {
        text += "\(unit.name) \(time) \(release.id)\n"
      }
    }
    if !text.isEmpty || !recordedStarts.isEmpty { try tree.writeVolatile(text, to: NodePaths.releasesInUse) }
  }

  /// Returns the recorded starts of services, or none if the record cannot be read.
  private func loadStarts() -> [ServiceStart] {
    tree.readWords(in: NodePaths.releasesInUse).filter { $0.count == 3 }.map { fields in
      ServiceStart(unit: fields[0], time: fields[1], releaseID: fields[2])
    }
  }
}
