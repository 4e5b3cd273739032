internal import BundleReading
internal import Bundles
internal import InstallerCalls

/// `kexec`: another kernel takes over without the firmware, which is how an installer reaches a machine that has only ssh.
extension Session {
  /// - Parameter words: Kernel, initrd and command line, which are only loaded; or `start`.
  func changeKernel(_ words: [String]) throws(Refusal) -> ExitCode {
    guard options.root == "/" else { throw Refusal(.usage, "kexec works on the running system only") }
    let calls: any InstallerCalls = tree.calls
    guard words.count == 3 else {
      throw Refusal(
        .missingFeature, "cannot start a kernel: \(NodeErrno(-calls.startKernel()).text)",
        help: "load one first")
    }
    var files: [Int32] = []
    defer { for file in files { _ = calls.close(file) } }
    for path in words.prefix(2) {
      let file: Int32 = calls.openNamed(path, isFolder: false)
      guard file >= 0 else { throw Refusal(.unreadable, "cannot open \(path): \(NodeErrno(-file).text)") }
      files.append(file)
    }
    let status: Int32 = calls.loadKernel(files[0], initrd: files[1], commandLine: words[2])
    guard status == 0 else { throw Self.refusal(ofKernel: NodeErrno(-status)) }
    console.say("INFO", "the kernel is loaded; `systemctl kexec` starts it")
    return .done
  }

  private static func refusal(ofKernel error: NodeErrno) -> Refusal {
    switch error {
    case .notImplemented:
      Refusal(.missingFeature, "the running kernel has no kexec_file_load", help: "start a rescue system")
    case .notPermitted:
      Refusal(
        .notPermitted,
        "the running kernel forbids kexec: by Secure Boot, by kernel.kexec_load_disabled, or to a container",
        help: "turn that off and restart the machine")
    case .noData, .noKey, .keyRejected:
      Refusal(
        .signature, "the running kernel does not trust the signature of the new one, as Secure Boot demands",
        help: "turn Secure Boot off for the installation")
    default: Refusal(.missingFeature, "the running kernel does not load the new one: \(error.text)")
    }
  }
}
