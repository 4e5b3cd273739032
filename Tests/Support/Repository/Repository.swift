/// The repository that the tests were compiled from.
public enum Repository {
  /// Its absolute path.
  public static let root = #filePath.split(separator: "/").dropLast(4).map { "/" + $0 }.joined()
}
