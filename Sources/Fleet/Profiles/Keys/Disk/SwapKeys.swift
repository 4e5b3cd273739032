internal import FleetModel

/// The keys of `disk.swap` in its long form.
enum SwapKeys {
  static let schema: ObjectSchema = .init(
    "swap space", keys: [size, hibernate, encrypt, priority, discard])

  static let size: Key<ByteCount> = .init(
    "size", type: Grammar.space, isRequired: true, summary: "Size of the swap space.", example: "8GiB")

  static let hibernate: DefaultedKey<Bool> = .init(
    "hibernate", type: Grammar.boolean, summary: "Whether the machine can hibernate to it.", default: "false",
    origin: "swap.hibernate", example: "true")

  static let encrypt: DefaultedKey<Bool> = .init(
    "encrypt", type: Grammar.boolean,
    summary: """
      Whether to encrypt it with a random key that is discarded at power-off. Swap space that a node's `encryption` \
      leaves out must say so.
      """,
    default: "false",
    origin: "swap.encrypt", example: "true")

  static let priority: Key<Int> = .init(
    "priority", type: Grammar.integer(0...32767, "a priority from 0 to 32767"),
    summary: "Swap priority. Higher is used first.", example: "10")

  static let discard: Key<String> = .init(
    "discard", type: Grammar.choice(["once", "pages", "both"]),
    summary: "Whether to discard all blocks once at activation, freed pages, or both.",
    defaultDescription: "no discards", example: "both")
}
