internal import Diagnostics
internal import Digests
internal import FleetModel

/// Tells a container service what its step has left.
enum BuiltImage {
  static func fill(
    _ service: inout Service, from placed: PlacedStep, _ files: ShippedDirectory, _ target: Target
  )
    -> Report
  {
    guard var container = service.container else { return Report() }
    let (step, layout): (BuildStep, ImageLayout)
    step = placed.step
    do throws(ImageLayout.Flaw) {
      for file in files.files
      where file.name.hasPrefix("blobs/") && file.name != "blobs/sha256/\(file.digest)" {
        throw .mismatch(FileTree.name(of: file.name))
      }
      layout = try ImageLayout(in: placed.place, for: target.architecture.value)
    } catch {
      return Report(
        Diagnostic(
          ShippingRules.unfitImage, "the kept copy of \(step.subject) \(error.message)", at: step.output.span,
          help: "run `\(imagegen: .build, "--rebuild")`"))
    }
    container.image = Container.Image(id: SHA256.digest(of: layout.configuration), user: layout.user)
    var command: String? = layout.command
    if case .text(let word)? = service.command.first?.content.value { command = word }
    let program: String? = container.entryPoint.first ?? layout.entryPoint ?? command
    container.image?.program = program
    let volumes = layout.volumes.compactMap { TargetPath($0.hasSuffix("/") ? String($0.dropLast()) : $0) }
    container.image?.volumes = volumes
    service.kind = .container(container)
    let lasting: [TargetPath] =
      service.state.compactMap { TargetPath($0.seenPath) } + service.writablePaths.map(\.value)
      + service.files.map(\.path.value) + service.directories.map(\.path.value)
    var report: Report = Report()
    for volume in volumes
    where !lasting.contains(where: { volume.isAtOrBelow($0) }) && !service.mayLose(volume.description) {
      // Only one directory can have the default path.
      let number: Int = service.state.count + report.diagnostics.count + 1
      let entry: String =
        number == 1 ? "data: {" : "volume\(number): {path: \(service.name.value)-\(number), "
      report.add(
        Diagnostic(
          ShippingRules.lostVolume,
          "\(step.subject) keeps data in \(volume), which \(service.name.value) loses at every restart",
          at: step.output.span,
          help: "add a directory to `state`: `\(entry)at: \(volume)}`; or, if it is only a cache, "
            + service.edit(acceptingLossOf: volume.description)))
    }
    return report
  }
}
