internal import Bundles
internal import InstallerCalls

/// The settings of sysctl.d(5): those of a release, those of the host's own files, and the values of the running kernel.
struct KernelSettings {
  let tree: NodeTree

  /// Of two files with one name, that in the earlier directory counts.
  private static let folders: [String] = [
    "etc/sysctl.d", "run/sysctl.d", "usr/local/lib/sysctl.d", "usr/lib/sysctl.d", "lib/sysctl.d",
  ]
  /// The values that the kernel had before a release set them, in the form of such a file.
  private static let record: String = "var/lib/imagegen/kernel-settings"
  private static let returning: String = "run/imagegen/kernel-settings.conf"
  private static let ending: String = "imagegen.conf"

  /// A key has dots or slashes between its parts, and the other of the two within them.
  static func path(of key: String) -> String {
    let isDotted: Bool = key.utf8.first { $0 == 46 || $0 == 47 } == 46
    let bytes: [UInt8] = key.utf8.map { isDotted && ($0 == 46 || $0 == 47) ? 93 - $0 : $0 }
    return "proc/sys/" + String(decoding: bytes, as: UTF8.self)
  }

  // MARK: At a boot

  /// Where a release's settings have to be to come after every file of the host that has one of them.
  func overridingFilePath(for keys: [String]) throws(InstallerError) -> String {
    let own: [String: Setting] = try bootSettings(withReleases: false)
    var name: String = "zz-" + Self.ending
    for key in keys {
      guard let other = own[Self.path(of: key)].map({ NodePaths.lastComponent(of: $0.file) }), other > name
      else { continue }
      name =
        String(decoding: other.utf8.map { $0 <= 32 || $0 > 126 ? 126 : $0 }, as: UTF8.self) + "-"
        + Self.ending
    }
    return Self.folders[0] + "/" + name
  }

  private struct Setting {
    let key: String
    let value: String
    let file: String
  }

  /// The last value of each setting, by its path.
  private func bootSettings(withReleases: Bool) throws(InstallerError) -> [String: Setting] {
    var files: [String: String] = [:]
    for folder in Self.folders.reversed() {
      guard let place = try tree.resolved(folder), try tree.status(place)?.kind == .directory else {
        continue
      }
      for name in try tree.list(place) where name.hasSuffix(".conf") && !name.hasPrefix(".") {
        let path: String = place + "/" + name
        if try withReleases ? true : tree.link(path) != NodePaths.linkTarget(for: path) { files[name] = path }
      }
    }
    var found: [String: Setting] = [:]
    for name in files.keys.sorted() {
      for setting in try settings(in: files[name] ?? "") { found[Self.path(of: setting.key)] = setting }
    }
    return found
  }

  private func settings(in file: String) throws(InstallerError) -> [Setting] {
    guard let place = try tree.resolved(file), try tree.status(place)?.kind == .file else { return [] }
    return UnitText.assignments(try tree.read(place, limit: UnitText.limit) ?? []).map {
      Setting(
        key: $0.key.hasPrefix("-") ? String($0.key.dropFirst()) : $0.key,
        value: Self.plain(Array($0.value.utf8)),
        file: "/" + file)
    }
  }

  /// With one space between its words: the kernel prints tabs.
  private static func plain(_ value: [UInt8]) -> String {
    String(decoding: Array(value.split { $0 <= 32 }.joined(separator: [32])), as: UTF8.self)
  }

  // MARK: In the running kernel

  /// `nil` for a setting that can only be written.
  private func value(of key: String) -> String? {
    let text: [UInt8]? =
      ignoringIOErrors { () throws(InstallerError) in try tree.read(Self.path(of: key), limit: 1 << 16) }
      ?? nil
    return text.map(Self.plain)
  }

  /// Notes the values that a release is about to replace.
  func saveCurrentValues(of keys: [String]) throws(InstallerError) {
    var rows: [Setting] = try settings(in: Self.record)
    let count: Int = rows.count
    for key in keys where !rows.contains(where: { $0.key == key }) {
      if let value = value(of: key) { rows.append(Setting(key: key, value: value, file: "")) }
    }
    if rows.count > count { try keep(rows) }
  }

  /// Gives the host its values again for all but these keys, and says why the kernel refuses one.
  ///
  /// - Parameter former: The keys of the release before, which an earlier installer may have set without a note.
  func restoreHostValues(except keys: [String], previousKeys former: [String]) throws(InstallerError)
    -> String?
  {
    let noted: [Setting] = try settings(in: Self.record)
    let dropped: [String] = Set(noted.map { $0.key } + former).subtracting(keys).sorted()
    guard !dropped.isEmpty else { return nil }
    let rows: [Setting] = try hostSettings(of: dropped)
    let isWritten: Bool =
      try rows.isEmpty ? false : tree.writeVolatile(Self.text(of: rows), to: Self.returning)
    let refusal: String? = isWritten ? applyFile(at: Self.returning) : nil
    try keep(noted.filter { keys.contains($0.key) })
    return refusal
  }

  /// Sets what one file has, and says why the kernel refuses. systemd-sysctl.service would also put back what was changed while
  /// the system runs, such as forwarding for containers.
  func applyFile(at file: String) -> String? {
    let run: NodeRun = tree.calls.run(
      ["sh", "-c", "PATH=/usr/lib/systemd:/lib/systemd exec systemd-sysctl \"$0\" 2>&1", "/" + file],
      input: [], outputLimit: 4096, milliseconds: 60_000)
    return run.status == 0 ? nil : String(decoding: run.output.split(separator: 10).last ?? [], as: UTF8.self)
  }

  /// What the next boot would set, or else what the kernel had.
  private func hostSettings(of keys: [String]) throws(InstallerError) -> [Setting] {
    let (own, noted): ([String: Setting], [Setting]) = (
      try bootSettings(withReleases: false), try settings(in: Self.record)
    )
    return keys.compactMap { key in
      (own[Self.path(of: key)] ?? noted.first { $0.key == key }).map {
        Setting(key: key, value: $0.value, file: $0.file)
      }
    }
  }

  private func keep(_ rows: [Setting]) throws(InstallerError) {
    guard !rows.isEmpty else { return try tree.remove(Self.record) }
    try tree.replace(Self.record, with: Array(Self.text(of: rows).utf8), mode: 0o644, owner: (0, 0))
  }

  private static func text(of rows: [Setting]) -> String { rows.map { "\($0.key) = \($0.value)\n" }.joined() }

  // MARK: For people

  /// The settings of a release that are not in effect, now or after a boot.
  func findLostSettings(of release: InstalledRelease) throws(InstallerError) -> [InstallerStatus.LostSetting]
  {
    guard !release.manifest.kernelSettings.isEmpty else { return [] }
    let boot: [String: Setting] = try bootSettings(withReleases: true)
    return try settings(in: NodePaths.stored(BundleManifest.HostChanges.kernelSettings, in: release.id))
      .compactMap { own in
        if let last = boot[Self.path(of: own.key)], last.value != own.value {
          return .init(key: own.key, wanted: own.value, found: last.value, file: last.file)
        }
        guard let found = value(of: own.key), found != own.value else { return nil }
        return .init(key: own.key, wanted: own.value, found: found)
      }
  }

  /// A file that cannot be read fails the installation, so the plan may do without it.
  func describeChanges(from old: [String], to new: [String], in plan: inout ReleasePlan) {
    let (dropped, added): ([String], [String]) = (
      old.filter { !new.contains($0) }, new.filter { !old.contains($0) }
    )
    guard !dropped.isEmpty || !added.isEmpty else { return }
    let own: [Setting] =
      ignoringIOErrors { () throws(InstallerError) in try hostSettings(of: dropped + added) } ?? []
    plan.stayingSettings = dropped.filter { key in !own.contains { $0.key == key } }
    plan.returningSettings = own.filter { dropped.contains($0.key) }.map { "\($0.key) = \($0.value)" }
    plan.overriddenSettings = own.filter { added.contains($0.key) && $0.file.hasPrefix("/etc/") }.map {
      "\($0.key) in \($0.file)"
    }
  }
}
