extension String {
  /// Returns whether this version, which is numbers between dots, comes before another.
  func isEarlierVersion(than other: String) -> Bool {
    let ownNumbers = versionNumbers
    let otherNumbers = other.versionNumbers
    for index in 0..<Swift.max(ownNumbers.count, otherNumbers.count) {
      let ownNumber = index < ownNumbers.count ? ownNumbers[index] : 0
      let otherNumber = index < otherNumbers.count ? otherNumbers[index] : 0
      if ownNumber != otherNumber { return ownNumber < otherNumber }
    }
    return false
  }

  private var versionNumbers: [Int] { fields(separatedBy: ASCII.dot).map { Int($0) ?? 0 } }
}
