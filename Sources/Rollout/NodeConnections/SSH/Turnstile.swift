/// Limits how many tasks work on one subject at a time. The first one goes alone.
actor Turnstile {
  private struct Queue {
    var free = 1
    var isWidened = false
    var waiting: [CheckedContinuation<Void, Never>] = []
  }

  private let width: Int
  private var queues: [String: Queue] = [:]

  init(width: Int) { self.width = width }

  nonisolated func pass<Value>(_ subject: String, _ work: () async -> Value) async -> Value {
    await enter(subject)
    let value = await work()
    await leave(subject)
    return value
  }

  private func enter(_ subject: String) async {
    await withCheckedContinuation { continuation in
      queues[subject, default: Queue()].waiting.append(continuation)
      admit(subject)
    }
  }

  private func leave(_ subject: String) {
    let places = queues[subject]?.isWidened == true ? 1 : width
    queues[subject]?.free += places
    queues[subject]?.isWidened = true
    admit(subject)
  }

  private func admit(_ subject: String) {
    guard var queue = queues[subject] else { return }
    while queue.free > 0, !queue.waiting.isEmpty {
      queue.free -= 1
      queue.waiting.removeFirst().resume()
    }
    // A jump host's connection may have ended by the next time.
    queues[subject] = queue.free == width ? nil : queue
  }
}
