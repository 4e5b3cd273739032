internal import Bundles
internal import InstallerCalls

/// Units that a run is about to stop and start. If it is cut off, the next one has them run what is active.
struct UnsettledUnits {
  let tree: NodeTree
  let console: Console

  /// Those that stop or restart.
  var names: [String] { lines.filter { $0.count == 1 }.map { $0[0] } }

  /// Those for which a reload is enough.
  var reloads: [String] { lines.filter { $0.count == 2 }.map { $0[0] } }

  private var lines: [[String]] {
    tree.words(in: Places.unsettled).filter { UnitText.isName($0.first ?? "") }
  }

  func add(_ more: [String], reloads moreReloads: [String] = []) {
    let all: Set<String> = Set(names + more + (reloads + moreReloads).map { $0 + " reload" })
    do throws(NodeFailure) {
      try tree.writeVolatile(all.sorted().map { $0 + "\n" }.joined(), to: Places.unsettled)
    } catch {
      console.say("WARN", error.message)
    }
  }

  /// The units are as the active release has them.
  func clear() {
    do throws(NodeFailure) {
      if try tree.status(Places.unsettled) != nil { try tree.remove(Places.unsettled) }
    } catch {
      console.say("WARN", error.message)
    }
  }
}
