import Host
import InstallerCalls
import Requirements
import Testing

@Suite(.requires(.openSSL)) struct KernelChangeTests {
  private func load(answer: Int32, _ words: [String]? = nil) throws -> (
    status: Int32, errors: String, line: String?
  ) {
    var result: (status: Int32, errors: String, line: String?) = (0, "", nil)
    try Demo.with { demo in
      let file: String = demo.root + "/kernel"
      try HostFile.write([1], to: file, mode: 0o644)
      let calls = LabCalls()
      (calls.running, calls.kernelAnswer) = (demo.root, answer)
      let outcome = demo.run(words ?? ["kexec", file, file, "console=ttyS0 quiet"], calls: calls, root: "/")
      result = (outcome.status, outcome.errors, calls.kernelCommandLine)
    }
    return result
  }

  @Test func `kexec hands the command line to the kernel as it is`() throws {
    let loaded = try load(answer: 0)
    #expect(loaded.status == 0 && loaded.line == "console=ttyS0 quiet")
  }

  @Test(arguments: [
    (NodeErrno.notPermitted, "forbids kexec"), (.keyRejected, "Secure Boot"),
    (.notImplemented, "no kexec_file_load"),
  ])
  func `a kernel that refuses is quoted with the cause`(error: NodeErrno, cause: String) throws {
    let refused = try load(answer: -error.number)
    #expect(refused.status != 0 && refused.errors.contains(cause), "\(refused.errors)")
  }

  @Test(arguments: [["kexec"], ["kexec", "kernel"], ["kexec", "kernel", "initrd"]])
  func `other operands are a mistake`(words: [String]) throws {
    let refused = try load(answer: 0, words)
    #expect(refused.status == 2 && refused.line == nil)
  }
}
