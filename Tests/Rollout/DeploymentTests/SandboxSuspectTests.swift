import FleetModel
import Hardening
import Testing

@testable import Deployment

struct SandboxSuspectTests {
  private func suspect(_ line: String, preset: String = "network-daemon") throws -> SandboxSuspect? {
    let directives = Hardening.directives(of: try #require(Hardening.preset(named: preset)))
    return SandboxSuspect(
      sandbox: ServiceSandbox(service: try #require(Name("web")), directives: directives),
      journal: ["starting", line, "exiting"])
  }

  @Test(arguments: [
    (
      "web.service: Main process exited, code=killed, status=31/SYS", "SystemCallFilter",
      "preset: application"
    ),
    ("web.service: Main process exited, code=exited, status=226/NAMESPACE", "ProtectSystem", "`writes`"),
    ("PermissionError: [Errno 1] Operation not permitted", "SystemCallFilter", "preset: application"),
    ("Error: EROFS: read-only file system, open '/srv/a'", "ProtectSystem", "writes: ["),
    ("FATAL:  fatal llvm error: Permission denied", "MemoryDenyWriteExecute", "preset: application"),
    ("mprotect failed: Operation not permitted", "MemoryDenyWriteExecute", "preset: application"),
    ("open /proc/1/stat: no such file or directory", "ProtectProc", "preset: application"),
    ("cannot open /home/web/a: Permission denied", "ProtectHome", "except: {ProtectHome"),
  ])
  func `a line points to a directive, and to what helps`(line: String, directive: String, remedy: String)
    throws
  {
    let found = try #require(try suspect(line))
    #expect(found.line == line && found.cause.contains(directive + "=") && found.remedy.contains(remedy))
  }

  @Test func `a directive that is not in force is no suspect, and the preset in use is no remedy`() throws {
    #expect(try suspect("open /proc/stat: no such file or directory", preset: "application") == nil)
    #expect(try suspect("Read-only file system", preset: "none") == nil)
    #expect(try suspect("Operation not permitted", preset: "application")?.remedy.contains("preset") == false)
  }

  @Test(arguments: [
    "open /etc/web.conf: no such file or directory", "JIT enabled", "housekeepermissions failed",
  ])
  func `other lines point to nothing`(line: String) throws { #expect(try suspect(line) == nil) }
}
