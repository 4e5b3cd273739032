public import Diagnostics
public import Digests
public import FleetModel
internal import Host

/// What a build step can read at one moment. Two of these tell what has happened to the checkout while the step ran.
public struct CheckoutState {
  /// Where a step puts the files that it finds in the place of its output.
  public static let keptDirectory: String = ".imagegen-kept"

  /// Equals the step's `inputs` while they are as the profiles found them.
  public private(set) var inputs: SHA256Digest = .zero
  /// Whether git tracks a file at or below the output, be it behind a link or in a submodule.
  public private(set) var tracksOutput: Bool = false
  /// Of the inputs, and of the fleet's own files, some of which a build reads again after the step.
  private var versions: [String: String] = [:]
  /// When each input last changed, even to the same content.
  private var times: [String: Int] = [:]
  /// The same for git's HEAD: a visit to another branch may only have added files.
  private var head: [String: Int] = [:]
  /// The same for the files and the topmost directories that git ignores.
  private var ignored: [String: Int] = [:]
  private var untracked: [String] = []

  /// - Parameter outputs: Those of all steps, as absolute paths without links.
  public init(for step: BuildStep, _ scope: BuildStep.Scope, in sources: SourceReader, outputs: [String])
    throws(Diagnostic)
  {
    do throws(ShippingFlaw) { try read(step, scope, sources, outputs) } catch {
      throw error.finding(of: "the source of \(step.subject)", at: step.output.span)
    }
  }

  public func changed(since former: CheckoutState) -> [String] { Self.differences(versions, former.versions) }

  public func written(since former: CheckoutState) -> [String] { Self.differences(times, former.times) }

  public func hasMovedHead(since former: CheckoutState) -> Bool { head != former.head }

  /// What a fresh clone lacks, but for the ignored paths that the step has written itself.
  public func extras(since former: CheckoutState) -> [String] {
    Set(untracked + former.untracked + former.ignored.filter { ignored[$0.key] == $0.value }.keys).sorted()
  }

  private mutating func read(
    _ step: BuildStep, _ scope: BuildStep.Scope, _ sources: SourceReader, _ outputs: [String]
  )
    throws(ShippingFlaw)
  {
    let places: ProjectPlaces.Resolved = sources.places
    let tree: WorkTree = try ShippingFlaw.askingGit { () throws(Git.Failure) in
      try WorkTree(around: sources.fleet.directory)
    }
    let source: SourceFiles = try SourceFiles(
      scope.source, excluded: scope.excluded, in: tree, places: places)
    let found: StepInputs = try StepInputs(source, isRepository: scope.isRepository, in: (tree, places))
    let contains = { (outer: String, inner: String) -> Bool in FileTree.relative(inner, to: outer) != nil }
    let git: Git = Git(directory: scope.isRepository ? tree.top : step.directory)
    inputs = found.digest
    versions = try ShippingFlaw.askingGit { () throws(Git.Failure) in
      try tree.versions { path in
        places.fleets.contains { contains($0, path) } && places.leavesOut(path, of: tree.top)
      }
    }
    versions.merge(found.others) { $1 }
    for file in source.files { versions[file.path] = "\(file.file.digest) \(file.file.isExecutable)" }
    times = try Self.times(of: source.files.map(\.path) + source.files.compactMap(\.link) + found.others.keys)
    // An engine sees only a copy of the tracked files.
    guard step.image == nil else { return }
    let output: String = step.outputPath
    tracksOutput = tree.tracked.entries.contains { contains(output, $0.path) }
    let own: [String] = try ShippingFlaw.askingGit { () throws(Git.Failure) in
      try git.records(["rev-parse", "--absolute-git-dir"], separator: 10)
    }
    head = try Self.times(of: ["/HEAD", "/logs/HEAD"].map { own.joined(separator: "\n") + $0 })
    let names: [String] = try ShippingFlaw.askingGit { () throws(Git.Failure) in
      try git.records(["ls-files", "-z", "--others", "--ignored", "--exclude-standard", "--directory"])
    }
    let isExtra = { (path: String) -> Bool in
      contains(git.directory, path) && !places.leavesOut(path, of: git.directory)
        && !path.split(separator: "/").contains(Self.keptDirectory[...])
        && !outputs.contains { contains($0, path) || contains(path, $0) }
    }
    untracked = tree.untracked.filter(isExtra)
    ignored = try Self.times(
      of: names.map { git.directory + "/" + WorkingFolder.trimmed($0) }.filter(isExtra))
  }

  private static func times(of paths: [String]) throws(ShippingFlaw) -> [String: Int] {
    var times: [String: Int] = [:]
    do throws(HostError) {
      for path in paths { times[path] = try HostFile.status(path)?.changed }
    } catch {
      throw ShippingFlaw(
        ShippingRules.missing, "is not complete: \(error.message)", help: "make the file readable")
    }
    return times
  }

  private static func differences<Value: Equatable>(_ one: [String: Value], _ other: [String: Value])
    -> [String]
  {
    Set(one.keys).union(other.keys).filter { one[$0] != other[$0] }.sorted()
  }
}

extension BuildStep {
  /// Absolute, without links above it.
  public var outputPath: String {
    HostFile.real(WorkingFolder.parent(of: directory + "/" + output.value)) + "/"
      + FileTree.name(of: output.value)
  }
}
