public import Diagnostics
public import Digests
public import FleetModel
internal import Host
internal import Synchronization

/// Reads a fleet's sources, each once for all nodes, and keeps what was found in them.
///
/// These findings stop a build and nothing else: logs, secrets and a rollback work in any state of the checkout.
public final class SourceReader: Sendable {
  /// The checkout, and what imagegen keeps in it.
  public typealias Checkout = (tree: WorkTree, places: ProjectPlaces.Resolved)

  private struct State {
    var places: ProjectPlaces.Resolved?
    var checkout: Result<Checkout, Git.Failure>?
    var sources: [[String]: Result<SourceFiles, ShippingFlaw>] = [:]
    var inputs: [BuildStep.Scope: StepInputs] = [:]
    var outgoing: [[String]: OutgoingFiles] = [:]
    var findings: Set<Diagnostic> = []
    var report = Report()
    var hasBuildSteps: Bool = false

    var files: [SourceFiles] { sources.values.compactMap { try? $0.get() } }
  }

  let fleet: FleetLocation
  private let state = Mutex(State())

  public init(for fleet: FleetLocation) { self.fleet = fleet }

  public var report: Report { state.withLock { $0.report } }

  /// Found once, so that every look at the checkout leaves out the same files.
  public var places: ProjectPlaces.Resolved {
    state.withLock { state in
      let places: ProjectPlaces.Resolved = state.places ?? ProjectPlaces.Resolved(of: fleet)
      state.places = places
      return places
    }
  }

  public var hasBuildSteps: Bool { state.withLock { $0.hasBuildSteps } }

  /// Whether a source that was read, or another input of a build step, differs from the commit.
  var hasChanges: Bool {
    state.withLock {
      $0.files.contains(where: \.hasChanges) || $0.inputs.values.contains(where: \.hasChanges)
    }
  }

  /// The sources that are shipped, and the contexts of images.
  public var outgoing: [OutgoingFiles] { state.withLock { Array($0.outgoing.values) } }

  /// Of all files that were read; `nil` without any.
  public var digest: SHA256Digest? {
    let files = state.withLock { $0.files }.flatMap(\.files).map(\.file)
    let lines = Set(files.map { "\($0.digest) \($0.isExecutable) \($0.source)\0\($0.name)\n" }).sorted()
    return lines.isEmpty ? nil : SHA256.digest(of: Array(lines.joined().utf8))
  }

  public func add(_ finding: Diagnostic) {
    state.withLock { if $0.findings.insert(finding).inserted { $0.report.add(finding) } }
  }

  /// - Parameters:
  ///   - subject: What needs the checkout, for the finding if there is none.
  public func checkout(for subject: String, _ rule: Rule, at span: Span?) -> Checkout? {
    let known = state.withLock { $0.checkout }
    let result =
      known
      ?? Result { () throws(Git.Failure) in
        (try WorkTree(around: fleet.directory), places)
      }
    state.withLock { $0.checkout = result }
    if case .failure(let failure) = result {
      let exists = IgnoreFile.isInRepository(HostFile.real(fleet.directory))
      add(
        Diagnostic(
          rule,
          "\(subject) needs a git repository"
            + (exists ? ": \(failure.message)" : ", and the fleet is in none"),
          at: span,
          help: exists
            ? "make `git status` work in the fleet's directory"
            : "run `git init` in the project's directory, then add and commit its files"))
    }
    return try? result.get()
  }

  /// The files and directories that were read as sources: absolute, and without links.
  public var sourcePaths: [String] { state.withLock { $0.sources.keys.compactMap(\.first) } }

  public func noteBuildStep() { state.withLock { $0.hasBuildSteps = true } }

  /// Where a path of a profile leads: absolute, without links.
  public func path(of source: Sourced<String>) -> String {
    HostFile.real(fleet.directory(containing: source.span) + "/" + source.value)
  }

  /// The files of a source; `nil` if there is an error in them.
  ///
  /// - Parameter isShipped: If not, they are the inputs of a build step, and may have secrets for its tests.
  public func read(
    _ source: Sourced<String>, excluded: [String] = [], publicNames: [String] = [], isShipped: Bool = true
  ) -> SourceFiles? {
    let subject = "source \(source.value)"
    guard let (tree, places) = checkout(for: subject, ShippingRules.missing, at: source.span) else {
      return nil
    }
    let path = self.path(of: source)
    let known = state.withLock { $0.sources[[path] + excluded] }
    let result =
      known
      ?? Result { () throws(ShippingFlaw) in
        try SourceFiles(path, excluded: excluded, in: tree, places: places)
      }
    state.withLock { state in
      state.sources[[path] + excluded] = result
      state.hasBuildSteps = state.hasBuildSteps || !isShipped
    }
    switch result {
    case .failure(let flaw):
      add(flaw.finding(of: subject, at: source.span))
      return nil
    case .success(let found):
      let files: OutgoingFiles = OutgoingFiles(
        kind: .source(found), files: found.files, publicNames: publicNames, subject: subject,
        span: source.span)
      return !isShipped || admit(files, as: [path] + excluded) ? found : nil
    }
  }

  /// Notes files that a build has to search for stored secrets.
  ///
  /// - Parameter key: The same for the same files.
  public func noteOutgoing(_ files: OutgoingFiles, as key: [String]) {
    let key = key + [""] + files.publicNames
    state.withLock { $0.outgoing[key] = $0.outgoing[key] ?? files }
  }

  /// Reports what the guards find, and returns whether that is nothing.
  ///
  /// - Parameter key: The same for the same files.
  @discardableResult
  public func admit(_ files: OutgoingFiles, as key: [String]) -> Bool {
    noteOutgoing(files, as: key)
    let flaws: [ShippingFlaw] = files.flaws
    for flaw in flaws { add(flaw.finding(of: files.subject, at: files.span)) }
    return flaws.isEmpty
  }

  public func inputs(in scope: BuildStep.Scope, _ source: SourceFiles, _ checkout: Checkout)
    throws(ShippingFlaw)
    -> StepInputs
  {
    if let known = state.withLock({ $0.inputs[scope] }) { return known }
    let inputs: StepInputs = try StepInputs(source, isRepository: scope.isRepository, in: checkout)
    state.withLock { $0.inputs[scope] = inputs }
    return inputs
  }
}
