public import Diagnostics
internal import FleetModel
internal import Host
public import Pipeline
internal import Profiles
internal import ProgramSources
internal import SecretStore

/// Runs the build steps that some nodes need, each once for all nodes of a kind.
public struct BuildSteps {
  private let part: FleetSelection.Part
  private let settings: BuildSettings

  public init(part: FleetSelection.Part, settings: BuildSettings) {
    (self.part, self.settings) = (part, settings)
  }

  /// Stops at the first that fails.
  public func run() throws(CommandFailure) -> Report { try run(try steps()) }

  /// Also searches all that the nodes will get for secrets.
  ///
  /// - Parameter opensStore: Whether the build opens the fleet's store anyway.
  func runAndSearch(opensStore: () -> Bool) throws(CommandFailure) -> Report {
    guard settings.steps != nil, !part.context.shipping.hasErrors else { return Report() }
    let steps: [PlacedStep] = try self.steps()
    var report: Report = try run(steps)
    let (commands, sources): ([PlacedStep], [OutgoingFiles]) = (
      steps.filter { $0.step.image == nil }, part.context.outgoingSources
    )
    guard !report.hasErrors, !(commands.isEmpty && sources.isEmpty) else { return report }
    let fleet: Fleet = part.context.fleet
    let search: SecretSearch
    do throws(HostError) {
      search = try SecretSearch(
        in: part.context.storeDirectories, own: settings.secrets.folder(of: fleet.name.value),
        opens: opensStore())
    } catch {
      throw .environment(error)
    }
    for files in sources {
      report.merge(files.report(on: try search.leaks(in: files), compatibility: fleet.compatibility))
    }
    for placed in commands {
      guard let (files, isRefused) = part.context.builtOutputs?.files(of: placed) else { continue }
      let (record, leaks): (StepRecord, [OutgoingFiles.Leak]) = (
        StepRecord(of: placed), try search.leaks(in: files)
      )
      report.merge(files.report(on: leaks, compatibility: fleet.compatibility))
      do throws(HostError) {
        report.merge(try record.report(on: files))
        // The cure need not change an input, and a secret that is replaced would no longer be found.
        if isRefused || !leaks.isEmpty { try record.remove() }
      } catch {
        throw .environment(error)
      }
    }
    return report
  }

  private func steps() throws(CommandFailure) -> [PlacedStep] {
    guard let outputs = part.context.builtOutputs, let mode = settings.steps else { return [] }
    let outline: FleetContext = part.context.withoutFileContents
    var (steps, kinds, seen): ([PlacedStep], Set<Name>, Set<[String]>) = ([], [], [])
    for name in part.nodes {
      let kind: Name = outline.stepTwins[name] ?? name
      guard !kinds.contains(kind) else { continue }
      let resolved: Checked<ResolvedNode> = FleetLoading.node(name, in: outline)
      // The build says what is wrong.
      guard let node = resolved.value?.node, !resolved.report.hasErrors, !part.context.shipping.hasErrors
      else { continue }
      guard node.outputs.contains(.bundle) else { continue }
      kinds.insert(kind)
      if mode != .kept { try pinImages(of: node) }
      steps += try outputs.steps(of: node).filter { seen.insert([$0.place] + $0.step.excluded).inserted }
    }
    return steps
  }

  private func run(_ steps: [PlacedStep]) throws(CommandFailure) -> Report {
    guard settings.steps != .kept else { return Report() }
    let outputs: [String] = steps.filter { $0.step.image == nil }.map(\.step.outputPath)
    var (report, seen): (Report, Set<String>) = (Report(), [])
    for placed in steps where !report.hasErrors && seen.insert(placed.place).inserted {
      report.merge(
        try StepRun(placed: placed, context: part.context, outputs: outputs, settings: settings).run())
    }
    return report
  }

  /// Those that have no pin yet.
  private func pinImages(of node: Node) throws(CommandFailure) {
    let pinning: ImagePinning = ImagePinning(node, of: part.context.profiles)
    guard !pinning.services.isEmpty else { return }
    let outcome: InputPinning.Outcome = try pinning.run(moving: [], tell: settings.tell)
    for change in outcome.changes { settings.tell("pinned " + change.text) }
    for path in outcome.written {
      settings.tell("updated \(path); commit it, so that every checkout gets this image")
    }
  }
}
