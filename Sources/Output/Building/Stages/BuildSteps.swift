public import Diagnostics
internal import FleetModel
internal import Host
public import Pipeline
internal import Profiles
internal import ProgramSources
internal import SecretStore

/// Runs the build steps that the selected nodes need, such as a compiler. Nodes of the same kind share one run.
public struct BuildSteps {
  private let part: FleetSelection.Part
  private let settings: BuildSettings

  public init(part: FleetSelection.Part, settings: BuildSettings) {
    self.part = part
    self.settings = settings
  }

  /// Runs the steps until one fails, and returns their findings.
  public func run() throws(CommandFailure) -> Report {
    try run(try collectSteps())
  }

  /// Runs the steps, and then searches their outputs and the shipped sources for copies of stored secrets.
  ///
  /// - Parameter mayOpenStore: Returns whether the build opens the fleet's store anyway, so that the search may too.
  func runAndSearchForSecrets(mayOpenStore: () -> Bool) throws(CommandFailure) -> Report {
    guard settings.steps != nil, !part.context.shipping.hasErrors else { return Report() }
    let steps = try collectSteps()
    var report = try run(steps)
    let commandSteps = steps.filter(\.step.runsCommand)
    let sources = part.context.outgoingSources
    guard !report.hasErrors, !(commandSteps.isEmpty && sources.isEmpty) else { return report }
    let fleet = part.context.fleet
    let search: SecretSearch
    do throws(HostError) {
      search = try SecretSearch(
        in: part.context.storeDirectories, own: settings.secrets.folder(of: fleet.name.value),
        opens: mayOpenStore())
    } catch {
      throw .environment(error)
    }
    for files in sources {
      report.merge(files.report(on: try search.leaks(in: files)))
    }
    for step in commandSteps { report.merge(try inspectOutput(of: step, using: search)) }
    return report
  }

  /// Returns the findings about a step's output, and removes the step's record if the output must not be shipped.
  private func inspectOutput(of step: PlacedStep, using search: SecretSearch) throws(CommandFailure) -> Report
  {
    guard let (files, isRefused) = part.context.builtOutputs?.files(of: step) else { return Report() }
    let record = StepRecord(of: step)
    let leaks = try search.leaks(in: files)
    var report = files.report(on: leaks)
    do throws(HostError) {
      report.merge(try record.report(on: files))
      // The step must run again: the fix need not change an input, and a replaced secret would no longer be found.
      if isRefused || !leaks.isEmpty { try record.remove() }
    } catch {
      throw .environment(error)
    }
    return report
  }

  /// Returns the distinct steps of the nodes that get a bundle, after pinning their container images.
  private func collectSteps() throws(CommandFailure) -> [PlacedStep] {
    guard let outputs = part.context.builtOutputs, let mode = settings.steps else { return [] }
    let context = part.context.withoutFileContents
    var steps: [PlacedStep] = []
    var seenKinds: Set<Name> = []
    var seenSteps: Set<[String]> = []
    for name in part.nodes {
      let kind = context.stepTwins[name] ?? name
      guard !seenKinds.contains(kind) else { continue }
      let resolved = FleetLoading.node(name, in: context)
      // These errors are reported when the node is generated.
      guard let node = resolved.value?.node, !resolved.report.hasErrors, !part.context.shipping.hasErrors
      else { continue }
      guard node.shipsResultsOfSteps else { continue }
      seenKinds.insert(kind)
      if mode != .kept { try pinNewImages(of: node) }
      steps += try outputs.steps(of: node).filter { seenSteps.insert([$0.place] + $0.step.excluded).inserted }
    }
    return steps
  }

  /// Runs `steps` in order until one fails, and returns their findings. Steps that share an output run once.
  private func run(_ steps: [PlacedStep]) throws(CommandFailure) -> Report {
    guard settings.steps != .kept else { return Report() }
    let outputPaths = steps.filter(\.step.runsCommand).map(\.step.outputPath)
    var report = Report()
    var seenOutputs: Set<String> = []
    for step in steps where !report.hasErrors && seenOutputs.insert(step.place).inserted {
      report.merge(
        try StepRun(placed: step, context: part.context, outputs: outputPaths, settings: settings).run())
    }
    return report
  }

  /// Records a digest in `images.lock` for each of the node's container images that has none yet.
  private func pinNewImages(of node: Node) throws(CommandFailure) {
    let pinning = ImagePinning(node, of: part.context.profiles)
    guard !pinning.services.isEmpty else { return }
    let outcome = try pinning.run(moving: [], tell: settings.tell)
    for change in outcome.changes { settings.tell("pinned " + change.text) }
    for path in outcome.written {
      settings.tell("updated \(path); commit it, so that every checkout gets this image")
    }
  }
}
