import Bundles
import Host
import InstallerCalls
import Requirements
import Testing

/// The ordinary things that the checks of a node must accept. Tests/Node/Loader has those of libraries.
@Suite(.requires(.openSSL)) struct OrdinaryInputTests {
  private typealias Change = (Demo, inout BundleDraft) throws -> Void

  @Test(arguments: [
    "ExecStart=/bin/sh ${STATE_DIRECTORY} ${CREDENTIALS_DIRECTORY}/key", "ExecReload=/bin/sh ${MAINPID}",
    "ExecStart=/bin/sh -c 'echo $${OF_THE_SHELL}'",
    "Environment=\"A=one two\" B=2\nExecStart=/bin/sh ${A} ${B}",
    "ExecStart=\"/opt/demo/my tools/run\"", "ExecStart=sh", "ExecStart=shipped", "ExecStart=/opt/%i/run",
    "ExecStart=\nExecStart=+@/bin/sh name", "ExecStartPre=-/opt/optional", "ExecPaths=/usr/lib",
    "ExecStart=/home/tools/run", "ExecStart=/opt/demo/data/deep/run", "ExecStart=/bin/sh \\\n\t-c true",
    "Environment=LD_SDK_KEY=1", "Environment=\"NOTE=no LD_PRELOAD=here\"",
    "Environment=LD_LIBRARY_PATH=/opt/demo/lib",
    "EnvironmentFile=-/etc/default/none", "EnvironmentFile=/etc/demo/%i.env", "EnvironmentFile=",
    "EnvironmentFile=/opt/demo/settings\nExecStart=/bin/sh ${LEVEL}", "EnvironmentFile=/opt/demo/data/1",
    "EnvironmentFile=/etc/os-release\nExecStart=/bin/sh ${ID}", "User=root", "User=1234", "User=%i",
    "User=fresh\nDynamicUser=yes", "[Unit]\nDescription=Café",
    "[Unit]\nWants=none.service\nAfter=none.service",
    "[Unit]\nRequires=ssh.service demo.service srv.mount getty@tty1.service\nAfter=demo.service",
  ])
  func `a unit may have ordinary lines`(lines: String) throws {
    try expectAccepted { demo, draft in
      try demo.put("", at: "home/tools/run")
      for path in ["opt/demo/my tools/run", "usr/local/bin/shipped"] {
        draft.add(path, "#!/bin/sh\n", .program, mode: 0o755)
      }
      draft.add("opt/demo/settings", "LEVEL=1\n", .data)
      draft.add("etc/systemd/system/x.service", "[Service]\n\(lines)\n", .unit)
    }
  }

  @Test(arguments: [
    "#! /bin/sh", "#!/bin/sh\t-e", "#!/usr/bin/env sh", "#!/usr/bin/env -S sh -e", "#!/usr/bin/env -S A=1 sh",
    "#!/usr/bin/env demo", "#!/opt/demo/bin/demo",
  ])
  func `a script may have an ordinary first line`(line: String) throws {
    try expectAccepted { demo, draft in
      try demo.put("", at: "usr/bin/env")
      draft.add("opt/demo/x", line + "\n", .program, mode: 0o755)
      draft.add(
        "etc/systemd/system/x.service",
        "[Service]\nEnvironment=PATH=/opt/demo/bin:/bin\nExecStart=/opt/demo/x\n", .unit)
    }
  }

  @Test(arguments: [
    ("opt/demo/README", "Usage: demo <FILE>"), ("opt/demo/index.html", "<HTML>"),
    ("opt/demo/index.bin", "\0<ABC>"), ("opt/demo/config.xml", "<SERVER>\n  <PORT>80</PORT>\n</SERVER>\n"),
    ("opt/demo/LICENSE.txt", "Copyright <YEAR>"), ("opt/demo/LICENSE-2.0", "Copyright <YEAR>"),
    ("opt/demo/README.Debian", "Usage: demo <FILE>"), ("opt/demo/COPYING.LESSER", "Copyright <YEAR>"),
    ("opt/demo/demo.conf", "  # listen <ADDRESS>\n"),
    ("etc/systemd/system/demo.service.d/20.conf", "[Service]\nExecStop=/bin/sh ${PORT} ${EXIT_CODE}\n"),
  ])
  func `a bundle may have ordinary files`(path: String, text: String) throws {
    try expectAccepted { _, draft in draft.add(path, text, .configuration) }
  }

  @Test(arguments: [
    ("etc/os-release", "ID='debian'\r\nVERSION_ID=\"13.1\"\r\n"), ("etc/imagegen/node", "unibus/magnus"),
    ("etc/passwd", "# A comment\n+::::::\ndemo:x:990:990:Zoë,,,:/:\n"), ("opt/demo/notes", "of the operator"),
    ("etc/systemd/system/ssh.service.d/own.conf", "[Service]\n"),
    ("var/lib/other/data", "of another program"),
  ])
  func `a host may have ordinary files`(path: String, text: String) throws {
    try expectAccepted { demo, _ in try demo.put(text, at: path) }
  }

  @Test func `requirements that the host meets are accepted`() throws {
    try expectAccepted { demo, draft in
      try demo.put("", at: "usr/lib/tool")
      try HostFile.link(demo.root + "/bin/tool", to: "/usr/lib/tool")
      try demo.put("1", at: "proc/sys/net/ipv4/ip_forward")
      try demo.put("kernel/fs/overlay.ko\n", at: "lib/modules/magnus/modules.builtin")
      draft.manifest.commands = ["tool", "/bin/tool"]
      draft.manifest.kernelModules = ["overlay"]
      draft.manifest.kernelSettings = ["net.ipv4.ip_forward"]
      draft.manifest.spaces = [.init(path: "var/lib/not/yet", bytes: 1 << 20)]
      draft.manifest.users.append(.init(name: "fresh", isMade: true))
    }
  }

  @Test func `a listener on the loopback interface leaves the port free on other addresses`() throws {
    try expectAccepted { demo, draft in
      let row = "0: 3500007F:0035 00000000:0000 0A 00000000:00000000 00:00000000 00000000 0 0 7 1\n"
      try demo.put("sl local_address\n" + row, at: "proc/1/net/tcp")
      try demo.put("|-- 10.0.0.1\n/32 host LOCAL\n", at: "proc/1/net/fib_trie")
      try HostFile.link(demo.root + "/proc/self", to: "1")
      draft.manifest.ports = [.init(transport: "tcp", number: 53, address: "10.0.0.1", unit: "demo.service")]
    }
  }

  private func expectAccepted(_ change: Change) throws {
    try Demo.with { demo in
      var draft = Demo.draft(1, hasTree: true)
      draft.manifest.hasStrictLibrarySearch = true
      try change(demo, &draft)
      let calls = LabCalls()
      calls.running = demo.root
      calls.answer = { _ in NodeRun(status: 2, output: []) }
      let bundle = try demo.write(draft.bytes(demo.signer), "ordinary")
      let outcome = demo.run("check", bundle, "--secrets", demo.secrets, calls: calls, root: "/")
      #expect(outcome.status == 0 && outcome.errors.isEmpty, "\(outcome.errors)")
    }
  }
}
