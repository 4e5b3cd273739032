internal import Synchronization

/// Results by what they depend on. Nodes of a fleet run the same services, so what is derived from these is worked out once,
/// whichever node comes first.
final class Memo<Key: Hashable & Sendable, Value: Sendable>: Sendable {
  /// Where nodes differ more than this, remembering helps little and takes much room.
  private static var capacity: Int { 64 }

  private let known = Mutex<[Key: Value]>([:])

  subscript(key: Key) -> Value? { known.withLock { $0[key] } }

  /// A full memo starts anew: later nodes may be more alike than the first ones.
  func keep(_ value: Value, for key: Key) {
    known.withLock { known in
      if known.count == Self.capacity { known.removeAll() }
      known[key] = value
    }
  }

  func value(for key: Key, make: () -> Value) -> Value {
    if let value = self[key] { return value }
    let value = make()
    keep(value, for: key)
    return value
  }
}
