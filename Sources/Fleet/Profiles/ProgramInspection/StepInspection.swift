internal import Diagnostics
internal import FleetModel
internal import Host
internal import ProgramSources
internal import YAMLSources

/// Finds the build step of a program or a directory. Nothing runs here.
struct StepInspection {
  let reader: SourceReader

  /// `nil` without `build`.
  func step(of node: YAMLNode, _ written: Sourced<String>, _ source: SourceFiles) -> BuildStep? {
    guard var step = BuildStep(of: node, source: source), let scope = step.scope,
      let checkout = reader.checkout(for: step.subject, ShippingRules.missing, at: step.output.span)
    else { return nil }
    checkOutput(of: step, in: checkout)
    let subject: String = "source \(written.value)"
    // The step may not need the file. If it does, its output may not show that.
    var flaws: [ShippingFlaw] = OutgoingFiles(
      kind: .source(source), files: source.files, subject: subject, span: written.span
    )
    .pointers(severity: .warning)
    do throws(ShippingFlaw) {
      let inputs: StepInputs = try reader.inputs(in: scope, source, checkout)
      step.inputs = inputs.digest
      warn(
        ofUntracked: source.untracked
          + inputs.untracked.map { WorkingFolder.way(from: step.directory, to: $0) }, step, written)
    } catch {
      flaws.append(error)
    }
    for flaw in flaws { reader.add(flaw.finding(of: subject, at: written.span)) }
    return step
  }

  private func checkOutput(of step: BuildStep, in checkout: SourceReader.Checkout) {
    let output: String = HostFile.real(step.outputPath)
    guard
      let place = checkout.places.place(replacedBy: output, of: step.directory, checkout: checkout.tree.top)
    else { return }
    reader.add(
      Diagnostic(
        ShippingRules.failedBuild,
        "\(step.subject) overlaps \(place), and a build step replaces its output",
        at: step.output.span,
        help: "let the command write to a place of its own, such as dist, and set `output` to that"))
  }

  private func warn(ofUntracked names: [String], _ step: BuildStep, _ source: Sourced<String>) {
    let names: [String] = names.filter { FileTree.relative($0, to: step.output.value) == nil }
    guard !names.isEmpty else { return }
    reader.add(
      Diagnostic(
        ShippingRules.untracked,
        "the build step of source \(source.value) can read what git does not track: \(names.abridged())",
        at: source.span, help: "run `git add` for what the step needs, and name the rest in .gitignore"))
  }
}
