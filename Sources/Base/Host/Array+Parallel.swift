internal import Synchronization

extension Array where Element: Sendable {
  /// Transforms the elements on all processors, and returns the results in order. It is for code that cannot await.
  public func mapInParallel<Value: Sendable>(_ transform: @escaping @Sendable (Element) -> Value) -> [Value] {
    guard count > 1 else { return map(transform) }
    let pendingIndices = Mutex(indices)
    let results = Mutex<[Int: Value]>([:])
    // A new thread does not inherit the workspace, which limits the files that may be read.
    let workspace = HostWorkspace.current
    HostThread.run(onThreads: Swift.min(count, HostMachine.processors)) {
      HostWorkspace.$current.withValue(workspace) {
        while let index = pendingIndices.withLock({ $0.popFirst() }) {
          let value = transform(self[index])
          results.withLock { $0[index] = value }
        }
      }
    }
    return results.withLock { values in indices.compactMap { values[$0] } }
  }
}
