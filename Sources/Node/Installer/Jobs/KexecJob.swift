internal import Bundles
internal import InstallerCalls

/// `kexec`: starts another kernel without the firmware, which is how an installer reaches a machine that has only SSH.
struct KexecJob {
  let context: InstallerContext

  private var calls: any InstallerCalls { context.tree.calls }

  /// Loads a kernel into memory, but does not start it.
  func loadKernel(
    at kernelPath: String, initrd initrdPath: String, commandLine: String
  ) throws(InstallerError) {
    try requireRunningSystem()
    var files: [Int32] = []
    defer { for file in files { _ = calls.close(file) } }
    for path in [kernelPath, initrdPath] { files.append(try InputFile.open(path, calls: calls)) }
    let result = calls.loadKernel(files[0], initrd: files[1], commandLine: commandLine)
    guard result == 0 else { throw Self.loadError(for: NodeErrno(-result)) }
    context.console.log(.info, "the kernel is loaded; `systemctl kexec` starts it")
  }

  /// Starts the loaded kernel at once, without a shutdown, and throws if that fails.
  func startKernel() throws(InstallerError) {
    try requireRunningSystem()
    let errno = NodeErrno(-calls.startKernel())
    throw InstallerError(.missingFeature, "cannot start a kernel: \(errno.text)", help: "load one first")
  }

  private func requireRunningSystem() throws(InstallerError) {
    guard context.isRunningSystem else {
      throw InstallerError(.usage, "kexec works on the running system only")
    }
  }

  /// Returns the error that explains why the running kernel has not loaded the new one.
  private static func loadError(for errno: NodeErrno) -> InstallerError {
    switch errno {
    case .notImplemented:
      InstallerError(
        .missingFeature, "the running kernel has no kexec_file_load", help: "start a rescue system")
    case .notPermitted:
      InstallerError(
        .notPermitted,
        "the running kernel forbids kexec: by Secure Boot, by kernel.kexec_load_disabled, or to a container",
        help: "turn that off and restart the machine")
    case .noData, .noKey, .keyRejected:
      InstallerError(
        .signature, "the running kernel does not trust the signature of the new one, as Secure Boot demands",
        help: "turn Secure Boot off for the installation")
    default:
      InstallerError(.missingFeature, "the running kernel does not load the new one: \(errno.text)")
    }
  }
}
