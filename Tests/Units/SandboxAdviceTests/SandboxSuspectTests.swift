import Diagnostics
import FleetModel
import Host
import Pipeline
import Profiles
import SandboxAdvice
import Testing

/// The lab tests apply the advice to real programs. These check which lines lead to which advice.
struct SandboxSuspectTests {
  /// Returns the sandbox of the service `web`, whose profile has these further keys.
  private func makeSandbox(_ keys: String = "", target: String = #"{distribution: debian, version: "13"}"#)
    throws
    -> ServiceSandbox
  {
    let directory = try HostFile.makeTemporaryDirectory(prefix: "imagegen-advice")
    defer { try? HostFile.removeTree(directory) }
    let files = [
      "fleet.yaml": """
      fleet: {schema: 1, name: f, imagegen: 0.6.0}
      release: {version: 1.0.0, sequence: 1, epoch: 2026-01-01}
      networks: {lan: {cidr: 10.1.0.0/24}}
      """,
      "nodes/n1.yaml": "node: n1\naddresses: {lan: 10.1.0.11}\nservices: [web]\ntarget: \(target)",
      "services/web.yaml": "service: web\nprogram: {web: {path: /usr/bin/web}}\ncommand: [{program: web}]\n"
        + keys,
    ]
    for name in ["nodes", "services"] { try HostFile.makeDirectories("\(directory)/f/\(name)", mode: 0o755) }
    for (name, text) in files {
      try HostFile.write(Array(text.utf8), to: "\(directory)/f/\(name)", mode: 0o644)
    }
    var registry = SourceRegistry()
    let profiles = try #require(ProfileLoader.load(folder: directory + "/f", registry: &registry).value)
    let context = try #require(FleetLoading.load(profiles).value)
    let name = try #require(Name("n1"))
    let node = try #require(FleetLoading.node(name, in: context).value).node
    return try #require(ServiceSandbox(unit: "web.service", on: node))
  }

  private func suspect(_ line: String, keys: String = "") throws -> SandboxSuspect? {
    SandboxSuspect(sandbox: try makeSandbox(keys), journal: ["starting", line, "exiting"])
  }

  @Test(arguments: [
    (
      "web.service: Main process exited, code=killed, status=31/SYS", "SystemCallFilter=", "lab drill sandbox"
    ),
    ("web.service: Main process exited, code=exited, status=226/NAMESPACE", "has to exist", "`writes`"),
    ("PermissionError: [Errno 1] Operation not permitted", "capability", "lab drill sandbox"),
    (
      "Error: EROFS: read-only file system, open '/srv/a/b'", "ProtectSystem=",
      "`user: web` and `writes: [/srv/a]`"
    ),
    ("mkdir /data: read-only file system", "ProtectSystem=", "`writes: [/data]`"),
    ("FATAL:  fatal llvm error: Permission denied", "MemoryDenyWriteExecute=", "preset: application"),
    ("mprotect failed: Operation not permitted", "MemoryDenyWriteExecute=", "preset: application"),
    ("open /proc/1/stat: no such file or directory", "ProtectProc=", "preset: application"),
    ("cannot open /home/web/a: Permission denied", "ProtectHome=", "{ProtectHome: {value: read-only,"),
    ("listen tcp :80: bind: permission denied", "CAP_NET_BIND_SERVICE", "AmbientCapabilities+"),
    ("adjtimex(0x8001) failed : Operation not permitted", "CAP_SYS_TIME", "AmbientCapabilities+"),
  ])
  func `a line points to a cause, and to what helps`(line: String, cause: String, remedy: String) throws {
    let found = try #require(try suspect(line))
    #expect(found.line == line)
    #expect(found.cause.contains(cause))
    #expect(found.remedy.contains(remedy))
  }

  @Test func `a restriction that is not in force is no suspect`() throws {
    let application = "sandbox: {preset: application}"
    #expect(try suspect("open /proc/stat: no such file or directory", keys: application) == nil)
    #expect(try suspect("Read-only file system", keys: "sandbox: {preset: none}\nuser: web") == nil)
    #expect(
      try suspect("Operation not permitted", keys: application)?.cause.contains("SystemCallFilter") == false)
  }

  @Test func `a dynamic user has a read-only file system without any preset`() throws {
    let found = try suspect("mkdir /srv/a: read-only file system", keys: "sandbox: {preset: none}")
    #expect(found?.remedy.hasPrefix("set `user: web` and `writes: [/srv/a]`") == true)
  }

  @Test func `a file in a shared directory gets no advice that cannot help`() throws {
    let found = try #require(try suspect(#"open() "/var/log/nginx.log" failed (30: Read-only file system)"#))
    #expect(found.remedy.hasPrefix("run `imagegen lab drill sandbox`"))
  }

  @Test func `a directive under unit gets no exception, which it would override`() throws {
    let keys = "sandbox: {preset: application}\nunit: {Service: {MemoryDenyWriteExecute: \"yes\"}}"
    let found = try suspect("mprotect failed", keys: keys)
    #expect(found?.remedy.hasPrefix("remove `unit.Service.MemoryDenyWriteExecute`") == true)
  }

  @Test func `the state is only unexecutable for a dynamic user on a recent systemd`() throws {
    let journal = ["sh: 1: /var/lib/web/hook: Permission denied"]
    let state = "state: {data: 1GiB}"
    let older = try makeSandbox(state, target: #"{distribution: debian, version: "12"}"#)
    #expect(
      SandboxSuspect(sandbox: try makeSandbox(state), journal: journal)?.remedy.contains("ExecPaths+") == true
    )
    #expect(SandboxSuspect(sandbox: try makeSandbox(state + "\nuser: web"), journal: journal) == nil)
    #expect(SandboxSuspect(sandbox: older, journal: journal) == nil)
  }

  @Test func `an exception that a dynamic user would cancel comes with a user`() throws {
    let advice = try makeSandbox().advice(lifting: try #require(Restriction.named("PrivateTmp")))
    #expect(advice.hasPrefix(#"set `user: web` and `sandbox: {except: {PrivateTmp: {value: "no","#))
  }

  @Test func `lifting the device policy also empties the list of devices`() throws {
    let sandbox = try makeSandbox("sandbox: {preset: network-controller}")
    let advice = sandbox.advice(lifting: try #require(Restriction.named("DevicePolicy")))
    #expect(advice.contains(#"DeviceAllow=: {value: "","#))
    #expect(advice.contains("DevicePolicy: {value: auto,"))
  }

  @Test func `only a device that the filter denies is added to it`() throws {
    let preset = "sandbox: {preset: network-controller}"
    let denied = try suspect("open /dev/fuse: operation not permitted", keys: preset)
    #expect(denied?.remedy.contains("DeviceAllow+: {value: /dev/fuse rw,") == true)
    let allowed = try suspect("ioctl /dev/net/tun: operation not permitted", keys: preset)
    #expect(allowed?.remedy.contains("DeviceAllow") == false)
  }

  @Test func `a removed device comes back without the other removed ones`() throws {
    let removal = "DeviceAllow-: {value: [/dev/kvm rw, /dev/net/tun rw], reason: test}"
    let keys = "sandbox: {preset: virtual-machine-manager, except: {\(removal)}}"
    let found = try suspect("open /dev/kvm: operation not permitted", keys: keys)
    #expect(found?.remedy.contains("{DeviceAllow-: {value: /dev/net/tun rw, reason: test}}") == true)
  }

  @Test(arguments: [
    "open /etc/web.conf: no such file or directory", "JIT enabled", "housekeepermissions failed",
    "12:00:01 connect /run/a.sock: permission denied",
  ])
  func `other lines point to nothing`(line: String) throws { #expect(try suspect(line) == nil) }
}
