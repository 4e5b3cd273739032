internal import Diagnostics
internal import FleetModel
internal import YAMLSources

/// `machine`.
extension NodeSchema {
  static let machine = ObjectSchema(
    "a machine",
    [
      Field(
        "memory", .scalar(memory),
        "Memory size; 8GB is 8GiB here. If it is set, the installer checks that the node has that much.",
        default: .described("`4GiB`"),
        effect: .fact, example: "8GiB"),
      Field(
        "processors", .scalar(Grammar.integer(1...256, "a number from 1 to 256")),
        "Number of processors of the QEMU machine.",
        default: .value("2"), effect: .outputs([.vm]), example: "4"),
      Field(
        "virtual", .scalar(Grammar.boolean),
        "Whether the node itself is a virtual machine. Servers get drivers for disk controllers, and firmware.",
        default: .described("what the hardware report says, else whether its disks are virtio disks"),
        effect: .outputs([.netboot, .nixos]), example: "true"),
    ])

  private static let memory = ScalarType(
    "memory in whole MiB from 128MiB to 16TiB", pattern: "^\(Grammar.sizePattern)$"
  ) { text in
    ByteCount.memory(text).map { $0.bytes % (1 << 20) == 0 && (128 << 20...16 << 40).contains($0.bytes) }
      ?? false
  }
}

extension NodeSettings {
  var machine: Machine {
    let node = tree["machine"]
    var machine = Machine(
      memory: node?.sourced("memory", ByteCount.memory)
        ?? Sourced(ByteCount(bytes: 4 << 30), .standard("machine.memory")),
      processors: node?.integer("processors") ?? Sourced(2, .standard("machine.processors")))
    if node?["virtual"] != nil {
      machine.isVirtual = node?.boolean("virtual", default: false, named: "machine.virtual")
    }
    return machine
  }
}
