public import Diagnostics
internal import Host
internal import Profiles
internal import SystemdUnits
internal import YAMLSources

extension LintRequest {
  /// Returns the request without the paths for which a lint of the whole tree can have no finding, or `nil` if it then
  /// has nothing to check.
  ///
  /// pre-commit passes every staged file, because only the linter knows which of them become units.
  public func withoutUnrelatedFiles() throws(CommandFailure) -> LintRequest? {
    guard let tree = units.tree, !Self.hookSelectsFiles else { return self }
    var whole = self
    whole.units.paths = [tree]
    (whole.units.nodes, whole.units.includesAllNodes) = ([], false)
    let input = try LintInput(whole, reading: whole.units, registry: SourceRegistry())
    let related = Self.placesOfRelatedFiles(in: input)

    var request = self
    request.units.namesUnnamedFiles = false
    request.units.paths = []
    for path in units.paths {
      let status: FileStatus?
      do throws(HostError) { status = try HostFile.status(path) } catch { throw .environment(error) }
      if status == nil || status?.kind == .directory || related.contains(UnitPlaces.place(of: path)) {
        request.units.paths.append(path)
      }
    }
    guard request.units.paths.isEmpty else { return request }
    request.units.tree = nil
    return units.hasNodes ? request : nil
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
      path.pieces(at: "/").last.flatMap { UnitName.resembled(by: String($0)) } != nil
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
