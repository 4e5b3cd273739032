internal import InstallerCalls

/// Units that a run is about to stop and start. If it is cut off, the next one has them run what is active.
struct UnsettledUnits {
  let tree: NodeTree
  let console: Console

  var names: [String] {
    let text = lenient { () throws(NodeFailure) in try tree.read(Places.unsettled, limit: 1 << 20) } ?? nil
    return (text ?? []).split(separator: 10).map { String(decoding: $0, as: UTF8.self) }.filter {
      UnitText.isName($0)
    }
  }

  func add(_ more: [String]) {
    do throws(NodeFailure) {
      try tree.writeVolatile(Set(names + more).sorted().map { $0 + "\n" }.joined(), to: Places.unsettled)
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
