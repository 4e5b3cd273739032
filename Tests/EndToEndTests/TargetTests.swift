import Host
import Requirements
import Testing

@testable import CommandLineKit
@testable import ImagegenCommands

/// Every option that names a place to write to, against every kind of place: no file that was there is lost.
@Suite struct TargetTests {
  /// An option that writes, and a command line with it.
  private struct Writer {
    let option: String
    /// `TARGET` is the place.
    let words: [String]
    /// What the option's value is followed by in the path that is written: a fleet's name.
    var below = ""
    var isFile = false
    /// Whether the command works on a place where nothing is yet.
    var creates = true
    /// Beginnings of paths that a command may change in its own work: state, and the link to what serves.
    var changes: [String] = []
    var output: String?
  }

  private static let image = ["--kernel", "kernel", "--modules", "modules/6.1.0"]
  private static let node = "plasmacloud/node01"

  /// A boot would take minutes: firmware that the profile rules out stops `prove` after it has opened the root.
  private static let writers: [Writer] =
    [
      Writer(option: "init DIR", words: ["init", "TARGET/lab"], below: "/lab"),
      Writer(option: "build --out", words: ["build", node, "--out", "TARGET"], below: "/plasmacloud"),
      Writer(
        option: "secrets --secrets", words: ["secrets", "plasmacloud", "--secrets", "TARGET"],
        below: "/plasmacloud", changes: [".lock"]),
      Writer(
        option: "secrets --release-key",
        words: ["secrets", "plasmacloud", "--release-key", "next", "--secrets", "TARGET"],
        below: "/plasmacloud", changes: [".lock"]),
      Writer(
        option: "lint --write-baseline",
        words: ["lint", "--write-baseline", "--baseline", "TARGET", "units"],
        isFile: true),
      Writer(option: "lint --fix", words: ["lint", "--fix", "TARGET"], isFile: true, creates: false),
      Writer(
        option: "serve --logs",
        words: [
          "serve", "--from", "pxe", "--segment", "230.0.0.1:4321", "--format", "json", "--logs", "TARGET",
        ],
        changes: ["dnsmasq.log", "http.log", "leases", "nginx"], output: "/dev/full"),
      Writer(
        option: "prove --to", words: ["prove", node, "--to", "TARGET", "--firmware", "bios"] + image,
        creates: false,
        changes: root),
      Writer(
        option: "prove --from", words: ["prove", node, "--from", "TARGET", "--firmware", "bios"],
        creates: false,
        changes: root),
      Writer(option: "publish --to", words: ["publish", node, "--to", "TARGET"] + image, changes: root),
    ]
    + [
      ["list"], ["collect"], ["rollback"], ["reports", "log"], ["disarm", node], ["installed", node],
      ["retire", node],
    ].map { words in
      Writer(
        option: "boot \(words[0]) --to", words: ["boot"] + words + ["--to", "TARGET"], creates: false,
        changes: root)
    }
  /// The digest of an empty file, which holds nothing to lose.
  private static let nothing = "e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855"
  private static let root = ["current", "state/"]

  private static let consent = "dry-run out pin secrets yes"
  private static let steps =
    consent + " allow-failed at-once canary confirm-within interrupt reboot skip together without"

  /// Options that write nothing, or say more about what another one writes.
  private static let others: [String: String] = [
    "": "color format help identity jobs profiles quiet version",
    // --app creates only files that are missing.
    "init": "backup domain USER@HOST app port secret nixos flake out secrets vm command build",
    "list": "NODE out secrets", "pin": "FLEET input missing out secrets",
    // They only add to a fleet; Tests/Fleet/Importing lets their writes fail.
    "import": "out secrets", "import csv": "FILE FLEET-DIR column dry-run out role secrets",
    "import discovered": "FLEET-DIR addresses disk dry-run from name out role secrets",
    "check": "NODE explain fail-on out secrets",
    "build": "NODE all boot-image installer kernel modules extra-files secrets signatures rebuild",
    "diff": "NODE against fail-on out secrets signatures",
    "lint": """
    PATH all baseline closed diff fail-on ignore name node out package root secrets security select \
    systemd-version user within pre-commit
    """,
    "review": "BASE HEAD fail-on out secrets", "lsp": "out secrets stdio",
    "explain": "CODE|KEY list out secrets",
    "graph": "NODE|PATH closed depth focus implied layout out root secrets stock user with",
    "simulate": """
    NODE|PATH bandwidth closed compare estimates fail firmware from matrix mode netboot nodes out recorded root \
    secrets serial stop systemd-version target user uuid with
    """,
    "bringup": "FLEET|NODE only out runbook secrets",
    // --ca-key creates only a file that is missing.
    "secrets": "FLEET ca ca-key check client new-keys out passphrase-file renew rotate second-store "
      + "start-anew step yes",
    // They write to the store as `secrets` does.
    "secrets set": "NAME ca-key from node out passphrase-file secrets yes",
    "secrets rename": "NAME NEW out secrets yes", "secrets remove": "NAME out secrets yes",
    "secrets rekey": "FLEET ca ca-key host-key out passphrase-file secrets",
    "secrets accept": "NAME out secrets",
    "secrets show": "NAME node out secrets",
    "secrets replace": "NAME node out secrets yes", "secrets restore": "NAME node replace-key " + steps,
    "secrets recover": "NAME node without " + consent, "secrets adopt": "FLEET node without " + consent,
    "operators": "out secrets", "operators add": "NAME FILE fleet out secrets",
    "operators remove": "NAME fleet out secrets", "operators list": "fleet out secrets",
    "operators key": "fleet out secrets",
    // --to needs Debian's root file system; Tests/Provisioning/Images tries its places.
    "image": "NODE allow-key dry-run expires installer mirror out secrets to wipe yes",
    "prove": "NODE accel firmware grub installer ipxe kernel loader modules out secrets server timeout",
    "publish": """
    NODE all dhcp dry-run grub installer ipxe kernel loader modules out require-proof secrets server \
    sign-cert sign-key uki discover http-port interface
    """,
    // It writes results as `build` does.
    "deploy": """
    NODE all canary confirm-within interrupt offline out pin reboot resume secrets secrets-only skip \
    together without yes allow-downgrade allow-failed at-once replace-key \
    dry-run variation no-start overwrite-kept rebuild restore start-empty \
    set-aside \
    signatures
    """,
    "install":
      "NODE again allow-key at-once expires from grub installer interrupt ipxe kernel kexec extra-files disk-key mirror "
      + "modules pin-reported wipe without "
      + consent,
    "remove": "NODE discard-secret " + consent,
    "eject": "NODE interrupt " + consent,
    "rollback": "NODE all fleet last replace-key " + steps,
    "upgrade": "NODE all fleet offline " + steps, "restart": "SERVICE NODE all fleet offline " + steps,
    "power": "out secrets", "power status": "NODE out pin secrets",
    "power on": "NODE boot from timeout " + consent, "power off": "NODE hard interrupt timeout " + consent,
    "power reset": "NODE boot from hard interrupt timeout " + consent,
    "history": "NODE all fleet out secrets",
    "status": "FLEET|NODE fail-on out secrets", "run": "NODE TASK all command fleet out secrets",
    "logs": "SERVICE NODE all fleet follow lines out secrets show-secrets since",
    "ssh": "NODE COMMAND out secrets", "exec": "SERVICE NODE COMMAND out secrets",
    "disk": "out secrets", "disk replace": "NODE DISK dry-run erase out secrets yes",
    "boot": "out secrets", "boot list": "out secrets", "boot collect": "out secrets",
    "boot rollback": "GENERATION out secrets", "boot reports": "LOG follow out secrets",
    "boot disarm": "NODE all out secrets", "boot installed": "NODE all out secrets",
    "boot retire": "NODE out secrets", "boot receive": "fleet only out secrets to",
    "boot arm": """
    NODE again all dhcp discover dry-run grub installer ipxe kernel loader mirror modules out require-proof secrets server \
    http-port interface \
    sign-cert sign-key to uki yes allow-key expires wipe interrupt
    """,
    // A lab writes to its own directory in the results, and to the cache.
    "lab": "out secrets", "lab up": "NODE from latency mirror out package preinstall secrets",
    "lab drill": "DRILL out secrets", "lab exec": "COMMAND on out secrets",
    "lab forward": "PORT NODE:PORT out secrets", "lab off": "NODE out secrets", "lab on": "NODE out secrets",
    "lab cut": "NODE out secrets", "lab mend": "NODE out secrets", "lab down": "NODE out secrets",
    "lab wire": "MILLISECONDS out secrets",
    "serve": "COMMAND address exec from interface localaddr out secrets segment", "schema": "out secrets",
    "completions": "SHELL out secrets", "man": "out secrets",
  ]

  @Test func `every option is known to write or not`() {
    let common = Set(Self.words(of: ""))
    for command in Tool.spec.allCommands {
      let all = Tool.spec.options(of: command).map { "--" + $0.long } + command.operands.map(\.name)
      let writing = Self.writers.map(\.option).filter { $0.hasPrefix(command.name + " ") }
        .map { String($0.dropFirst(command.name.count + 1)) }.filter { !$0.contains(" ") }
      let known = common.union(Self.words(of: command.name)).union(writing)
      #expect(Set(all).subtracting(known) == [], "\(command.name): say in this file whether it writes")
      #expect(
        Set(Self.words(of: command.name) + writing).subtracting(all) == [],
        "\(command.name) has no such option")
    }
  }

  private static func words(of command: String) -> [String] {
    (others[command] ?? "").split(whereSeparator: \.isWhitespace).map { word in
      word.allSatisfy { $0.isUppercase || "|@:-".contains($0) } ? String(word) : "--" + word
    }
  }

  // MARK: Places

  private enum Kind: String, CaseIterable {
    case absent, empty, own, foreign, profiles, secrets, link, readOnly, full, noRename, absentWithoutRename
  }

  @Test(.requires(.bindfs, .bootImage, .mounting))
  func `no command loses a file in any place that it is told to write to`() async throws {
    try await Workplace.with { place in
      try prepare(place)
      try await withThrowingTaskGroup(of: Void.self) { group in
        for (number, writer) in Self.writers.enumerated() {
          group.addTask {
            // What the command itself left in a place.
            let sample = "samples/\(number)/a.service"
            try HostFile.makeDirectories("\(place.folder)/samples/\(number)", mode: 0o755)
            if writer.creates {
              _ = try run(writer, on: sample, place)
            } else {
              try copySample(for: writer, sample, place)
            }
            for kind in Kind.allCases {
              try check(writer, kind, sample + writer.below, "cells/\(number)-\(kind)", place)
            }
          }
        }
        try await group.waitForAll()
      }
    }
  }

  private func prepare(_ place: Workplace) throws {
    try HostFile.makeDirectories(place.folder + "/modules/6.1.0/kernel", mode: 0o755)
    try HostFile.makeDirectories(place.folder + "/units", mode: 0o755)
    let unit = "[Unit]\nAfter=network-online.target\n[Service]\nExecStart=/bin/true\nRestart=always # up\n"
    for (path, text) in [
      ("kernel", "a kernel"), ("log", ""), ("modules/6.1.0/kernel/virtio_pci.ko", "a module"),
      ("modules/6.1.0/modules.dep", "kernel/virtio_pci.ko:\n"),
      ("modules/6.1.0/modules.builtin", "kernel/virtio_blk.ko\nkernel/virtio_net.ko\n"),
      ("units/a.service", unit),
    ] {
      try HostFile.write(Array(text.utf8), to: place.folder + "/" + path, mode: 0o644)
    }
    try HostFile.removeTree(place.profiles + "/examples")
    try place.require("secrets", "plasmacloud")
    try place.require("publish", Self.node, "--to", "pxe", "--kernel", "kernel", "--modules", "modules/6.1.0")
  }

  private func copySample(for writer: Writer, _ path: String, _ place: Workplace) throws {
    try place.copy(
      place.folder + (writer.isFile ? "/units/a.service" : "/pxe"), to: place.folder + "/" + path)
  }

  private func run(_ writer: Writer, on target: String, _ place: Workplace) throws -> Int32 {
    let words = writer.words.map { $0.replacing("TARGET", with: target) }
    return try place.run(words, into: writer.output ?? "/dev/null")
  }

  private func check(
    _ writer: Writer, _ kind: Kind, _ sample: String, _ cell: String, _ place: Workplace
  ) throws {
    let script = """
      set -eu
      kind=$1 sample=$2 cell=$3 below=$4 file=$5
      mkdir -p "$cell/target" "$cell/elsewhere"
      case $kind in readOnly|full) mount -t tmpfs -o size=64m tmpfs "$cell/target" ;; esac
      place=$cell/target/a.service$below
      mkdir -p "${place%/*}"
      foreign() {
        if [ "$file" = true ]; then echo "shopping list" >"$1"; else mkdir -p "$1/sub" && echo notes >"$1/sub/notes.txt"; fi
      }
      case $kind in
      empty) if [ "$file" = true ]; then : >"$place"; else mkdir -m 700 "$place"; fi ;;
      own|readOnly|full|noRename) if [ -e "$sample" ]; then cp -a "$sample" "$place"; fi ;;
      foreign) foreign "$place" ;;
      profiles) if [ "$file" = true ]; then cp profiles/plasmacloud/fleet.yaml "$place"
        else cp -a profiles/plasmacloud "$place"; fi ;;
      secrets) if [ "$file" = true ]; then cp secrets/plasmacloud/keys/release.key "$place"
        else cp -a secrets/plasmacloud "$place"; fi ;;
      link) foreign "$cell/elsewhere/it" && ln -s "$PWD/$cell/elsewhere/it" "$place" ;;
      esac
      case $kind in
      readOnly) mount -o remount,ro "$cell/target" ;;
      full) cat /dev/zero >"$cell/target/filler" 2>/dev/null || : ;;
      noRename|absentWithoutRename) mkdir "$cell/real" && mv "$cell/target" "$cell/real/it" && mkdir "$cell/target"
        bindfs "$cell/real/it" "$cell/target" ;;
      esac
      """
    let made = try HostProgram.run(
      ["sh", "-c", script, "sh", kind.rawValue, sample, cell, writer.below, "\(writer.isFile)"],
      directory: place.folder)
    defer {
      if [.readOnly, .full, .noRename, .absentWithoutRename].contains(kind) {
        _ = try? HostProgram.run(["umount", "-l", "\(place.folder)/\(cell)/target"])
      }
    }
    try #require(made.status == 0, "\(String(decoding: made.errors, as: UTF8.self))")
    let before = try files(cell, place)
    let status = try run(writer, on: cell + "/target/a.service", place)
    let after = try files(cell, place)
    let name: Comment = "\(writer.option), \(kind)"

    let own = "target/a.service\(writer.below)/"
    for (path, content) in before
    where content != Self.nothing && !(writer.changes.contains { path.hasPrefix(own + $0) }) {
      // What these write is about this place: fixes of a unit, and a baseline with paths relative to it.
      if ["lint --fix", "lint --write-baseline"].contains(writer.option), path == "target/a.service",
        [.own, .noRename].contains(kind) || writer.option == "lint --fix"
      {
        #expect(after[path] != nil, "\(path) is lost: \(name)")
      } else {
        #expect(after[path] == content, "\(path) is lost: \(name)")
      }
    }
    switch kind {
    case .absent, .empty, .absentWithoutRename:
      if writer.creates, writer.output == nil { #expect(status == 0, name) }
    case .foreign, .profiles, .secrets:
      // Secrets are where secrets belong, and any text may be linted.
      if writer.option == "lint --fix" || kind == .secrets && writer.option.hasPrefix("secrets ") { break }
      #expect(status != 0, name)
      #expect(Set(after.keys).subtracting(before.keys) == [], "half done: \(name)")
    case .noRename:
      // Only results are exchanged, which this file system cannot do.
      if writer.option == "build --out" { #expect(status == 3, name) }
    case .own, .link, .readOnly, .full: break
    }
  }

  /// Every file and link below a directory, with its digest or target.
  private func files(_ folder: String, _ place: Workplace) throws -> [String: String] {
    let script = """
      cd "$1" && find target elsewhere -type f ! -name filler -exec sha256sum {} + &&
        find target elsewhere -type l -printf '%l  %p\\n'
      """
    let result = try HostProgram.run(["sh", "-c", script, "sh", folder], directory: place.folder)
    try #require(result.status == 0, "\(String(decoding: result.errors, as: UTF8.self))")
    var files: [String: String] = [:]
    for line in String(decoding: result.output, as: UTF8.self).split(separator: "\n") {
      guard let gap = line.firstRange(of: "  ") else { continue }
      files[String(line[gap.upperBound...])] = String(line[..<gap.lowerBound])
    }
    return files
  }
}
