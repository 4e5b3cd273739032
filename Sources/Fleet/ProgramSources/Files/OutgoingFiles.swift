public import Diagnostics
public import Digests
internal import FleetModel

/// Files on their way to the nodes, and the guards that all of them pass.
public struct OutgoingFiles: Sendable {
  public enum Kind: Sendable {
    case source(SourceFiles)
    /// What a Dockerfile can copy.
    case context(SourceFiles)
    case output(isDirectory: Bool, places: ProjectPlaces.Resolved)
    /// A payload that is a directory.
    case payload
  }

  /// A secret of a store in one of the files.
  public struct Leak: Sendable {
    let path: String
    /// Its own file, for messages.
    let secret: String
    /// Whether the file has nothing else.
    let isWhole: Bool

    public init(in path: String, of secret: String, isWhole: Bool) {
      (self.path, self.secret, self.isWhole) = (path, secret, isWhole)
    }
  }

  let kind: Kind
  let files: [ScannedFile]
  public let subject: String
  let span: Span?
  /// The names of the files that the profile declares public.
  let publicNames: [String]

  /// The files that must not have a secret.
  private var guardedFiles: [ScannedFile] {
    publicNames.isEmpty ? files : files.filter { !publicNames.contains($0.file.name) }
  }

  public init(kind: Kind, files: [ScannedFile], publicNames: [String] = [], subject: String, span: Span?) {
    self.publicNames = publicNames
    self.kind = kind
    self.files = files
    self.subject = subject
    self.span = span
  }

  /// Where the files that must not have a secret are read.
  public var contents: [(path: String, digest: SHA256Digest)] {
    guardedFiles.map { ($0.path, $0.file.digest) }
  }

  /// What the names and the first bytes show.
  var flaws: [ShippingFlaw] {
    let secrets: [ScannedFile] = guardedFiles.filter {
      $0.secret != nil && !LibraryTestKeys.isTestKey($0, among: files)
    }
    // Each tracked file has its own command in the help.
    let groups: [[ScannedFile]] =
      switch kind {
      case .source, .context, .payload: secrets.map { [$0] }
      case .output: secrets.isEmpty ? [] : [secrets]
      }
    return groups.map {
      ShippingFlaw(
        ShippingRules.secret, "\(verb($0[0])) \($0[0].secret ?? "")",
        help: help(forRefused: $0) + publicAdvice(for: $0))
    } + pointers(severity: nil) + copiedPlaces
  }

  /// What a source leaves out, but a command can copy.
  private var copiedPlaces: [ShippingFlaw] {
    guard case .output(_, let places) = kind else { return [] }
    let names: Set<String> = Set(files.compactMap { places.copiedDirectory(markedBy: $0.file.name) })
    return names.sorted().map {
      ShippingFlaw(
        ShippingRules.outside,
        "has \($0), a copy of files of imagegen or git, whose changes do not make the step run again",
        help: "keep the command from copying it, or add \($0) to `exclude`", severity: .warning)
    }
  }

  public func pointers(severity: Severity?) -> [ShippingFlaw] {
    let found: [ScannedFile] = files.filter(\.isPointer)
    return found.prefix(1).map {
      ShippingFlaw(
        ShippingRules.missing,
        "\(verb($0)) a Git LFS pointer" + (found.count > 1 ? ", and \(found.count - 1) more" : ""),
        help: "run `git lfs pull`", severity: severity)
    }
  }

  public func report(on leaks: [Leak]) -> Report {
    let paths: Set<String> = Set(leaks.map(\.path))
    let found: [ScannedFile] = files.filter { paths.contains($0.path) }
    guard let leak = leaks.first(where: \.isWhole) ?? leaks.first,
      let file = found.first(where: { $0.path == leak.path })
    else { return Report() }
    return Report(
      Diagnostic(
        ShippingRules.secret,
        "\(subject) \(verb(file)) \(leak.isWhole ? "a copy of" : "a file with") the secret \(leak.secret)",
        at: span,
        help: (leak.isWhole
          ? removal(of: [file] + found)
          : "keep the value out of \(isDirectory ? found.map(\.file.name).abridged() : "it"), and let the service get it through `credentials`")
          + publicAdvice(for: found)))
  }

  /// Returns the end of a help, which offers to declare these files public.
  func publicAdvice(for found: [ScannedFile]) -> String {
    let names = (publicNames + found.map(\.file.name)).map { name in
      name.contains(where: { " ,:#[]{}&*!|>'\"%@`".contains($0) }) ? name.debugDescription : name
    }
    let key =
      switch kind {
      case .source: "source"
      case .context, .output: "build"
      case .payload: "payload"
      }
    return "; or, if everyone may read it, set `public: [\(names.joined(separator: ", "))]` beside `\(key)`"
  }

  private var isDirectory: Bool {
    switch kind {
    case .source(let source), .context(let source): source.isDirectory
    case .output(let isDirectory, _): isDirectory
    case .payload: true
    }
  }

  private func verb(_ found: ScannedFile) -> String { isDirectory ? "has \(found.file.name)," : "is" }

  private func help(forRefused found: [ScannedFile]) -> String {
    let storing: String = "store the secret with `\(imagegen: .secretsSet, "NAME")`, "
    guard case .output(true, let places) = kind else { return storing + removal(of: found) }
    return "if it is your own, \(storing)and keep the command from copying it; "
      + "if it is a library's test key, or not needed, add it to \(exclusion(of: found, places))"
  }

  private func exclusion(of found: [ScannedFile], _ places: ProjectPlaces.Resolved) -> String {
    let names: Set<String> = Set(found.map { places.copiedPlace(above: $0.file.name) ?? $0.file.name })
    return "`exclude`: " + names.sorted().abridged(to: 10)
  }

  private func removal(of found: [ScannedFile]) -> String {
    let untracking = { (source: SourceFiles, owner: String) -> String in
      let name: String = found[0].file.name
      let file: String = SourceFiles.word(
        source.isDirectory ? source.path + "/" + name : source.path, in: source.top)
      return "run `git rm --cached \(file)` and add the file to .gitignore"
        + (source.isDirectory ? "; or add \(name) to the \(owner)'s `exclude`" : "")
    }
    switch kind {
    case .source(let source): return untracking(source, "program")
    case .context(let source): return untracking(source, "container")
    case .payload: return "move it out of the directory"
    case .output(let isDirectory, let places):
      return "keep the command from copying it"
        + (isDirectory ? ", or add what is not needed to \(exclusion(of: found, places))" : "")
    }
  }
}
