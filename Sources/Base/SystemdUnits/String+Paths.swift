extension String {
  /// Returns whether this path is a directory, or lies below it. The directory has no slash at its end.
  public func isAtOrBelow(_ directory: String) -> Bool {
    guard hasPrefix(directory) else { return false }
    let rest = utf8.dropFirst(directory.utf8.count)
    return rest.isEmpty || rest.first == UInt8(ascii: "/")
  }
}
