internal import Diagnostics
internal import Host
internal import Profiles
internal import SystemdUnits
internal import UnitGraphs
internal import UnitLint
internal import YAMLSources

extension LintRequest {
  /// Reads the tree, and returns the request for the files of a commit that can have findings, or `nil` if there are none.
  ///
  /// pre-commit passes every staged file, because only the linter knows which of them become units. It passes no
  /// deleted file, so git is asked for those.
  func narrowedToCommit() throws(CommandFailure) -> (request: LintRequest, input: LintInput)? {
    let read = { (request: LintRequest) throws(CommandFailure) in
      try LintInput(request, reading: request.units, registry: SourceRegistry())
    }
    guard let tree = units.tree else { return (self, try read(self)) }
    let deleted = try DeletedFiles(in: tree)
    guard !units.paths.isEmpty || !deleted.units.isEmpty || deleted.includesSettings else { return nil }
    let takesAllFiles = Self.hookSelectsFiles
    var request = self
    request.units.namesUnnamedFiles = takesAllFiles
    if units.paths.isEmpty { request.units.paths = [tree] }
    let input = try read(request)

    let related = Self.placesOfRelatedFiles(in: input)
    request.units.paths = []
    for path in units.paths {
      let status: FileStatus?
      do throws(HostError) { status = try HostFile.status(path) } catch { throw .environment(error) }
      if takesAllFiles || status == nil || status?.kind == .directory
        || related.contains(UnitPlaces.place(of: path))
      {
        request.units.paths.append(path)
      }
    }
    request.units.paths += deleted.referringFiles(in: input)
    request.units.paths += Self.templates(in: input, filledBy: units.paths)
    // Without its settings, any file of a directory may have new findings.
    if deleted.includesSettings { request.units.paths.append(tree) }
    if request.units.paths.isEmpty {
      request.units.tree = nil
      return units.hasNodes ? (request, try read(request)) : nil
    }
    // Without the other files, the remaining ones may share the settings of a subdirectory.
    var registry = SourceRegistry()
    let hasSameSettings = try LintSetup(request, &registry).folder == input.setup.folder
    return (request, hasSameSettings ? input : try read(request))
  }

  /// Returns the paths of the templates of the Ansible roles whose variables are in some files.
  private static func templates(in input: LintInput, filledBy paths: [String]) -> [String] {
    let directories = paths.compactMap { path in
      WorkingFolder.parent(ofLast: ["defaults", "vars"], in: UnitPlaces.place(of: path)).map {
        $0 + "/templates/"
      }
    }
    guard !directories.isEmpty else { return [] }
    let templates = input.selection.hosts.flatMap(\.files.entries).filter(\.isTemplate)
    return templates.compactMap { input.selection.registry.path(of: $0.source) }.filter { path in
      directories.contains(where: UnitPlaces.place(of: path).hasPrefix)
    }
  }

  /// Returns the files that are linted or give them names, the settings, and the files that are left out although they are named like units.
  private static func placesOfRelatedFiles(in input: LintInput) -> Set<String> {
    var paths = input.selection.hosts.flatMap { host in
      host.sources.filter(\.isAsked).flatMap {
        [host.registry.path(of: $0.source), host.linkedFiles[$0.source]]
      }
    }
    paths += [input.setup.folder.map { $0 + "/" + LintConfiguration.fileName }, input.setup.baseline]
    paths += input.inferred.origins.values.joined().map(Optional.some)
    paths += input.selection.leftOut.map(\.path).filter { path in
      path.pieces(at: "/").last.map {
        UnitName.resembled(by: String($0)) != nil || MountTable(fileName: $0) != nil
      } == true
    }
    return Set(paths.compactMap { $0.map(UnitPlaces.place) })
  }

  /// Whether the project's configuration of pre-commit gives one of the hooks its own `files`, which are then all meant.
  private static var hookSelectsFiles: Bool {
    let documents = YAMLNode.documents(inForeignFile: ".pre-commit-config.yaml", containing: "imagegen-lint")
    let repositories = documents.flatMap { $0.members["repos"]?.elements ?? [] }
    let hooks = repositories.flatMap { $0.members["hooks"]?.elements ?? [] }
    return hooks.map(\.members).contains { hook in
      guard let id = hook["id"]?.scalarText, id.hasPrefix("imagegen-lint"), hook["files"] != nil else {
        return false
      }
      return hook["pass_filenames"]?.scalarText.flatMap(ValueReading.boolean) != false
    }
  }
}
