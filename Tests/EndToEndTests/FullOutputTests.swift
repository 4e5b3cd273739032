import Host
import Requirements
import Testing

@testable import CommandLineKit
@testable import ImagegenCommands

/// A result that cannot be written is no success.
@Suite struct FullOutputTests {
  /// What each command prints, one line for each way in which it does; none for commands that print only help.
  private static let prints: [String: [String]] = [
    "init": [], "prove": [], "serve": [], "pin": [], "lsp": [],
    // It needs a repository; Tests/Units/Review has one.
    "review": [],
    // It needs Debian's root file system; Tests/Provisioning/Images has one.
    "image": [],
    // They ask nodes; the lab's tests have some.
    "status": [], "history": [], "rollback": [], "run": [], "logs": [], "ssh": [], "exec": [],
    "disk": [], "disk replace": [], "install": [], "remove": [], "eject": [], "secrets restore": [],
    "secrets recover": [],
    "power": [], "power status": [], "power on": [], "power off": [], "power reset": [],
    "secrets adopt": [],
    "upgrade": ["plasmacloud/node01 --offline"], "restart": ["iam plasmacloud/node01 --offline"],
    "deploy": ["plasmacloud/node01 --offline", "plasmacloud/node01 --offline --format json"],
    "check": ["--format json", "--explain plasmacloud/node01", "--explain plasmacloud/node01 --format json"],
    "build": ["plasmacloud/node01 --format json"],
    "diff": ["plasmacloud/node01", "plasmacloud/node01 --format json"],
    "lint": [
      "units --format json", "units --format sarif", "units --format github", "units --format junit",
      "units --security", "units --diff", "pxe --format json",
    ],
    "import": [], "import csv": ["nodes.csv profiles/plasmacloud --format json"],
    "import discovered": ["profiles/plasmacloud --from pxe --format json"],
    "list": ["", "--format json"],
    "explain": ["FL031", "FL031 --format json"],
    "graph": ["units", "units --format json", "units --format svg"],
    "simulate": [
      "units", "units --format json", "units --matrix", "units --stop",
      "--netboot --from pxe plasmacloud/node01",
    ],
    "bringup": ["plasmacloud", "plasmacloud --format json", "plasmacloud --runbook"],
    "secrets": ["--check plasmacloud --format json"],
    "operators": [], "operators list": ["--fleet plasmacloud --format json"], "operators add": [],
    "operators remove": [],
    "secrets set": [], "secrets replace": [], "secrets rename": [], "secrets remove": [], "secrets rekey": [],
    "secrets accept": [],
    // They need a store; Tests/Fleet/Stores has one.
    "operators key": [], "secrets show": [],
    "publish": [], "boot list": ["--to pxe", "--to pxe --format json"],
    "boot": [], "boot arm": [], "boot disarm": [], "boot installed": [], "boot reports": [],
    "boot retire": [],
    "boot rollback": [], "boot collect": [],
    // It answers a client; Tests/Netboot/BootServer cuts its connection.
    "boot receive": [],
    "lab": [], "lab up": [], "lab drill": [], "lab exec": [], "lab forward": [], "lab off": [], "lab on": [],
    "lab cut": [], "lab mend": [], "lab wire": [], "lab down": ["--format json"],
    "schema": [""], "completions": ["bash"], "man": [""],
  ]

  @Test(.requires(.bootImage)) func `a command fails if its output cannot be written`() throws {
    try Workplace.with { place in
      try HostFile.makeDirectories(place.folder + "/modules/6.1.0/kernel", mode: 0o755)
      try HostFile.makeDirectories(place.folder + "/units", mode: 0o755)
      for (path, text) in [
        ("kernel", "a kernel"), ("modules/6.1.0/kernel/virtio_pci.ko", "a module"),
        ("modules/6.1.0/modules.dep", "kernel/virtio_pci.ko:\n"),
        ("modules/6.1.0/modules.builtin", "kernel/virtio_blk.ko\nkernel/virtio_net.ko\n"),
        ("nodes.csv", "Name\nnode01\n"),
        ("units/multi-user.target", "[Unit]\nWants=a.service\n"),
        ("units/a.service", "[Service]\nExecStart=/bin/true\nNice=5 # low\n"),
      ] {
        try HostFile.write(Array(text.utf8), to: place.folder + "/" + path, mode: 0o644)
      }
      try place.require(
        "publish", "plasmacloud/node01", "--to", "pxe", "--kernel", "kernel", "--modules", "modules/6.1.0")
      for command in Tool.spec.allCommands {
        let ways = try #require(Self.prints[command.name], "say in this file what \(command.name) prints")
        for way in ways + ["--help"] {
          let words = (command.name + " " + way).split(separator: " ").map(String.init)
          #expect(try !place.run(words).output.isEmpty, "\(words) prints nothing")
          let result = try HostProgram.run(
            ["sh", "-c", "exec \"$@\" >/dev/full", "sh", place.program] + words, directory: place.folder)
          #expect(result.status == 3, "\(words)")
          let errors = String(decoding: result.errors, as: UTF8.self)
          #expect(
            errors.contains("cannot write to standard output: No space left on device"), "\(words): \(errors)"
          )
        }
      }
    }
  }

  /// Files get the lowest free number: what is printed must not go into one of them.
  @Test func `a closed standard output is no file of a build`() throws {
    try Workplace.with { place in
      let words = ["build", "plasmacloud/node01", "--format", "json"]
      let run = { (end: String) in
        try HostProgram.run(
          ["sh", "-c", "exec \"$@\" \(end)", "sh", place.program] + words, directory: place.folder
        ).status
      }
      #expect(try run(">/dev/null") == 0)
      let before = try Fingerprint.of(place.out)
      #expect(try run(">&-") == 3)
      #expect(Fingerprint.difference(before, try Fingerprint.of(place.out)) == nil)
    }
  }
}
