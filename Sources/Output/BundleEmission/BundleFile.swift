public import Artifacts
public import Bundles
public import Diagnostics
public import Digests
public import FleetModel

/// A file that a bundle brings.
public struct BundleFile: Sendable {
  /// Where its bytes are.
  public enum Content: Sendable {
    /// Here.
    case bytes([UInt8])
    /// In a file of the fleet folder.
    case file(path: String, digest: SHA256Digest, size: Int)
  }

  /// Where it is on the node.
  public var path: TargetPath
  /// What it is for.
  public var fileClass: BundleManifest.FileClass
  /// Its permissions.
  public var mode: FileMode
  /// Its owner.
  public var owner: AccountName
  /// Its group, or `nil` for that of its owner.
  public var group: AccountName?
  /// Its bytes.
  public let content: Content
  /// SHA-256 of its bytes.
  public let digest: SHA256Digest
  /// Why it is there.
  public var origin: Origin
  /// Whether it begins with comments of imagegen's, which may change without a restart.
  var hasHeader = false

  /// Makes a file.
  public init(
    path: TargetPath, fileClass: BundleManifest.FileClass, mode: FileMode, owner: AccountName,
    content: Content, origin: Origin
  ) {
    self.path = path
    self.fileClass = fileClass
    self.mode = mode
    self.owner = owner
    self.content = content
    self.origin = origin
    switch content {
    case .bytes(let bytes): digest = SHA256.digest(of: bytes)
    case .file(_, let known, _): digest = known
    }
  }

  /// In place of an output that has not been built, so that `diff` and `review` can say what will restart. No node gets it:
  /// a build runs the step first.
  init(standingFor step: BuildStep, at path: TargetPath) {
    self.init(
      path: path, fileClass: .data, mode: FileMode(0o644), owner: .root, content: .bytes(step.version.bytes),
      origin: step.output.origin)
  }

  /// Makes the file for a download, or what stands for it until it is fetched.
  init(_ file: DownloadedFile) {
    let content = file.content.map {
      Content.file(path: $0.path.value, digest: $0.digest.value, size: $0.size)
    }
    self.init(
      path: file.path.value, fileClass: .data, mode: file.mode, owner: file.owner,
      content: content ?? .bytes(file.step.version.bytes), origin: file.step.output.origin)
    group = file.group
  }

  /// Its size in bytes.
  var size: Int {
    switch content {
    case .bytes(let bytes): bytes.count
    case .file(_, _, let size): size
    }
  }
}

/// Which files a node's bundle brings.
public enum BundleContents {
  /// Where units of `units/` are installed (systemd.unit(5), for units of the administrator).
  public static let unitFolder = "/" + ReleaseChange.unitFolder
  /// Where first-boot steps are described; a node with NixOS takes nothing else of `files/`.
  public static let stepFolder = "/etc/imagegen/"

  /// The payload programs of a node, and of its artifacts those below `units/` and `files/`.
  ///
  /// Nix writes units and configuration of a NixOS node, whose /etc is read-only: its bundle brings
  /// programs and what first boot needs.
  ///
  /// - Parameter hasHeader: Whether imagegen begins a file with comments of its own.
  public static func files(of node: Node, artifacts: [Artifact], hasHeader: (TargetPath) -> Bool) -> Checked<
    [BundleFile]
  > {
    var report = Report()
    var files = programs(of: node, report: &report)
    let known = declared(by: node)
    for artifact in artifacts {
      guard let path = path(onNodeOf: artifact.path.description),
        !node.target.isNixOS || path.description.hasPrefix(stepFolder)
      else { continue }
      switch artifact.content {
      case .bytes(let bytes):
        let isUnit = artifact.path.description.hasPrefix("units/")
        let declared = known[path] ?? Declaration(isUnit ? .unit : .configuration)
        var file = BundleFile(
          path: path, fileClass: declared.fileClass, mode: FileMode(artifact.mode), owner: declared.owner,
          content: .bytes(bytes), origin: artifact.origin)
        file.group = declared.group
        file.hasHeader = hasHeader(path)
        files.append(file)
      case .file(let source, let digest, let size):
        let declared = known[path] ?? Declaration(.configuration)
        files.append(
          BundleFile(
            path: path, fileClass: declared.fileClass, mode: FileMode(artifact.mode), owner: declared.owner,
            content: .file(path: source, digest: digest, size: size), origin: artifact.origin))
      case .hardLink, .link, .secret, .concatenation:
        report.add(
          Diagnostic(
            BundleRules.content, "\(artifact.path) is not a regular file", at: artifact.origin.span,
            help: "replace it with a regular file; secrets are delivered separately",
            node: node.name.value.description))
      }
    }
    return Checked(files, report)
  }

  /// Returns the files of the node's programs, apart from those in trees.
  public static func programs(of node: Node, report: inout Report) -> [BundleFile] {
    var files: [BundleFile] = []
    var places: [TargetPath: Int] = [:]
    // Two services may share a payload, each with its own executable in it. The manifest finds what differs at one path.
    func add(_ file: BundleFile) {
      if let place = places[file.path], files[place].digest == file.digest {
        if file.fileClass == .program { files[place] = file }
        return
      }
      places[file.path] = files.count
      files.append(file)
    }
    let trees: ShippedTrees = ShippedTrees(node)
    for service in node.services {
      for directory in service.directories where directory.content == nil {
        if let step = directory.build { add(BundleFile(standingFor: step, at: directory.path.value)) }
      }
      for file in service.downloads where !node.target.isNixOS { add(BundleFile(file)) }
      for program in service.programs {
        guard let payload = program.payload else {
          if let step = program.build {
            add(BundleFile(standingFor: step, at: program.path.value))
            continue
          }
          // A package may bring it, which the node checks.
          if !node.target.isNixOS, service.packages.isEmpty {
            report.add(
              Diagnostic(
                BundleRules.noPayload,
                "program \(program.name.value) of \(service.name.value) has no payload",
                at: program.path.span ?? program.name.span,
                help: "add payload and sha256, or install \(program.path.value) some other way"))
          }
          continue
        }
        let isInTree: Bool = trees.tree(of: program) != nil
        add(
          BundleFile(
            path: isInTree ? program.resolvedPath : program.path.value, fileClass: .program,
            mode: FileMode(0o755), owner: .root,
            content: .file(path: payload.path.value, digest: payload.digest.value, size: payload.size),
            origin: payload.path.origin))
        for companion in isInTree ? [] : program.companions {
          guard let path = program.path(of: companion) else { continue }
          // A repository has scripts for other interpreters, and texts with <PLACEHOLDERS> for their readers.
          let fileClass: BundleManifest.FileClass =
            program.isFromSource ? .data : companion.isExecutable ? .program : .configuration
          add(
            BundleFile(
              path: path, fileClass: fileClass,
              mode: FileMode(companion.isExecutable ? 0o755 : 0o644), owner: .root,
              content: .file(path: companion.source, digest: companion.digest, size: companion.size),
              origin: payload.path.origin))
        }
      }
    }
    return files
  }

  /// Returns where a node has a file of `units/` or `files/`, or `nil` for any other file of its output.
  public static func path(onNodeOf file: String) -> TargetPath? {
    if file.hasPrefix("units/") { return TargetPath(unitFolder + file.dropFirst(6)) }
    return file.hasPrefix("files/") ? TargetPath("/" + file.dropFirst(6)) : nil
  }

  /// What a profile says about a file, and its artifact does not.
  public struct Declaration {
    public let fileClass: BundleManifest.FileClass
    public let owner: AccountName
    public let group: AccountName?

    init(_ fileClass: BundleManifest.FileClass, owner: AccountName = .root, group: AccountName? = nil) {
      self.fileClass = fileClass
      self.owner = owner
      self.group = group
    }
  }

  /// Returns the owners and kinds of the files that a node's profiles declare.
  public static func declared(by node: Node) -> [TargetPath: Declaration] {
    var known: [TargetPath: Declaration] = [:]
    for service in node.services {
      // The files of packages and images have a syntax of their own, such as <HOST> for fail2ban.
      let fileClass: BundleManifest.FileClass =
        switch service.kind {
        case .generated: .configuration
        case .existing, .files, .container: .data
        }
      if let launcher = service.container?.launcher { known[launcher] = Declaration(.data) }
      for file in service.files {
        guard !file.isMadeOnNode else {
          if let recipe = TargetPath("/" + FileRecipe.path(of: file.path.value.relative)) {
            known[recipe] = Declaration(.data)
          }
          continue
        }
        let isUnit = file.path.value.description.hasPrefix(unitFolder)
        let ownClass: BundleManifest.FileClass =
          if case .environment = file.content { .environment } else if isUnit { .unit } else { fileClass }
        known[file.path.value] = Declaration(ownClass, owner: file.owner.value, group: file.group?.value)
      }
      if let file = service.environmentFile {
        known[file.path.value] = Declaration(.environment, owner: file.owner.value)
      }
    }
    for path in node.repositories.compactMap({ TargetPath($0.path) }) {
      known[path] = Declaration(.repository)
    }
    return known
  }
}
