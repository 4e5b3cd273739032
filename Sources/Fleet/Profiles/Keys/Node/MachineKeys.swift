internal import FleetModel

/// The keys of a node's `machine`.
enum MachineKeys {
  static let schema: ObjectSchema = .init(
    "a machine", keys: [memory, processors, virtual])

  static let memory: Key<ByteCount> = .init(
    "memory", type: memorySize,
    summary: """
      Memory size; 8GB is 8GiB here. If it is set, the installer checks that the node has that much.
      """,
    defaultDescription: "`\(defaultMemoryText)`", effect: .fact, example: "8GiB")

  static let processors: DefaultedKey<Int> = .init(
    "processors", type: Grammar.integer(1...256, "a number from 1 to 256"),
    summary: "Number of processors of the QEMU machine.", default: "2", origin: "machine.processors",
    effect: .outputs([.vm]), example: "4")

  static let virtual: Key<Bool> = .init(
    "virtual", type: Grammar.boolean,
    summary: """
      Whether the node itself is a virtual machine. Servers get drivers for disk controllers, and \
      firmware.
      """,
    defaultDescription: "what the hardware report says, else whether its disks are virtio disks",
    effect: .outputs([.netboot, .nixos]), example: "true")

  /// The default of `memory`. The installer does not check a node against it.
  static let defaultMemory: Sourced<ByteCount> = memorySize.parseDefault(
    defaultMemoryText, named: "machine.memory")

  private static let defaultMemoryText: String = "4GiB"

  private static let memorySize: ParsedGrammar<ByteCount> = ScalarType(
    "memory in whole MiB from 128MiB to 16TiB", pattern: "^\(Grammar.sizePattern)$"
  ) { text in
    ByteCount.memory(text).map { $0.bytes % (1 << 20) == 0 && (128 << 20...16 << 40).contains($0.bytes) }
      ?? false
  }.parsed(by: ByteCount.memory)
}
