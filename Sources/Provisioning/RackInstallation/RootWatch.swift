internal import Building
internal import Diagnostics
internal import Host
internal import NetbootPublishing

/// One connection to a root for all who follow their machines.
actor RootWatch {
  private let request: RackRequest
  private var root: (any RootAccess)?
  /// The look that has not begun yet, and the one before it.
  private var coming: Task<Result<RootView, CommandFailure>, Never>?
  private var last: Task<Result<RootView, CommandFailure>, Never>?

  init(_ request: RackRequest) { self.request = request }

  /// What the root says within the next second. A lost connection is made again for a minute.
  func next() async throws(CommandFailure) -> RootView {
    let look: Task<Result<RootView, CommandFailure>, Never> =
      coming
      ?? Task { [last] in
        _ = await last?.value
        try? await Task.sleep(for: .seconds(1))
        coming = nil
        return await self.look(until: HostClock.milliseconds + 60_000)
      }
    (coming, last) = (look, look)
    return try await look.value.get()
  }

  private func look(until end: Int) async -> Result<RootView, CommandFailure> {
    while true {
      do throws(CommandFailure) {
        let open: any RootAccess = if let root { root } else { try await request.openRoot() }
        root = open
        return .success(try await open.look(.reports))
      } catch {
        root = nil
        guard HostClock.milliseconds < end, !HostInterruption.isWanted else { return .failure(error) }
        try? await Task.sleep(for: .seconds(3))
      }
    }
  }
}

extension RackRequest {
  /// A connection of its own. Ctrl-C ends those that are open.
  func openRoot() async throws(CommandFailure) -> any RootAccess {
    try await root.open(secrets: settings.secrets, jobs: settings.jobs)
  }
}
