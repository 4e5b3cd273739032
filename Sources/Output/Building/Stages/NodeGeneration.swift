internal import Diagnostics
internal import FleetModel
internal import OutputStaging
internal import Pipeline
internal import Profiles

/// Runs a `NodeJob` for each selected node in parallel, and collects what the later stages need.
struct NodeGeneration {
  /// What remains of the nodes once they are written. It holds few whole nodes, so that a large fleet fits in memory.
  struct Summary {
    var outcome: FleetBuild.Outcome = .init(report: Report())
    var gathering: FleetGathering
    /// The nodes' own files in the flake.
    var flakeFiles: [StagedFile] = []
    var lastCopies: LastCopies = .init()
    /// The findings in `outcome`, so that one which several nodes share is reported once.
    private var seenFindings: Set<Diagnostic> = []

    init(for fleet: Fleet) {
      gathering = FleetGathering(fleet)
    }

    /// Adds the result of one node. The order of the calls does not matter, because reports are sorted for display.
    mutating func add(_ result: Checked<StagedNode>) {
      for finding in result.report.diagnostics where seenFindings.insert(finding).inserted {
        outcome.report.add(finding)
      }
      guard let staged = result.value else { return }
      outcome.add(staged)
      lastCopies.add(staged.lastCopies)
      flakeFiles += staged.flakeFiles
      gathering.add(staged.node)
      gathering.add(staged.moduleUsage)
      gathering.add(resultsOf: staged.node.name.value, findings: staged.findingsFile)
    }
  }

  private typealias JobResult = Result<Checked<StagedNode>, StagingError>

  let part: FleetSelection.Part
  let job: NodeJob
  /// The number of nodes that are generated at once.
  let concurrency: Int

  /// Writes every selected node into the stage. If one throws, waits for the running ones and throws that error.
  ///
  /// - Parameter progress: Called after each node.
  nonisolated(nonsending) func run(progress: () -> Void) async throws(StagingError) -> Summary {
    var summary = Summary(for: part.context.fleet)
    var firstError: StagingError?
    await withTaskGroup(of: JobResult.self) { group in
      var waiting = part.nodes[...]
      for _ in 0..<concurrency {
        guard let name = waiting.popFirst() else { break }
        startJob(for: name, in: &group)
      }
      for await result in group {
        switch result {
        case .success(let node): summary.add(node)
        case .failure(let error): firstError = firstError ?? error
        }
        progress()
        if firstError == nil, let name = waiting.popFirst() { startJob(for: name, in: &group) }
      }
    }
    if let firstError { throw firstError }
    return summary
  }

  /// Adds a task to `group` that generates and writes one node.
  private func startJob(for name: Name, in group: inout TaskGroup<JobResult>) {
    group.addTask { [job] in
      JobResult { () throws(StagingError) in try job.run(for: name) }
    }
  }
}
