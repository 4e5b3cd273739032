import Artifacts
import Diagnostics
import Digests
import FleetModel
import Host
import NodeDescriptions
import Profiles
import Testing

@testable import NixEmission
@testable import Pipeline

/// The module that emits a file describes it, or says what a change of it means: none is forgotten.
@Suite struct MeaningTests {
  /// Fleets that together have every output and every disk layout.
  private static let fleets =
    ProjectFleet.folders + [
      "examples/hardware-report", "disks/btrfs", "disks/lvm-bios", "disks/luks-lvm", "disks/mirror",
      "disks/raid5-luks", "disks/several-disks", "disks/swap", "disks/zfs-raidz",
    ]

  private func products(of fleet: ProjectFleet, makesViews: Bool = true) throws -> [NodeProducts] {
    var environment = BuildEnvironment.forDescribing(fleetIn: fleet.context.profiles.folder)
    environment.makesViews = makesViews
    return try fleet.nodes.map { node in
      let built = NodeBuilding.build(
        node.name.value, in: fleet.context, inputs: .zero, environment: environment)
      return try #require(built.value, "\(built.report.diagnostics.map(\.message))")
    }
  }

  private func addition(of artifact: Artifact) -> FileChange {
    let files = ComparedFiles(names: { _ in [] }, read: { _, _ in nil })
    return FileChange(artifact.path.description, .added, former: files, next: files)
  }

  @Test(arguments: fleets) func `every file of a node is described or has a meaning`(folder: String) throws {
    for products in try products(of: ProjectFleet(folder)) {
      let change = DescriptionChange(from: NodeDescription(), to: try #require(products.description))
      let described = Set(
        change.effects.flatMap(\.files) + [NodeDescription.fileName] + OutputFile.releaseDescriptions)
      let directory = "flake/nodes/\(products.node.name.value)/"
      for artifact in products.tree.artifacts + products.flake {
        let path = artifact.path.description
        #expect(
          described.contains(OutputFile.name(of: path))
            || UserModules.isUserFile(String(path.trimmingPrefix(directory)))
            || NodeBuilding.meaning(of: addition(of: artifact), on: products.node, beside: change) != nil,
          "\(path)")
      }
    }
  }

  @Test(arguments: fleets) func `every file that nodes share is described or has a meaning`(folder: String)
    throws
  {
    let fleet = try ProjectFleet(folder)
    var gathering = FleetGathering(fleet.context.fleet)
    for node in fleet.nodes { gathering.add(node) }
    let programs: [Architecture: OnNodeProgram] = [.x86_64: .bytes([1])]
    let artifacts = try #require(gathering.flake(for: fleet.context.fleet, programs: programs).value)
    let first = try #require(products(of: fleet).first)
    let described = Set(try #require(first.description).settings.flatMap(\.files))
    for artifact in artifacts where !described.contains(OutputFile.name(of: artifact.path.description)) {
      #expect(SharedFileChange(addition(of: artifact)).meaning(for: first.node) != nil, "\(artifact.path)")
    }
  }

  @Test(arguments: fleets) func `every generated option has a rule`(folder: String) throws {
    for products in try products(of: ProjectFleet(folder)) {
      for setting in try #require(products.description).settings where !setting.name.hasPrefix("imports in ")
      {
        #expect(setting.meaning?.words.contains("cannot be classified") != true, "\(setting.name)")
      }
    }
  }

  @Test(arguments: fleets) func `a description is the same without a build, and after it was stored`(
    folder: String
  ) throws {
    let fleet = try ProjectFleet(folder)
    for (built, checked) in zip(try products(of: fleet), try products(of: fleet, makesViews: false)) {
      let description = try #require(built.description)
      #expect(checked.description == description)
      #expect(try NodeDescription(bytes: description.bytes) == description)
      #expect(Set(description.settings.map(\.name)).count == description.settings.count)
    }
  }
}
