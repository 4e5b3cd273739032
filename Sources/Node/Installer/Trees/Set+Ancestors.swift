extension Set<String> {
  /// Returns whether the set contains one of the directories above a path.
  func containsAncestor(of path: String) -> Bool {
    NodePaths.ancestors(of: path).contains { contains($0) }
  }
}
