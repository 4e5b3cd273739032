import Glibc
import Testing

@testable import Host

@Suite struct NewProgramTests {
  @Test func `a shell can start a new script although a child still had it open`() throws {
    try withFolder { path in
      let folder = try HostFolder(path)
      let file = try folder.create("script", mode: 0o755)
      try file.write(Array("#!/bin/sh\n".utf8))
      // What a child has between its fork and its exec.
      let copy = fcntl(file.descriptor.number, F_DUPFD_CLOEXEC, 3)
      try #require(copy >= 0)
      try HostThread.start(for: "the child") {
        usleep(300_000)
        close(copy)
      }
      folder.close(program: file, named: "script")
      let result = try HostProgram.run(["sh", "-c", "./script"], directory: path)
      #expect(result.status == 0, "\(String(decoding: result.errors, as: UTF8.self))")
    }
  }
}
