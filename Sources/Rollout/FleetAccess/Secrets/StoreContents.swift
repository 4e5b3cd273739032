public import SecretStore

/// The values that a command has read from a secret store. Each file is read once, so a plan and its
/// execution see the same values.
public struct StoreContents: Sendable {
  public let directory: SecretFolder
  public private(set) var values: [SecretFile: [UInt8]] = [:]
  public private(set) var missing: Set<SecretFile> = []
  /// The error of the first file that exists but could not be read.
  public private(set) var failure: SecretError?
  /// The files that hold earlier values here, because the operator has asked to restore them.
  public private(set) var restored: Set<SecretFile> = []

  /// Reads these files from a store, and records which are missing or unreadable.
  ///
  /// - Parameter decrypts: Pass `false` to find out only which files are missing, which needs no key.
  public init(reading files: Set<SecretFile>, from directory: SecretFolder, decrypts: Bool = true) {
    self.directory = directory
    guard decrypts else {
      missing = files.filter { (try? directory.state(of: $0)) == .missing }
      return
    }
    for file in files.sorted() {
      do throws(SecretError) { values[file] = try directory.read(file) } catch {
        if case .missing = error { missing.insert(file) } else { failure = failure ?? error }
      }
    }
  }

  /// Returns the value that was loaded for a file. Throws if there is none.
  public func read(_ file: SecretFile) throws(SecretError) -> [UInt8] {
    guard let value = values[file] else { throw .missing(file) }
    return value
  }

  /// Replaces secrets with earlier values, in memory only, and adds their files to `restored`.
  public mutating func restore(_ earlierValues: [SecretFile: [UInt8]]) {
    values.merge(earlierValues) { _, earlierValue in earlierValue }
    missing.subtract(earlierValues.keys)
    restored.formUnion(earlierValues.keys)
  }
}
