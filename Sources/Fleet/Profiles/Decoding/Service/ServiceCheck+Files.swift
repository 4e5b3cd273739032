internal import Diagnostics
internal import FleetModel
internal import YAMLSources

extension ServiceCheck {
  /// Reports directories and files whose paths are reserved or used twice.
  mutating func checkPaths() {
    checkStateDirectories()
    if let directory = tree[ServiceKeys.runtimeDirectory] {
      checkDirectoryIsNotReserved(directory.value, in: "/run", at: directory.span)
    }
    checkFilePaths()
    if let path = tree[ServiceKeys.environmentFile]?[written: EnvironmentFileKeys.path]?.sourcedText,
      let owner = ReservedPath.owner(of: PathText.normalizedDirectory(path.value))
    {
      reportReservedPath(path, owner: owner)
    }
    checkCredentialPaths()
  }

  /// Reports state directories that have the same path as an earlier one, or a reserved path.
  private mutating func checkStateDirectories() {
    var firstUses: [String: Span] = [:]
    for (name, directory) in tree.namedEntries(in: ServiceKeys.state) {
      let explicitPath = directory[StateKeys.path]
      let path = explicitPath?.value ?? serviceName
      let span = explicitPath?.span ?? name.span ?? directory.span
      if let firstUse = firstUses[path] {
        add(
          ProfileRules.directoryTwice, "another state directory already has the path /var/lib/\(path)",
          at: span, related: [Label("the other one is here", at: firstUse)],
          help:
            "give one of them a `path` of its own, relative to /var/lib, such as `path: \(serviceName)-more`")
      } else {
        firstUses[path] = span
      }
      checkDirectoryIsNotReserved(path, in: "/var/lib", at: span)
    }
  }

  /// Reports a state or runtime directory whose name belongs to something else.
  private mutating func checkDirectoryIsNotReserved(_ directory: String, in parent: String, at span: Span?) {
    guard let owner = ReservedPath.owner(ofDirectory: directory) else { return }
    add(
      ProfileRules.reservedPath, "\(parent)/\(directory) is \(owner)", at: span,
      help: "name the directory after the service: \(serviceName)")
  }

  /// Reports the reserved paths in `files`. A service may bring the file of its own `existing-unit`.
  private mutating func checkFilePaths() {
    let unitPath = tree[ServiceKeys.existingUnit].map { ReservedPath.path(ofUnit: $0.value) }
    for (_, file) in tree.namedEntries(in: ServiceKeys.files) {
      guard let path = file[FileKeys.path] else { continue }
      if path.value != unitPath {
        guard let owner = ReservedPath.owner(of: PathText.normalizedDirectory(path.value)) else { continue }
        add(
          ProfileRules.reservedPath, "\(path.value) is \(owner)", at: path.span,
          help: ReservedPath.advice(forFile: path.value, of: serviceName))
      } else if isCompletedOnNode(file) {
        add(
          ProfileRules.reservedPath, "\(path.value) is a unit, which cannot have `keep` or a secret's value",
          at: path.span,
          help: "remove that; give a secret a `path` under `credentials`, and name that path in the unit")
      }
    }
  }

  /// Reports the reserved paths in `credentials`.
  private mutating func checkCredentialPaths() {
    for (_, credential) in tree.namedEntries(in: ServiceKeys.credentials) {
      let secretPaths = credential[written: CredentialKeys.path]?.sourcedTexts ?? []
      let certificatePaths = credential.section(CredentialKeys.paths).entries.compactMap(\.value.sourcedText)
      for path in secretPaths + certificatePaths {
        if let owner = ReservedPath.owner(ofSecretPath: path.value) { reportReservedPath(path, owner: owner) }
      }
    }
  }

  private mutating func reportReservedPath(_ path: Sourced<String>, owner: String) {
    add(
      ProfileRules.reservedPath, "\(path.value) is \(owner)", at: path.span,
      help: ReservedPath.generalAdvice(for: path.value, of: serviceName))
  }

  /// Reports files that the service must open itself, but that are neither its own nor readable by everyone.
  mutating func checkReadPermissions() {
    let user = tree[ServiceKeys.user]?.value
    // Without a command of its own, the package decides which user reads the files.
    guard user != .root, tree.contains(ServiceKeys.command), !isContainer else { return }
    for (_, credential) in tree.namedEntries(in: ServiceKeys.credentials) where user == nil {
      guard let path = credential[written: CredentialKeys.path] ?? credential[CredentialKeys.paths] else {
        continue
      }
      add(
        ProfileRules.unreadableFile,
        "\(serviceName) runs as a dynamic user, which cannot read a secret at a fixed path", at: path.span,
        help: "remove the path to deliver it as a systemd credential, or set a user for the service")
    }
    for (name, file) in tree.namedEntries(in: ServiceKeys.files) {
      guard let mode = file.explicitValue(of: FileKeys.mode), mode.value.bits & 0o004 == 0,
        PathEntryResolution.kindKey(of: file) == nil
      else { continue }
      if let path = file[FileKeys.path]?.value, Self.directoriesOfRoot.contains(where: path.hasPrefix) {
        continue
      }
      // Only the node knows which groups an account is in.
      if user != nil, file.contains(FileKeys.group), mode.value.bits & 0o040 != 0 { continue }
      let defaultOwner = (isCompletedOnNode(file) ? user : nil) ?? FileKeys.owner.defaultValue.value
      let owner = file.explicitValue(of: FileKeys.owner)?.value ?? defaultOwner
      if owner == user, mode.value.bits & 0o400 != 0 { continue }
      add(
        ProfileRules.unreadableFile,
        "\(serviceName) cannot read file \(name.value): it belongs to \(owner) and has mode \(mode.value)",
        at: mode.span,
        help: user.map { "set `owner: \($0)`, or make the file world-readable" }
          ?? "make the file world-readable, or set the service's `user` to its owner")
    }
  }

  /// The directories whose files a program of the system reads, and ignores if they belong to another user.
  private static let directoriesOfRoot: [String] = [
    "/etc/cron.", "/etc/logrotate.d/", "/etc/pam.d/", "/etc/polkit-1/", "/etc/ssh/", "/etc/sudoers.d/",
  ]

  /// Returns whether the node completes a file with kept lines or a secret's value. Such a file belongs to the service's user.
  private func isCompletedOnNode(_ file: YAMLNode) -> Bool {
    file.contains(FileKeys.keep) || file.hasSecretValue
  }
}
