import Encodings
import Host
import Requirements
import Testing

/// A disk is wiped once for each time that an operator asked for it.
@Suite struct WipingTests {
  @Test func `no history of eight steps wipes a disk that nobody wants wiped`() {
    let found = WipingModel.shortestWrongWipe(by: .today, steps: 8)
    #expect(found.history == nil, "\(found.history?.map(\.rawValue) ?? [])")
    #expect(found.states > 10_000)
  }

  @Test func `with the last nonce alone on the disk, a forgotten order wipes it`() throws {
    let found = WipingModel.shortestWrongWipe(by: .ofLastNonceAlone, steps: 8)
    #expect(try #require(found.history).count <= 4)
  }

  @Test(.requires(.bootImage, .cpio, .nix, .zstd))
  func `published roots, the boot image and the guard before disko do what the model does`()
    async throws
  {
    try await Workplace.with { place in
      let programs = try Self.prepare(place)
      try await withThrowingTaskGroup(of: Void.self) { group in
        for (number, row) in WipingCase.all.enumerated() {
          group.addTask {
            var scene = try WipingScene(place, "cells/\(number)", programs)
            var model = WipingModel()
            for step in row.steps {
              let before = model.mark?.number
              _ = model.take(step, by: .today)
              if let isGiven = try scene.take(step) {
                #expect(isGiven == (model.mark?.number != before), "\(row.testDescription) at \(step)")
              }
            }
            #expect(scene.publish == row.publish, "\(row.testDescription): publish")
            #expect(scene.image == row.image, "\(row.testDescription): image")
            #expect(scene.guardian == row.guardian, "\(row.testDescription): guard before disko")
          }
        }
        try await group.waitForAll()
      }
    }
  }

  /// Publishes a fleet and a copy of it with the same machines, and takes from the results what machines run.
  private static func prepare(_ place: Workplace) throws -> [String: WipingMachine.Programs] {
    try HostFile.removeTree(place.profiles + "/examples")
    try place.copy(place.profiles + "/plasmacloud", to: place.profiles + "/staging")
    try place.edit("profiles/staging/fleet.yaml", "name: plasmacloud", "name: staging")
    try HostFile.makeDirectories(place.folder + "/modules/6.1.0", mode: 0o755)
    for (path, text) in [
      ("kernel", "a kernel"), ("modules/6.1.0/modules.dep", ""),
      ("modules/6.1.0/modules.builtin", "kernel/virtio_pci.ko\nkernel/virtio_blk.ko\nkernel/virtio_net.ko\n"),
    ] { try HostFile.write(Array(text.utf8), to: place.folder + "/" + path, mode: 0o644) }
    var programs: [String: WipingMachine.Programs] = [:]
    for fleet in ["plasmacloud", "staging"] {
      try place.require("build", fleet + "/node01")
      try WipingScene.publish(place, fleet, to: "roots/" + fleet)
      // `  http PATH  BYTES` for each file that the machine loads.
      let boot = try place.require("simulate", "--netboot", "--from", "roots/" + fleet, "node01").output
      let archives = boot.split(separator: " ").map(String.init).filter { $0.hasSuffix(".cpio") }
      #expect(archives.count == 2)
      let image = place.folder + "/images/" + fleet
      try HostFile.makeDirectories(image, mode: 0o755)
      for archive in archives {
        let unpack = "zstd -q -d -c -f < \"$1\" | cpio --quiet -i -d -m -u"
        let done = try HostProgram.run(
          ["sh", "-c", unpack, "sh", "\(place.folder)/roots/\(fleet)/\(archive)"], directory: image)
        try #require(done.status == 0, "\(String(decoding: done.errors, as: UTF8.self))")
      }
      programs[fleet] = WipingMachine.Programs(
        image: image, flake: try WipingMachine.Flake("\(place.out)/\(fleet)", node: "node01"))
    }
    return programs
  }

  @Test(.requires(.rootOrNamespaces, .systemd))
  func `an installed node takes neither old releases nor those of others`() throws {
    try Workplace.with { place in
      try HostFile.removeTree(place.profiles + "/examples")
      try place.require("secrets", "unibus")
      let bundle = { (fleet: String, node: String, sequence: String) in
        try place.require("build", fleet + "/" + node)
        let built = "\(place.out)/\(fleet)/\(node)"
        let copy = "\(place.folder)/\(fleet)-\(node)-\(sequence)"
        try place.copy(built, to: copy)
        return ["\(copy)/bundle/\(node)-0.1.0.tar", "--secrets", copy + "/extra-files"]
      }
      var releases: [WipingCase.Release: [String]] = [.old: try bundle("unibus", "homer", "1")]
      try place.edit("profiles/unibus/fleet.yaml", "sequence: 1", "sequence: 2")
      let present = try bundle("unibus", "homer", "2")
      releases[.ofOtherNode] = try bundle("unibus", "magnus", "2")
      try place.copy(place.profiles + "/unibus", to: place.profiles + "/copy")
      try place.copy(place.secrets + "/unibus", to: place.secrets + "/copy")
      try place.edit("profiles/copy/fleet.yaml", "name: unibus", "name: copy")
      releases[.ofCopiedFleet] = try bundle("copy", "homer", "2")

      let node = try NodeRoot(place.folder + "/root", keys: [place.secrets + "/unibus/keys/release.pub"])
      let installed = try node.install(["install", "--no-start"] + present)
      try #require(installed.status == 0, "\(installed.errors)")
      let before = try Fingerprint.of(node.root)
      var asked: Set<WipingCase.Release> = []
      for row in WipingCase.all {
        switch row.node {
        case .doesNotAsk(let reason): #expect(!reason.isEmpty, "\(row.testDescription)")
        case .refuses(let release, let status):
          guard asked.insert(release).inserted else { continue }
          let outcome = try node.install(["install", "--no-start"] + (releases[release] ?? []))
          #expect(outcome.status == status, "\(row.testDescription): \(outcome.errors)")
        }
      }
      #expect(asked.count == WipingCase.Release.allCases.count)
      #expect(Fingerprint.difference(try Fingerprint.of(node.root), before) == nil)
      #expect(try node.install(["check"] + present).status == 0)
    }
  }
}

/// Boot servers' roots, and a machine that starts from them.
private struct WipingScene {
  private let place: Workplace
  private let folder: String
  private let machine: WipingMachine
  private var log = ""
  /// What the parts did, as in the table.
  private(set) var publish: [WipingCase.Order] = []
  private(set) var image: [Bool] = []
  private(set) var guardian: [Bool] = []

  private static let node = "node01"

  /// - Parameter folder: Relative to the place.
  init(_ place: Workplace, _ folder: String, _ programs: [String: WipingMachine.Programs]) throws {
    self.place = place
    self.folder = folder
    machine = try WipingMachine("\(place.folder)/\(folder)/machine", programs: programs)
    for (name, fleet) in [("main", "plasmacloud"), ("second", "plasmacloud"), ("copy", "staging")] {
      try Self.copy(place, "roots/" + fleet, to: folder + "/" + name)
    }
  }

  static func publish(_ place: Workplace, _ fleet: String, to root: String) throws {
    try run(["publish"], in: place, fleet: fleet, root: root)
  }

  private static func arm(_ place: Workplace, _ fleet: String, to root: String) throws {
    try run(["boot", "arm", "--yes"], in: place, fleet: fleet, root: root)
  }

  private static func run(_ command: [String], in place: Workplace, fleet: String, root: String) throws {
    let outcome = try place.run(
      command + ["\(fleet)/\(node)", "--to", root, "--kernel", "kernel", "--modules", "modules/6.1.0"])
    try #require(outcome.status == 0, "\(outcome.errors)")
  }

  /// Copies a root. Files of the store never change, and get a second name.
  private static func copy(_ place: Workplace, _ root: String, to target: String) throws {
    let script = """
      rm -rf "$2" && mkdir -p "$2" && cp -al "$1/store" "$2/" && cp -a "$1/generations" "$1/state" "$1/current" "$2/"
      """
    let done = try HostProgram.run(["sh", "-c", script, "sh", root, target], directory: place.folder)
    try #require(done.status == 0, "\(String(decoding: done.errors, as: UTF8.self))")
  }

  /// Whether the disk was given; `nil` for steps in which nobody asks for it.
  mutating func take(_ step: WipingModel.Step) throws -> Bool? {
    let main = folder + "/main"
    switch step {
    case .arm: try Self.arm(place, "plasmacloud", to: main)
    case .armAtSecondServer: try Self.arm(place, "plasmacloud", to: folder + "/second")
    case .armInCopiedFleet: try Self.arm(place, "staging", to: folder + "/copy")
    case .disarm: try place.require("boot", "disarm", Self.node, "--to", main)
    case .rollBack: try place.require("boot", "rollback", "--to", main)
    case .backUp: try Self.copy(place, main, to: folder + "/saved")
    case .restore: try Self.copy(place, folder + "/saved", to: main)
    case .readReports:
      try HostFile.write(Array(log.utf8), to: "\(place.folder)/\(folder)/log", mode: 0o644)
      try place.require("boot", "reports", folder + "/log", "--to", main)
    case .finish: try finish("plasmacloud", isReported: true)
    case .replaceDisk: try machine.replaceDisk()
    case .swapDisk: try machine.swapDisk()
    case .boot, .losePower, .loseReport: return try boot("main", "plasmacloud", step)
    case .bootFromSecondServer: return try boot("second", "plasmacloud", .loseReport)
    case .bootInCopiedFleet: return try boot("copy", "staging", .loseReport)
    case .installByHand:
      guardian.append(try machine.runDisko(as: "plasmacloud", isBooted: false))
      return guardian.last
    }
    return nil
  }

  private mutating func boot(_ root: String, _ fleet: String, _ step: WipingModel.Step) throws -> Bool {
    let boot = try place.require("simulate", "--netboot", "--from", "\(folder)/\(root)", Self.node).output
    let lines = boot.split(separator: "\n").map(String.init)
    guard let line = lines.first(where: { $0.hasPrefix("  kernel ") })?.dropFirst(2) else {
      #expect(lines.contains("boots from its disk"), "\(boot)")
      publish.append(.disk)
      image.append(false)
      guardian.append(false)
      return false
    }
    publish.append(line.contains("imagegen.nonce=") ? .wipe : .image)
    try machine.start(String(line), as: fleet)
    try takeLog(isReported: step == .boot)
    image.append(try machine.asksImage(as: fleet))
    let isWiped = try machine.runDisko(as: fleet, isBooted: true)
    guardian.append(isWiped)
    if isWiped, step != .losePower {
      try finish(fleet, isReported: step == .boot)
      #expect(try !machine.runDisko(as: fleet, isBooted: true), "a second time in the same boot")
    }
    return isWiped
  }

  private mutating func finish(_ fleet: String, isReported: Bool) throws {
    try machine.finish(as: fleet)
    try takeLog(isReported: isReported)
  }

  /// What the machine told, in the log of the server that it told it to.
  private mutating func takeLog(isReported: Bool) throws {
    let told = try machine.takeLog()
    if isReported { log += told }
  }
}
