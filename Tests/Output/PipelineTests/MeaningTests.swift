import Artifacts
import Diagnostics
import Digests
import FleetModel
import Host
import Profiles
import Testing

@testable import NixEmission
@testable import Pipeline

/// The module that emits a file says what a change of it means: none is forgotten.
@Suite struct MeaningTests {
  /// Fleets that together have every output and every disk layout.
  private static let fleets =
    ProjectFleet.folders + [
      "examples/hardware-report", "disks/btrfs", "disks/lvm-bios", "disks/luks-lvm", "disks/mirror",
      "disks/raid5-luks", "disks/several-disks", "disks/swap", "disks/zfs-raidz",
    ]

  /// What a build writes for the nodes of a fleet, reports included.
  private func products(of fleet: ProjectFleet) throws -> [NodeProducts] {
    var environment = BuildEnvironment.none
    environment.makesViews = true
    let folder = fleet.context.profiles.folder
    environment.text = { try? HostFile.read(folder + "/" + $0, limit: 1 << 20) }
    return try fleet.nodes.map { node in
      let built = NodeBuilding.build(
        node.name.value, in: fleet.context, inputs: .zero, environment: environment)
      return try #require(built.value, "\(built.report.diagnostics.map(\.message))")
    }
  }

  private func changes(of artifacts: [Artifact]) -> [FileChange] {
    let files = ComparedFiles(
      names: { _ in [] },
      read: { path, _ in
        for artifact in artifacts where artifact.path.description == path {
          if case .bytes(let bytes) = artifact.content { return bytes }
        }
        return nil
      })
    return artifacts.flatMap { artifact in
      [FileChange.Kind.added, .removed, .changed].map {
        FileChange(artifact.path.description, $0, former: files, next: files)
      }
    }
  }

  @Test(arguments: fleets) func `every file of a node has a meaning`(folder: String) throws {
    let fleet = try ProjectFleet(folder)
    for products in try products(of: fleet) {
      for change in changes(of: products.tree.artifacts + products.flake) {
        let name = products.node.name.value.description
        let userModules = UserModuleChanges(
          nodeName: name, formerName: name, former: change.former, next: change.next)
        let meaning = NodeBuilding.meaning(of: change, on: products.node) ?? userModules.meaning(of: change)
        #expect(meaning?.words.isEmpty == false, "\(change.path) \(change.kind)")
      }
    }
  }

  @Test(arguments: fleets) func `every file that nodes share has a meaning`(folder: String) throws {
    let fleet = try ProjectFleet(folder)
    var gathering = FleetGathering(fleet.context.fleet)
    for node in fleet.nodes { gathering.add(node) }
    let programs: [Architecture: OnNodeProgram] = [.x86_64: .bytes([1])]
    let artifacts = try #require(gathering.flake(for: fleet.context.fleet, programs: programs).value)
    let node = try #require(fleet.nodes.first)
    for change in changes(of: artifacts) {
      let meaning = NixEmission.meaning(ofShared: change)?(FlakeUse(node))
      #expect(meaning?.words.isEmpty == false, "\(change.path) \(change.kind)")
    }
  }

  @Test(arguments: fleets) func `every option of a node's modules has a meaning`(folder: String) throws {
    for products in try products(of: ProjectFleet(folder)) where products.node.target.isNixOS {
      for artifact in products.flake where artifact.kind == .nix {
        guard case .bytes(let bytes) = artifact.content, !artifact.path.description.hasSuffix("disko.nix")
        else {
          continue
        }
        let outline = NixOutline(bytes)
        let options = NixOptions(node: products.node, former: NixOutline([]), next: outline)
        if artifact.path.description.hasSuffix("/modules.nix") {
          #expect(Array(outline.values.keys) == [["imports"]])
        } else {
          #expect(outline.values.count > 1)
        }
        for option in outline.values.keys
        where option != ["imports"] && !ServicesModule.helpers.contains(option[0]) {
          #expect(options.meaning(of: option) != nil, "\(artifact.path) \(option)")
        }
      }
    }
  }
}
