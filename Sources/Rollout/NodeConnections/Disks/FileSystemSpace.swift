/// What a mounted file system can still take from a user other than root.
public struct FileSystemSpace: Sendable {
  /// Bytes or inodes. A file system without a limit has a total of 0.
  public struct Amount: Sendable {
    public let free: Int
    public let total: Int
  }

  public let mountPoint: String
  public let isReadOnly: Bool
  public let bytes: Amount
  public let inodes: Amount

  /// Reads `BLOCK-SIZE BLOCKS FREE INODES FREE OPTIONS MOUNT-POINT`.
  init?(_ line: String) {
    let words: [Substring] = line.split(separator: " ", maxSplits: 6)
    // Some network file systems report the largest number that they can.
    let numbers: [Double] = words.prefix(5).compactMap { Double($0) }
    let whole = { (number: Double) -> Int in Int(exactly: number) ?? Int.max }
    guard words.count == 7, numbers.count == 5 else { return nil }
    mountPoint = String(words[6].drop { $0 == " " })
    isReadOnly = words[5].split(separator: ",").contains { $0 == "ro" || $0 == "emergency_ro" }
    bytes = Amount(free: whole(numbers[0] * numbers[2]), total: whole(numbers[0] * numbers[1]))
    inodes = Amount(free: whole(numbers[4]), total: whole(numbers[3]))
  }
}
