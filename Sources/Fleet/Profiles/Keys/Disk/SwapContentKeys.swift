/// The keys of `swap` on a partition or a volume, which gives the swap space its size.
enum SwapContentKeys {
  static let schema: ObjectSchema = .init(
    "swap space on a partition", keys: [hibernate, encrypt, priority, discard])

  static let hibernate: DefaultedKey<Bool> = SwapKeys.hibernate.withDefaultInWords()

  static let encrypt: DefaultedKey<Bool> = SwapKeys.encrypt.withDefaultInWords()

  static let priority: Key<Int> = SwapKeys.priority

  static let discard: Key<String> = SwapKeys.discard
}
