import Diagnostics
import Host
import Requirements
import Testing

/// `writes`, carried out by systemd-tmpfiles and by the unit's own commands.
@Suite struct WrittenDirectoryTests {
  private static let service = """
    user: daemon
    writes: [/srv/there, /srv/new, /srv/new/a/b, /var/log]
    working-directory: /srv/new/jobs
    """

  private static let expected = """
    /srv/there 755 root
    /srv/new 750 daemon
    /srv/new/a 750 daemon
    /srv/new/a/b 750 daemon
    /srv/new/jobs 750 daemon
    /var/log 755 root

    """

  /// Runs commands twice where /srv and /var/log are empty, and lists the directories.
  private func directories(after commands: String, input: String = "") throws -> String {
    let script = """
      set -eu
      input=$(cat)
      for folder in /srv /var/log; do mount -t tmpfs -o mode=755 none $folder; done
      mkdir -m 755 /srv/there
      for round in 1 2; do
      \(commands)
      done
      stat -c '%n %a %U' /srv/there /srv/new /srv/new/a /srv/new/a/b /srv/new/jobs /var/log
      """
    let result = try HostProgram.run(
      ["unshare", "--mount", "--propagation", "private", "sh", "-c", script], input: Array(input.utf8))
    #expect(String(decoding: result.errors, as: UTF8.self) == "")
    return String(decoding: result.output, as: UTF8.self)
  }

  @Test(.requires(.mounting, .systemd))
  func `systemd-tmpfiles creates a directory and takes none over`() throws {
    let lines = try #require(
      try TextFleet(service: Self.service).outputs["files/etc/tmpfiles.d/imagegen.conf"])
    let found = try directories(after: #"echo "$input" | systemd-tmpfiles --create -"#, input: lines)
    #expect(found == Self.expected)
  }

  @Test(
    .requires(.mounting),
    arguments: ["{distribution: ubuntu, version: '22.04'}", "{distribution: debian, version: '11'}"])
  func `the unit does the same where systemd may be older than 252`(target: String) throws {
    let fleet = try TextFleet(service: Self.service, node: "target: " + target)
    #expect(fleet.codes == [])
    #expect(fleet.outputs["files/etc/tmpfiles.d/imagegen.conf"] == nil)
    let lines = try #require(fleet.outputs["units/app.service"]).split(separator: "\n")
    #expect(lines.contains("ReadWritePaths=-/srv/new") && lines.contains("WorkingDirectory=-/srv/new/jobs"))
    // A shell reads systemd's quotes alike, but escapes `$` in another way.
    let commands = lines.filter { $0.hasPrefix("ExecStartPre=+") }.map {
      $0.drop { $0 != "/" }.replacing("$$", with: "\\$")
    }
    #expect(try directories(after: commands.joined(separator: "\n")) == Self.expected)
  }

  @Test(arguments: [
    "user: app\nwrites: [/srv/app]\nfiles: {a: {path: /srv/app/a, owner: app, text: x}}",
    "user: app\nwrites: [/etc/app]\nfiles: {a: {text: x}}",
    "user: app\nwrites: [/etc/imagegen]",
    "user: app\nstate: {data: 1GiB}\nfiles: {a: {path: /var/lib/app/a, owner: app, text: x}}",
    "state: {data: 1GiB}\nenvironment-file: {path: /var/lib/app/env, entries: {A: b}}",
  ])
  func `a file that cannot be installed in a service's directory is refused`(service: String) throws {
    #expect(try TextFleet(service: service).codes == ["PR099"])
  }

  @Test(arguments: [
    "user: app\nwrites: [/etc, /srv/app]\nfiles: {a: {path: /srv/application/a, owner: app, text: x}}",
    "user: app\nwrites: [/etc/app/a.conf]\nfiles: {a: {owner: app, text: x}}",
    "user: root\nwrites: [/srv/app]\nfiles: {a: {path: /srv/app/a, text: x}}",
    "user: app\nstate: {data: 1GiB}\nfiles: {a: {path: /var/lib/app/a, text: x}}",
  ])
  func `other files are accepted`(service: String) throws {
    #expect(try TextFleet(service: service).codes == [])
  }
}
