internal import FleetModel

/// The keys of a partition in the `partitions` of a disk or an array.
enum PartitionKeys {
  static let schema: ObjectSchema = .init(
    "a partition", keys: [size, type, attributes, hybridMBR] + DiskContentKeys.all)

  static let size: Key<DiskRequest.Volume.Size> = .init(
    "size", type: Grammar.partitionSize.parsed(by: Grammar.parsePartitionSize), isRequired: true,
    summary: "A size, rest, or a negative size for all but that much at the end of the disk.",
    example: "80GiB")

  static let type: Key<DiskComposition.PartitionType> = .init(
    "type", type: typeWord, summary: "Type of the partition; `esp` for UEFI and `bios` for GRUB under BIOS.",
    defaultDescription: "`swap` for swap space, else `linux`", example: "esp")

  static let attributes: ListKey<Int> = .init(
    "attributes", of: Grammar.integer(0...63, "a bit from 0 to 63"), minimum: 1,
    summary: "Attribute bits of the GPT entry.", example: "[2]")

  static let hybridMBR: Key<String> = .init(
    "hybrid-mbr", type: Grammar.hybridType,
    summary: "Type in a hybrid MBR, for firmware that does not read GPT.", example: "0x0c")

  /// The type of `partitions`.
  static let byName: SchemaType = .map(key: Grammar.partition, value: .object(schema))

  private static let typeWord: ParsedGrammar<DiskComposition.PartitionType> = Grammar.choice(
    DiskComposition.PartitionType.allCases.map(\.word)
  ).parsed(by: DiskComposition.PartitionType.init(word:))
}
