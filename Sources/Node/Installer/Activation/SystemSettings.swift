internal import Bundles
internal import InstallerCalls

/// Applies a release's settings to AppArmor, sshd, the kernel and apt, and restores the host's where it has none.
struct SystemSettings {
  private typealias HostChanges = BundleManifest.HostChanges

  let context: InstallerContext
  let old: InstalledRelease?
  let new: InstalledRelease?
  let isRollback: Bool

  private var kernel: KernelSettings { .init(tree: context.tree) }

  /// Reloads AppArmor's profiles if the release changes them. A broken one does not stop a rollback, which may be its fix.
  func reloadConfinement() throws(InstallerError) {
    let oldFiles = old?.confinementFiles ?? []
    let newFiles = new?.confinementFiles ?? []
    guard oldFiles != newFiles || (old === new && !newFiles.isEmpty) else { return }
    do throws(InstallerError) {
      try context.confinement.reloadProfiles(includingBroken: !isRollback)
    } catch {
      guard isRollback else { throw error }
      context.console.log(.warning, error.message)
    }
  }

  /// Sets up the release's groups and directories. A failure does not stop a rollback.
  func updateGroupsAndDirectories() throws(InstallerError) {
    do throws(InstallerError) {
      try People(context: context).updateGroups(for: new)
      var directories = try DeclaredDirectories(context.tree)
      try directories.update(for: new)
    } catch {
      guard isRollback else { throw InstallerError(.rolledBack, error.messageWithSubject, cause: error) }
      context.console.log(.warning, error.messageWithSubject)
    }
  }

  /// Applies the settings of sshd, the kernel and apt. `units` are the system's units whose files have changed.
  func apply(reloading units: [String]) throws(InstallerError) {
    guard context.isRunningSystem else { return }
    if let new, !isRollback { try LoginChange(context: context, old: old, new: new).run() }
    if units.contains(HostChanges.sshUnit) { try context.serviceManager.reloadSSH() }
    do throws(InstallerError) {
      try saveAndRestoreKernelValues()
      try context.findPackageManager()?.markPackagesAsManual(for: new?.manifest)
    } catch {
      // These steps take room, and a full disk must not prevent a rollback.
      guard isRollback else { throw error }
      context.console.log(.warning, error.message)
    }
    // Files of the host that were read after the release's may have set other values at the boot.
    let hasChanged = units.contains(HostChanges.kernelUnit) || old?.generatedFiles != new?.generatedFiles
    guard hasChanged, new?.links[HostChanges.kernelSettings] != nil else { return }
    if let cause = kernel.applyFile(at: HostChanges.kernelSettings) {
      throw InstallerError(.rolledBack, "the kernel refuses a setting: \(cause)")
    }
  }

  /// Saves the kernel's values of the settings that the release adds, and restores those of the settings that it drops.
  private func saveAndRestoreKernelValues() throws(InstallerError) {
    let oldKeys = old?.manifest.kernelSettings ?? []
    let newKeys = new?.manifest.kernelSettings ?? []
    try kernel.saveCurrentValues(of: newKeys.filter { !oldKeys.contains($0) })
    if let cause = try kernel.restoreHostValues(except: newKeys, previousKeys: oldKeys) {
      context.console.log(.warning, "the kernel refuses a former setting: \(cause)")
    }
  }
}
