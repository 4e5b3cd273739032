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

  var names: [String] { starts.map { $0.release } }

  private var starts: [Start] {
    let text: [UInt8]? =
      lenient { () throws(NodeFailure) in try tree.read(Places.inUse, limit: 1 << 20) } ?? nil
    return (text ?? []).split(separator: 10).compactMap { line in
      let words: [String] = line.split(separator: 32).map { String(decoding: $0, as: UTF8.self) }
      return words.count == 3 ? Start(unit: words[0], moment: words[1], release: words[2]) : nil
    }
  }

  /// Before a switch away from a release: a service that has started since the last one is of that release.
  ///
  /// - Parameter ending: Units whose processes end with the switch.
  func note(leaving release: InstalledRelease, ending: [String], _ manager: ServiceManager)
    throws(NodeFailure)
  {
    let known: [Start] = starts
    var text: String = ""
    for unit in release.units where unit.role == .daemon {
      let isEnding: Bool = ending.contains(unit.name)
      let earlier: Start? = known.first { $0.unit == unit.name }
      guard !isEnding || earlier != nil, let moment = manager.history(of: unit.name).entered, moment > 0
      else {
        continue
      }
      if let earlier, earlier.moment == "\(moment)" {
        text += "\(unit.name) \(moment) \(earlier.release)\n"
      } else if !isEnding {
        text += "\(unit.name) \(moment) \(release.id)\n"
      }
    }
    if !text.isEmpty || !known.isEmpty { try tree.writeVolatile(text, to: Places.inUse) }
  }
}
