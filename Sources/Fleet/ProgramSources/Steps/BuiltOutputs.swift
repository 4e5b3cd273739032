public import Diagnostics
internal import Digests
public import FleetModel
internal import Host
internal import Synchronization

/// A build step for one kind of node, and where its output is kept.
public struct PlacedStep: Sendable {
  public let step: BuildStep
  /// `shop.server`.
  public let title: String
  /// `debian 13, x86_64`.
  public let kind: String
  public let architecture: Architecture
  /// What the command is told of the node, as `NAME=VALUE`.
  public let variables: [String]
  /// Has one entry, which is named by the `version` that it was made from, and is complete.
  public let directory: String

  /// The copy of the output.
  public var place: String { directory + "/" + step.version.description }
  /// Where a run works.
  public var scratch: String { directory + "/.new" }
  /// What a run leaves there. It moves to `place` once it is known to be of that version.
  public var candidate: String { scratch + "/output" }
}

/// What the build steps of a fleet have left. Nothing runs here.
public final class BuiltOutputs: Sendable {
  private struct Content {
    let files: [ScannedFile]
    let directory: ShippedDirectory?
    var flaws: [ShippingFlaw] = []
  }
  private typealias Scan = Result<Content, ShippingFlaw>

  /// Not in `out/FLEET`, which every build replaces.
  public let root: String
  /// By place and inode, as a step may run again.
  private let scans: Mutex<[String: Scan]> = Mutex([:])

  private let sources: SourceReader

  public init(_ sources: SourceReader) {
    self.sources = sources
    let fleet = sources.fleet
    root = WorkingFolder().absolute((fleet.places?.out ?? "out") + "/.built/" + fleet.name)
  }

  /// All steps of a node.
  public func steps(of node: Node) throws(CommandFailure) -> [PlacedStep] {
    let pins: [String: SHA256Digest] = try self.pins(for: node)
    return node.services.flatMap { service in
      var named: [(Name, BuildStep?)] =
        service.programs.map { ($0.name.value, $0.build) }
        + service.directories.map { ($0.name.value, $0.build) }
      // Nix itself fetches the files of a NixOS system.
      if !node.target.isNixOS { named += service.downloads.map { ($0.name.value, $0.step) } }
      return named.compactMap { name, step in
        step.map { place($0, "\(service.name.value).\(name)", node.target, pins) }
      }
    }
  }

  /// What nodes get of a step's output; `nil` if there is none to read, which `fill` reports.
  public func files(of placed: PlacedStep) -> (files: OutgoingFiles, isRefused: Bool)? {
    var report: Report = Report()
    guard let content = try? output(of: placed, &report) else { return nil }
    return (outgoing(content, of: placed.step), report.hasErrors)
  }

  /// Read anew each time, as a build adds those that are missing.
  private func pins(for node: Node) throws(CommandFailure) -> [String: SHA256Digest] {
    node.services.contains { $0.container != nil }
      ? try ImageLock(inFleetDirectory: sources.fleet.directory).digests : [:]
  }

  /// Gives a node's programs and directories what their steps have left.
  public func fill(_ node: inout Node) -> Report {
    var report: Report = Report()
    let pins: [String: SHA256Digest]
    do throws(CommandFailure) { pins = try self.pins(for: node) } catch {
      let span: Span? = node.services.lazy.compactMap(\.container).first?.origin.span
      return Report(Diagnostic(ShippingRules.unfitImage, error.message, at: span, help: error.help))
    }
    for index in node.services.indices {
      let name: Name = node.services[index].name.value
      for (place, program) in node.services[index].programs.enumerated() {
        guard let step = program.build else { continue }
        do throws(Diagnostic) {
          node.services[index].programs[place] = try filled(
            program, by: self.place(step, "\(name).\(program.name.value)", node.target),
            of: node.services[index], node.target, &report)
        } catch {
          report.add(error)
        }
      }
      for (place, file) in node.services[index].downloads.enumerated() where !node.target.isNixOS {
        do throws(Diagnostic) {
          let found = try output(
            of: self.place(file.step, "\(name).\(file.name.value)", node.target), &report)
          let origin = file.step.output.origin
          node.services[index].downloads[place].content = found.files.first?.makePayload(
            startingWith: [], origin: origin, digestOrigin: origin)
        } catch {
          report.add(error)
        }
      }
      for (place, directory) in node.services[index].directories.enumerated() {
        guard let step = directory.build else { continue }
        let placed: PlacedStep = self.place(step, "\(name).\(directory.name.value)", node.target, pins)
        node.services[index].directories[place].build = placed.step
        do throws(Diagnostic) {
          guard let content = try output(of: placed, &report).directory else {
            throw finding(
              step, "is not a directory", help: "let the command leave a directory with the file in it")
          }
          node.services[index].directories[place].content = content
          if step.image != nil {
            report.merge(BuiltImage.fill(&node.services[index], from: placed, content, node.target))
          }
        } catch {
          report.add(error)
        }
      }
    }
    return report
  }

  private func place(
    _ step: BuildStep, _ title: String, _ target: Target, _ pins: [String: SHA256Digest] = [:]
  ) -> PlacedStep {
    var step: BuildStep = step
    if case .registry(var reference)? = step.image {
      reference.digest = reference.digest ?? pins[reference.description]
      (step.image, step.inputs) = (.registry(reference), reference.digest ?? .zero)
    }
    let (system, version): (String, String) =
      switch target.system.value {
      case .nixos(let version): ("nixos", version)
      case .distribution(let id, let version): (id, version)
      }
    let architecture: String = target.architecture.value.rawValue
    // Services that share a step share its output.
    var words: [String] =
      [step.directory, step.output.value, "\(step.usesAgent)"] + (step.image?.words ?? step.command)
    // With another scope it has another version, and a directory keeps only one.
    if let scope = step.scope, scope != BuildStep.Scope(source: step.directory) {
      words += [scope.source, "\(scope.isRepository)"] + scope.excluded
    }
    let identity: Substring = SHA256.digest(of: Array(words.joined(separator: "\0").utf8)).description.prefix(
      16)
    let kind = step.image == nil ? "\(system)-\(version)" : "image"
    // A download is the same for all nodes.
    let name =
      step.download == nil
      ? "\(kind)-\(architecture)-\(identity)" : "download-\(step.version.description.prefix(16))"
    return PlacedStep(
      step: step, title: title, kind: "\(system) \(version), \(architecture)",
      architecture: target.architecture.value,
      variables: [
        "IMAGEGEN_SYSTEM=\(system)", "IMAGEGEN_SYSTEM_VERSION=\(version)",
        "IMAGEGEN_ARCHITECTURE=\(architecture)",
      ]
        + (KnownSystem.of(target.system.value)?.apt.map { ["IMAGEGEN_PYTHON_VERSION=" + $0.python] } ?? []),
      directory: root + "/" + name
    )
  }

  private func filled(
    _ program: Program, by placed: PlacedStep, of service: Service, _ target: Target, _ report: inout Report
  )
    throws(Diagnostic) -> Program
  {
    let (step, found) = (placed.step, try output(of: placed, &report))
    let name: String = program.executable.value
    guard
      let main = found.directory == nil
        ? found.files.first : found.files.first(where: { $0.file.name == name })
    else {
      let near: String? = Suggestion.nearest(to: name, in: found.files.map(\.file.name))
      throw finding(
        step, "is a directory without \(name)",
        help: near.map { "did you mean \($0)?" } ?? "set `executable` to the path of the program in it")
    }
    let start: [UInt8]
    do throws(ShippingFlaw) { start = try main.start(ShippingRules.failedBuild) } catch {
      throw error.finding(of: "output \(step.output.value)", at: step.output.span)
    }
    if let flaw = PayloadContent.flaw(
      in: start, isExecuted: service.command.first?.content.value == .program(program.name.value))
    {
      throw finding(
        step, (found.directory == nil ? "" : "has \(name), which ") + flaw.message,
        help: step.remedy)
    }
    var program: Program = program
    (program.payload, program.directory) = (
      main.makePayload(startingWith: start, origin: step.output.origin, digestOrigin: step.output.origin),
      found.directory
    )
    if let architecture = program.payload?.architecture, architecture != target.architecture.value {
      throw finding(
        step, "is a program for \(architecture.rawValue), not \(target.architecture.value.rawValue)",
        help: step.download == nil
          ? "let the command compile for $IMAGEGEN_ARCHITECTURE"
          : "give these nodes another `url` and `sha256` with `override`")
    }
    return program
  }

  /// - Parameter report: Gets what the guards find.
  private func output(of placed: PlacedStep, _ report: inout Report) throws(Diagnostic) -> Content {
    let step: BuildStep = placed.step
    let status: FileStatus?
    do throws(HostError) { status = try HostFile.status(placed.place) } catch {
      throw finding(step, "cannot be read: \(error.message)", help: "remove \(root), and build again")
    }
    guard let status else {
      let isFetched = if case .registry? = step.image { true } else { step.download != nil }
      if isFetched {
        throw Diagnostic(
          ShippingRules.notBuilt, "\(step.subject) has not been fetched", at: step.output.span,
          help: "run `\(imagegen: .build)`; `deploy` does that too")
      }
      if case .archive(let path)? = step.image {
        // ImageInspection has reported a path that cannot be looked at.
        let exists: Bool = (try? HostFile.status(path)) != nil
        throw Diagnostic(
          ShippingRules.notBuilt, "\(step.subject) \(exists ? "has not been read" : "does not exist")",
          at: step.output.span,
          help: exists
            ? "run `\(imagegen: .build)`; `deploy` does that too"
            : "write it with `podman save` or `docker save`, or correct the path")
      }
      let isOld: Bool = (try? HostFile.list(placed.directory))?.contains { !$0.name.hasPrefix(".") } == true
      throw Diagnostic(
        ShippingRules.notBuilt,
        "\(step.subject) \(isOld ? "is older than its source" : "has not been built")",
        at: step.output.span, help: "run `\(imagegen: .build)`; `deploy` does that too")
    }
    let key: String = ([placed.place, "\(status.inode)"] + step.excluded + [""] + step.publicNames).joined(
      separator: "\0")
    // Under the lock: other nodes would only read the same meanwhile.
    let scan: Scan = scans.withLock { known in
      let scan: Scan =
        known[key]
        ?? Result { () throws(ShippingFlaw) in try self.scan(placed, isDirectory: status.kind == .directory) }
      known[key] = scan
      return scan
    }
    do throws(ShippingFlaw) {
      let content: Content = try scan.get()
      for flaw in content.flaws { report.add(flaw.finding(of: step.subject, at: step.output.span)) }
      return content
    } catch {
      throw error.finding(of: step.subject, at: step.output.span)
    }
  }

  private func scan(_ placed: PlacedStep, isDirectory: Bool) throws(ShippingFlaw) -> Content {
    let (rule, root): (Rule, String) = (ShippingRules.failedBuild, HostFile.real(placed.place))
    var found: Content
    if isDirectory {
      let scanned = try ScannedDirectory(root: root, excluding: placed.step.excluded, rule: rule) {
        root + "/" + $0
      }
      found = Content(files: scanned.files, directory: scanned.shipped)
      found.flaws = try CompiledFiles.flaws(among: scanned.files, for: placed.architecture)
    } else {
      let member: FileTree.Member = FileTree.Member(
        name: FileTree.name(of: placed.step.output.value), path: root, isExecutable: true, link: nil)
      found = Content(files: try ScannedFile.scan([member], rule: rule) { $0.path }, directory: nil)
    }
    guard !found.files.isEmpty else {
      throw ShippingFlaw(rule, "has no files", help: placed.step.remedy)
    }
    // What anyone can download has none of the operator's secrets in it.
    if placed.step.download == nil { found.flaws += outgoing(found, of: placed.step).flaws }
    return found
  }

  private func outgoing(_ content: Content, of step: BuildStep) -> OutgoingFiles {
    OutgoingFiles(
      kind: .output(isDirectory: content.directory != nil, places: sources.places),
      files: content.files, publicNames: step.publicNames, subject: step.subject, span: step.output.span)
  }

  private func finding(_ step: BuildStep, _ message: String, help: String) -> Diagnostic {
    Diagnostic(
      ShippingRules.failedBuild, "\(step.subject) \(message)", at: step.output.span, help: help)
  }
}

extension BuildStep {
  /// What to do about an output that is of no use.
  fileprivate var remedy: String {
    download == nil ? "correct the build step" : "correct `url` or `executable`"
  }
}
