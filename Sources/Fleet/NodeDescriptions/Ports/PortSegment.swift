internal import Artifacts

/// A range of ports in which neither of two tables has the beginning or the end of an entry.
struct PortSegment {
  let ports: PortSet.Member
  /// The entries of the former table that contain the range.
  private(set) var former: [PortTable.Entry] = []
  /// The entries of the next table that contain the range.
  private(set) var next: [PortTable.Entry] = []

  /// Divides the ports of two tables into segments, in order.
  ///
  /// - Parameter hostPorts: The TCP ports of the host itself, such as ssh's. Each gets a segment of its own,
  ///   because it is open even where no entry names it.
  static func all(former: [PortTable.Entry], next: [PortTable.Entry], dividedAt hostPorts: Set<Int>)
    -> [PortSegment]
  {
    Set((former + next).map(\.ports.transport)).sorted().flatMap { transport in
      let (old, new) = (
        former.filter { $0.ports.transport == transport }, next.filter { $0.ports.transport == transport }
      )
      let ranges = (old + new).map(\.ports.numbers) + (transport == "tcp" ? hostPorts.map { $0...$0 } : [])
      let starts = Set(ranges.flatMap { [$0.lowerBound, $0.upperBound + 1] }).sorted()
      var segments = zip(starts, starts.dropFirst()).map { start, end in
        PortSegment(ports: PortSet.Member(transport: transport, numbers: start...(end - 1)))
      }
      let indices = Dictionary(uniqueKeysWithValues: zip(starts, 0...))
      let covered = { (entry: PortTable.Entry) in
        indices[
          entry.ports.numbers.lowerBound, default: 0]..<indices[
            entry.ports.numbers.upperBound + 1, default: 0]
      }
      for entry in old { for index in covered(entry) { segments[index].former.append(entry) } }
      for entry in new { for index in covered(entry) { segments[index].next.append(entry) } }
      return segments.filter { !$0.former.isEmpty || !$0.next.isEmpty }
    }
  }
}
