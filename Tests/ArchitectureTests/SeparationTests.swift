import Testing

/// Work that has one place, which layers alone do not say.
@Suite struct SeparationTests {
  @Test func `making a system needs nothing of serving it`() throws {
    let serving = Set(try Checkout.folders("Sources/Netboot") + ["BootImages", "NetbootEmission"])
    let files = try Checkout.files(below: "Sources/Output/DebianInstallation", ending: [".swift"])
    #expect(!files.isEmpty)
    for file in files {
      let imported = SwiftText(upToLastImport: try Checkout.text(file)).imports
      #expect(serving.isDisjoint(with: imported), "\(file)")
    }
  }

  @Test func `a rollout and an installation each ask in one place which system a node has`() throws {
    let files = try ["Sources/Rollout", "Sources/Provisioning/MachineInstallation"].flatMap {
      try Checkout.files(below: $0, ending: [".swift"]).sorted()
    }
    let asking = try files.flatMap { file in
      try Checkout.text(file).ranges(of: "isNixOS").map { _ in file.split(separator: "/").last }
    }
    #expect(asking == ["NodeSystem.swift", "InstallMethod.swift"])
  }

  @Test func `one module names QEMU and builds its arguments`() throws {
    let words = ["qemu-system-", "-fw_cfg", "virtio-net-pci", "virtio-blk-pci", "if=pflash"]
    var modules: Set<String> = []
    for file in try Checkout.files(below: "Sources", ending: [".swift", ".sh"]) {
      let text = try Checkout.text(file)
      guard words.contains(where: { text.contains($0) }) else { continue }
      modules.insert(String(file.split(separator: "/")[2]))
    }
    // The linter has QEMU in a list of programs that compile code while they run.
    #expect(modules.subtracting(["UnitLint"]) == ["NetbootEmission"])
  }
}
