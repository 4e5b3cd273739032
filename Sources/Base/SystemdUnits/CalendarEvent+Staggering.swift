extension CalendarEvent {
  /// Returns the event for one of several hosts that take turns, with other minutes of the same hours.
  ///
  /// The turns divide the shortest time between two of the event's minutes, or the hour if it has only one.
  public func staggered(turn: Int, of count: Int) -> CalendarEvent {
    let values = (0..<60).filter { Self.next(minutes, $0) == $0 }
    let gaps = zip(values, values.dropFirst() + values.prefix(1).map { $0 + 60 }).map { $1 - $0 }
    let offset = (gaps.min() ?? 0) * turn / count
    guard offset > 0 else { return self }
    var event = self
    event.minutes = values.map { Element(start: ($0 + offset) % 60, stop: nil, step: 0) }.sorted()
    return event
  }
}
