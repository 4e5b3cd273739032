internal import Bundles
internal import InstallerCalls

/// Reads and applies the settings of sysctl.d(5): those of a release, of the host's own files, and of the running kernel.
struct KernelSettings {
  private struct Setting {
    let key: String
    let value: String
    /// The absolute path of the file that sets it, or an empty string for a value from the running kernel.
    let file: String
  }

  /// The directories that a boot reads. If two files have the same name, the one in the earlier directory wins.
  private static let searchDirectories: [String] = [
    "etc/sysctl.d", "run/sysctl.d", "usr/local/lib/sysctl.d", "usr/lib/sysctl.d", "lib/sysctl.d",
  ]
  /// The sysctl file with the values that the kernel had before a release set them.
  private static let savedValuesPath: String = "var/lib/imagegen/kernel-settings"
  /// The temporary sysctl file through which the host's values are restored.
  private static let restoreFilePath: String = "run/imagegen/kernel-settings.conf"
  private static let fileNameSuffix: String = "-imagegen.conf"

  let tree: NodeTree

  /// Returns the path of a setting below /proc/sys.
  ///
  /// A key separates its parts with either dots or slashes, and uses the other character within a part.
  static func path(of key: String) -> String {
    let separator = key.utf8.first { $0 == ASCII.dot || $0 == ASCII.slash }
    guard separator == ASCII.dot else { return "proc/sys/" + key }
    let swapped = key.utf8.map { byte in
      switch byte {
      case ASCII.dot: ASCII.slash
      case ASCII.slash: ASCII.dot
      default: byte
      }
    }
    return "proc/sys/" + String(decoding: swapped, as: UTF8.self)
  }

  // MARK: Settings at boot

  /// Returns a path in /etc/sysctl.d that a boot reads after every file of the host that sets one of the keys.
  func overridingFilePath(for keys: [String]) throws(InstallerError) -> String {
    let hostSettings = try readBootSettings(includingRelease: false)
    let tilde = UInt8(ascii: "~")
    var name = "zz" + Self.fileNameSuffix
    for key in keys {
      guard let setting = hostSettings[Self.path(of: key)] else { continue }
      let hostFileName = NodePaths.lastComponent(of: setting.file)
      guard hostFileName > name else { continue }
      let visibleName = hostFileName.utf8.map { $0 <= ASCII.space || $0 > tilde ? tilde : $0 }
      name = String(decoding: visibleName, as: UTF8.self) + Self.fileNameSuffix
    }
    return Self.searchDirectories[0] + "/" + name
  }

  /// Returns the settings that a boot would leave in effect, with or without the release's files, by path in /proc/sys.
  private func readBootSettings(includingRelease: Bool) throws(InstallerError) -> [String: Setting] {
    var pathsByName: [String: String] = [:]
    for directory in Self.searchDirectories.reversed() {
      guard let resolvedPath = try tree.resolved(directory), try tree.status(resolvedPath)?.kind == .directory
      else { continue }
      for name in try tree.list(resolvedPath) where name.hasSuffix(".conf") && !name.hasPrefix(".") {
        let path = resolvedPath + "/" + name
        if !includingRelease, try tree.link(path) == NodePaths.linkTarget(for: path) { continue }
        pathsByName[name] = path
      }
    }
    var settings: [String: Setting] = [:]
    for name in pathsByName.keys.sorted() {
      for setting in try readSettings(in: pathsByName[name] ?? "") {
        settings[Self.path(of: setting.key)] = setting
      }
    }
    return settings
  }

  /// Returns the settings in a sysctl file, or nothing if the path does not lead to a regular file.
  private func readSettings(in file: String) throws(InstallerError) -> [Setting] {
    guard let resolvedPath = try tree.resolved(file), try tree.status(resolvedPath)?.kind == .file else {
      return []
    }
    let content = try tree.read(resolvedPath, limit: UnitText.limit) ?? []
    return UnitText.assignments(content).map { assignment in
      Setting(
        key: assignment.key.hasPrefix("-") ? String(assignment.key.dropFirst()) : assignment.key,
        value: Self.normalizeWhitespace(in: Array(assignment.value.utf8)),
        file: "/" + file)
    }
  }

  /// Returns a value with single spaces between its words, because the kernel prints tabs.
  private static func normalizeWhitespace(in value: [UInt8]) -> String {
    let words = value.split { $0 <= ASCII.space }
    return String(decoding: Array(words.joined(separator: [ASCII.space])), as: UTF8.self)
  }

  // MARK: Settings of the running kernel

  /// Saves the kernel's values of the keys that a release is about to set. A value that is already saved is kept.
  func saveCurrentValues(of keys: [String]) throws(InstallerError) {
    var saved = try readSettings(in: Self.savedValuesPath)
    let previousCount = saved.count
    for key in keys where !saved.contains(where: { $0.key == key }) {
      if let value = readCurrentValue(of: key) { saved.append(Setting(key: key, value: value, file: "")) }
    }
    if saved.count > previousCount { try writeSavedValues(saved) }
  }

  /// Resets the settings that releases have changed to the host's values.
  ///
  /// - Parameters:
  ///   - keptKeys: The keys that the new release still sets.
  ///   - previousKeys: The previous release's keys, which an earlier installer may have set without saving their values.
  /// - Returns: An error message if the kernel rejects a value, and otherwise `nil`.
  /// - Throws: An I/O error if a sysctl file cannot be read or written.
  func restoreHostValues(
    except keptKeys: [String], previousKeys: [String]
  ) throws(InstallerError) -> String? {
    let saved = try readSettings(in: Self.savedValuesPath)
    let droppedKeys = Set(saved.map { $0.key } + previousKeys).subtracting(keptKeys).sorted()
    guard !droppedKeys.isEmpty else { return nil }
    let settings = try readHostSettings(for: droppedKeys)
    var errorMessage: String?
    if !settings.isEmpty, try tree.writeVolatile(Self.fileText(for: settings), to: Self.restoreFilePath) {
      errorMessage = applyFile(at: Self.restoreFilePath)
    }
    try writeSavedValues(saved.filter { keptKeys.contains($0.key) })
    return errorMessage
  }

  /// Applies one sysctl file to the running kernel. Returns an error message if that fails, and `nil` if it succeeds.
  ///
  /// Restarting systemd-sysctl.service would also reset values that have changed since boot, such as forwarding for containers.
  func applyFile(at path: String) -> String? {
    let result = tree.calls.run(
      ["sh", "-c", "PATH=/usr/lib/systemd:/lib/systemd exec systemd-sysctl \"$0\" 2>&1", "/" + path],
      input: [], outputLimit: 4096, milliseconds: 60_000)
    if result.status == 0 { return nil }
    return result.outputLines.last ?? ""
  }

  /// Returns the running kernel's value of a setting, or `nil` if it is missing or can only be written.
  private func readCurrentValue(of key: String) -> String? {
    tree.readIfPossible(Self.path(of: key), limit: 1 << 16).map(Self.normalizeWhitespace)
  }

  /// Returns each key's value in the host's own sysctl files, or else its value before a release set it, if known.
  private func readHostSettings(for keys: [String]) throws(InstallerError) -> [Setting] {
    let bootSettings = try readBootSettings(includingRelease: false)
    let saved = try readSettings(in: Self.savedValuesPath)
    return keys.compactMap { key in
      let setting = bootSettings[Self.path(of: key)] ?? saved.first { $0.key == key }
      return setting.map { Setting(key: key, value: $0.value, file: $0.file) }
    }
  }

  /// Writes the file with the values that the kernel had before a release set them, or deletes it if there are none.
  private func writeSavedValues(_ settings: [Setting]) throws(InstallerError) {
    guard !settings.isEmpty else { return try tree.remove(Self.savedValuesPath) }
    let content = Array(Self.fileText(for: settings).utf8)
    try tree.replace(Self.savedValuesPath, with: content, mode: 0o644, owner: (0, 0))
  }

  /// Returns the text of a sysctl file with the given settings.
  private static func fileText(for settings: [Setting]) -> String {
    settings.map { "\($0.key) = \($0.value)\n" }.joined()
  }

  // MARK: Reports

  /// Returns the release's settings that have another value in the running kernel, or would have after a boot.
  func findLostSettings(of release: InstalledRelease) throws(InstallerError) -> [InstallerStatus.LostSetting]
  {
    guard !release.manifest.kernelSettings.isEmpty else { return [] }
    let bootSettings = try readBootSettings(includingRelease: true)
    let releaseFile = NodePaths.stored(BundleManifest.HostChanges.kernelSettings, in: release.id)
    return try readSettings(in: releaseFile).compactMap { wanted in
      if let atBoot = bootSettings[Self.path(of: wanted.key)], atBoot.value != wanted.value {
        return .init(key: wanted.key, wanted: wanted.value, found: atBoot.value, file: atBoot.file)
      }
      guard let current = readCurrentValue(of: wanted.key), current != wanted.value else { return nil }
      return .init(key: wanted.key, wanted: wanted.value, found: current)
    }
  }

  /// Records in a plan which dropped settings stay or return to the host's values, and which added ones override the host's.
  ///
  /// Read errors are ignored here, because they fail the installation anyway.
  func describeChanges(from oldKeys: [String], to newKeys: [String], in plan: inout ReleasePlan) {
    let dropped = oldKeys.filter { !newKeys.contains($0) }
    let added = newKeys.filter { !oldKeys.contains($0) }
    guard !dropped.isEmpty || !added.isEmpty else { return }
    let hostSettings =
      ignoringIOErrors { () throws(InstallerError) in try readHostSettings(for: dropped + added) } ?? []
    let returning = hostSettings.filter { dropped.contains($0.key) }
    let overridden = hostSettings.filter { added.contains($0.key) && $0.file.hasPrefix("/etc/") }
    plan.stayingSettings = dropped.filter { key in !hostSettings.contains { $0.key == key } }
    plan.returningSettings = returning.map { "\($0.key) = \($0.value)" }
    plan.overriddenSettings = overridden.map { "\($0.key) in \($0.file)" }
  }
}
