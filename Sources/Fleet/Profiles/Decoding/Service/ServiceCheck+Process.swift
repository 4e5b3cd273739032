internal import Diagnostics
internal import FleetModel
internal import YAMLSources

extension ServiceCheck {
  /// Reports a command that starts with neither a program nor an absolute path.
  mutating func checkCommand() {
    guard let first = tree[ServiceKeys.command]?.elements.first, !first.contains(ReferenceKeys.program),
      !isContainer
    else { return }
    if let text = first.scalarText, text.hasPrefix("/") { return }
    add(
      ProfileRules.commandStart, "the command of \(serviceName) must start with a program", at: first.span,
      help: "start it with {program: NAME} or an absolute path")
  }

  /// Reports programs and files whose keys do not agree on where their content comes from.
  mutating func checkPrograms() {
    // Programs and files share the names `source`, `build` and `exclude`.
    let programs = tree.namedEntries(in: ServiceKeys.program)
    let files = tree.namedEntries(in: ServiceKeys.files)
    for (name, program) in programs {
      if !program.contains(ProgramKeys.source) {
        checkSourceOptionsAreUnset(in: program)
      } else if let conflicting = program[written: ProgramKeys.payload]
        ?? program[written: ProgramKeys.sha256]
      {
        add(
          ProfileRules.exclusiveKeys, "program \(name.value) has a source, so it takes no payload or sha256",
          at: conflicting.span, help: "remove them, or remove source")
      }
    }
    for (_, node) in programs + files where !node.contains(ProgramKeys.source) {
      guard let build = node[ProgramKeys.build] else { continue }
      add(
        ProfileRules.contradiction, "build only works with source", at: build.span,
        help: "set `source` to the directory in which the command runs")
    }
    for (_, file) in files where !file.contains(FileKeys.source) {
      checkSourceOptionsAreUnset(in: file)
    }
    for (name, program) in programs where !hasLocation(program) {
      // `PayloadInspection` reports a digest without a payload.
      if program.contains(ProgramKeys.sha256) { continue }
      add(
        ProfileRules.exclusiveKeys, "program \(name.value) needs one of: nix, source, payload, url, path",
        at: program.span,
        help:
          "set nix (flake attribute), source (files in git), payload (file in this directory), url (a download) or path (on the host)"
      )
    }
  }

  /// Reports `exclude` and `public` in a program or a file that has no `source`.
  private mutating func checkSourceOptionsAreUnset(in node: YAMLNode) {
    // `DownloadInspection` knows which keys fit a download.
    guard !node.contains(ProgramKeys.url) else { return }
    if let names = node[written: ProgramKeys.publicFiles], !node.contains(ProgramKeys.payload) {
      add(
        ProfileRules.contradiction, "public only works with source or payload", at: names.span,
        help: "set `source`, or remove public")
    }
    guard let excluded = node[written: ProgramKeys.exclude] else { return }
    add(
      ProfileRules.contradiction, "exclude only works with source", at: excluded.span,
      help: "set `source`, or remove exclude")
  }

  /// Returns whether a program has a key that says where its executable is.
  private func hasLocation(_ program: YAMLNode) -> Bool {
    program.contains(ProgramKeys.nix) || program.contains(ProgramKeys.source)
      || program.contains(ProgramKeys.payload) || program.contains(ProgramKeys.path)
      || program.contains(ProgramKeys.url)
  }

  /// Reports keys of `start` that do not fit its type, and an estimate that exceeds the timeout.
  mutating func checkStart() {
    guard let start = tree[ServiceKeys.start] else { return }
    let type = start[StartKeys.type]
    if let notifies = start[StartKeys.notifies], type.value != .notify {
      add(
        ProfileRules.contradiction, "notifies only works with type: notify", at: notifies.span,
        related: makeLabels("the type", at: type.span), help: "set `type: notify`, or remove notifies")
    }
    if let pidFile = start[StartKeys.pidFile], type.value != .forking {
      add(
        ProfileRules.contradiction, "pid-file only works with type: forking", at: pidFile.span,
        related: makeLabels("the type", at: type.span), help: "set `type: forking`, or remove pid-file")
    }
    let timeout = start[StartKeys.timeout]
    if let estimate = start.explicitValue(of: StartKeys.estimate), estimate.value > timeout.value {
      add(
        ProfileRules.contradiction,
        "\(serviceName) takes \(estimate.value), but its timeout is \(timeout.value)",
        at: estimate.span, related: makeLabels("the timeout", at: timeout.span),
        help: "set the timeout to at least \(estimate.value)")
    }
  }

  /// Reports variables that both `environment` and `environment-file` set.
  mutating func checkDuplicateVariables() {
    let unitVariables = tree[ServiceKeys.environment]?.entries ?? []
    for variable in tree[ServiceKeys.environmentFile]?[EnvironmentFileKeys.entries]?.entries ?? [] {
      guard let duplicate = unitVariables.first(where: { $0.key == variable.key }) else { continue }
      add(
        ProfileRules.variableTwice, "\(variable.key) is already set in environment", at: variable.keySpan,
        related: [Label("set here", at: duplicate.keySpan)],
        help: "remove one of the two: the value in the file would win")
    }
  }
}
