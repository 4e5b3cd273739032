import Diagnostics
import DiskPlanning
import Encodings
import FleetModel
import Host
import Requirements
import SeededRandom
import Testing

@testable import DebianInstallation
@testable import NixEmission

/// Random layouts with further disks: the planner refuses them, or Debian's script and disko's file use each device once,
/// and for the same thing.
@Suite struct LayoutPropertyTests {
  /// What is made on each device: `table`, a format, `swap`, `luks`, or `member of NAME`. A second use is a second entry.
  private typealias Uses = [String: [String]]

  private static func layout(_ random: inout SeededGenerator) -> String {
    func any(_ choices: [String]) -> String { choices[random.below(choices.count)] }
    let kind: String = any(["single-ext4", "lvm", "lvm", "mirror", "btrfs", "custom", "custom"])
    var others: [String] = []
    for name in ["a", "a-b", "c"].prefix(1 + random.below(3)) {
      let content: String = any([
        "format: ext4, mount: /\(name)", "format: xfs, mount: /\(name)", "format: btrfs, mount: /\(name)",
        "format: vfat",
        "swap: true", "luks: {secret: disk, format: ext4, mount: /\(name)}", "group: pool", "array: data",
        "format: btrfs, mount: /\(name), devices: [/dev/disk/by-partlabel/disk-\(any(["c-c", "a-b-c", "main-pv"]))]",
      ])
      let volume: String = any(["c", "b-c"])
      let inner: String =
        kind == "custom"
        ? "partitions: {\(volume): {size: rest\(random.chance(85) ? ", " + content : "")}}"
        : "volumes: {\(volume): {size: rest, mount: /v\(name)}}"
      let keys: String = any([
        "", content, content, inner, inner, random.chance(25) ? content + ", " + inner : inner,
      ])
      others.append(
        "\(name): {device: /dev/disk/by-id/virtio-\(name), size: 20GiB\(keys.isEmpty ? "" : ", " + keys)"
          + (random.chance(25) ? ", keep: true}" : "}"))
    }
    let hasArray: Bool = others.joined().contains("array:")
    let own: String =
      switch kind {
      case "custom":
        "partitions: {ESP: {size: 512MiB, type: esp, format: vfat, mount: /boot/efi}, "
          + (hasArray ? "md: {size: 1GiB, array: data}, " : "") + "pv: {size: rest, group: pool}}, "
          + "groups: {pool: {root: {size: rest, format: ext4, mount: /}}}"
          + (hasArray ? ", arrays: {data: {level: raid1, format: ext4, mount: /md}}" : "")
      case "btrfs": "volumes: {root: shared}" + (random.chance(50) ? ", raid: raid1" : "")
      default: "volumes: {root: rest}" + (random.chance(25) ? ", encryption: {secret: disk}" : "")
      }
    return
      "{layout: \(kind), device: /dev/disk/by-id/virtio-main, size: 20GiB, \(own), disks: {\(others.joined(separator: ", "))}}"
  }

  /// The uses, and the disks that are erased whatever they hold.
  private func read(script: String) -> (uses: Uses, erased: Set<String>) {
    var (uses, erased): (Uses, Set<String>) = ([:], [])
    var places: [String: String] = [:]
    for line in script.split(separator: "\n") {
      var words: [String] = line.split(separator: " ").map { $0.replacing("'", with: "").description }
      if words[0] == "erase" { erased.insert(words[1]) }
      if words[0] == "if_blank" { words.removeFirst(2) }
      let devices: [String] = words.dropFirst().filter { $0.hasPrefix("/dev/") }.map { places[$0] ?? $0 }
      switch words[0] {
      case "partition": places[words[3]] = "\(words[1])#\(words[2])"
      case "table", "swap": uses[devices[0], default: []].append(words[0])
      case "encrypt": uses[devices[0], default: []].append("luks")
      case "group": for device in devices { uses[device, default: []].append("member of " + words[1]) }
      case "array":
        for device in devices.dropFirst() {
          uses[device, default: []].append("member of " + words[1].dropFirst(8))
        }
      case let word where word.hasPrefix("mkfs."):
        for device in devices { uses[device, default: []].append(String(word.dropFirst(5))) }
      default: break
      }
    }
    return (uses, erased)
  }

  private func read(disko: JSONValue) -> (uses: Uses, erased: Set<String>) {
    var (uses, erased): (Uses, Set<String>) = ([:], [])
    var (places, further): ([String: String], [String]) = ([:], [])
    func add(_ content: JSONValue?, on device: String, named name: String = "") {
      guard let content, let type = content["type"]?.text else { return }
      let names: [String: String?] = [
        "gpt": "table", "filesystem": content["format"]?.text,
        "lvm_pv": content["vg"]?.text.map { "member of " + $0 },
        "mdraid": content["name"]?.text.map { "member of " + $0 },
      ]
      uses[device, default: []].append(names[type].flatMap(\.self) ?? type)
      if type == "luks" { add(content["content"], on: "/dev/mapper/" + (content["name"]?.text ?? "")) }
      further += (content["extraArgs"]?.elements ?? []).compactMap(\.text).filter { $0.hasPrefix("/dev/") }
      for part in content["partitions"]?.members ?? [] {
        let place: String = "\(device)#\(part.value["priority"]?.number ?? 0)"
        places["/dev/disk/by-partlabel/disk-\(name)-\(part.key)"] = place
        add(part.value["content"], on: place)
      }
    }
    let devices: JSONValue? = disko["disko"]?["devices"]
    for disk in devices?["disk"]?.members ?? [] {
      let device: String = disk.value["device"]?.text ?? ""
      if disk.value["destroy"] != .bool(false) { erased.insert(device) }
      add(disk.value["content"], on: device, named: disk.key)
    }
    for array in devices?["mdadm"]?.members ?? [] { add(array.value["content"], on: "/dev/md/" + array.key) }
    for group in devices?["lvm_vg"]?.members ?? [] {
      for volume in group.value["lvs"]?.members ?? [] {
        add(volume.value["content"], on: "/dev/\(group.key)/\(volume.key)")
      }
    }
    for device in further { uses[places[device] ?? device, default: []].append("btrfs") }
    return (uses, erased)
  }

  @Test(.requires(.nix))
  func `no device is used twice, and Debian's script agrees with disko's file`() throws {
    let seed: UInt64 = SeededGenerator.seed
    var random = SeededGenerator(seed: seed)
    var (accepted, files): ([(layout: String, script: String)], [UInt8]) = ([], [])
    var refusals: Set<String> = []
    for _ in 1...400 {
      let layout: String = Self.layout(&random)
      let node: Node = try #require(try ProfiledNode(disk: layout).node, "\(layout)")
      let checked: Checked<DiskPlan> = DiskPlanner.plan(try #require(node.disk))
      refusals.formUnion(checked.report.errors.diagnostics.map(\.code.description))
      guard let plan = checked.value else { continue }
      accepted.append((layout, LayoutScript(plan, of: node.identity).text))
      files +=
        Array("(".utf8) + (try NixPrinter.text(of: DiskoModule(plan, of: node).expression)) + Array(")".utf8)
    }
    let nix: String = try #require(HostProgram.find("nix-instantiate"), "nix-bin is not installed")
    let evaluated = try HostProgram.run(
      [nix, "--store", "dummy://", "--eval", "--strict", "--json", "-"],
      input: Array("[".utf8) + files + Array("]".utf8))
    let modules: [JSONValue] = try #require(try JSONReader.parse(evaluated.output).elements)
    #expect(modules.count == accepted.count && accepted.count > 80, "seed \(seed)")
    #expect(refusals.isSuperset(of: ["DK023", "DK024", "DK030", "DK031"]), "seed \(seed)")
    for ((layout, script), module) in zip(accepted, modules) {
      let (debian, disko) = (read(script: script), read(disko: module))
      #expect(debian.uses.values.allSatisfy { $0.count == 1 }, "seed \(seed): \(layout)")
      #expect(debian.uses == disko.uses && debian.erased == disko.erased, "seed \(seed): \(layout)")
    }
  }

  @Test func `a further disk with a file system is not a part of the layout`() throws {
    let layout: String =
      ProfiledNode.disk.dropLast()
      + ", disks: {srv: {device: /dev/vdb, size: 1GiB, format: ext4, mount: /srv}}}"
    let node: Node = try #require(try ProfiledNode(disk: layout).node)
    let plan: DiskPlan = try #require(node.disk.flatMap { DiskPlanner.plan($0).value })
    #expect(read(script: LayoutScript(plan, of: node.identity).text).uses["/dev/vdb"] == ["ext4"])
  }
}
