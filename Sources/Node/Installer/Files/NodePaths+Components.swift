internal import InstallerCalls

extension NodePaths {
  /// The bytes of a name that a hidden sibling keeps, so that it stays within the limit of 255.
  private static let hiddenNameLimit: Int = 240

  /// Returns the directory that contains a path, or `.` if it has only one component.
  static func parent(of path: String) -> String {
    guard let slash = path.utf8.lastIndex(of: ASCII.slash) else { return "." }
    return String(path[..<slash])
  }

  /// Returns all directories above a path, the outermost first.
  static func ancestors(of path: String) -> [String] {
    path.utf8.indices.filter { path.utf8[$0] == ASCII.slash }.map { String(path[..<$0]) }
  }

  static func lastComponent(of path: String) -> String {
    guard let slash = path.utf8.lastIndex(of: ASCII.slash) else { return path }
    return String(path[path.utf8.index(after: slash)...])
  }

  /// Returns the path `.NAME.KIND~` in the same directory. Daemons skip such names when they read a `conf.d`.
  static func hiddenSibling(of path: String, kind: String) -> String {
    let name = String(decoding: Array(lastComponent(of: path).utf8.prefix(hiddenNameLimit)), as: UTF8.self)
    return NodeTree.path(of: ".\(name).\(kind)~", in: parent(of: path))
  }

  /// Returns a path of the command line as an absolute one, without `.` components.
  ///
  /// A `..` is resolved only against the working directory, because a component that the user has named may be a link.
  static func absolute(_ path: String, in workingDirectory: String) -> String {
    let isAbsolute = path.utf8.first == ASCII.slash
    // A working directory that was deleted has no path.
    guard isAbsolute || workingDirectory.utf8.first == ASCII.slash else { return path }
    var components = isAbsolute ? [] : workingDirectory.fields(separatedBy: ASCII.slash)
    var resolvedCount = components.count
    for component in path.fields(separatedBy: ASCII.slash) where component != "." {
      if component == "..", components.count == resolvedCount {
        _ = components.popLast()
        resolvedCount = components.count
      } else {
        components.append(component)
      }
    }
    return "/" + components.joined(separator: "/")
  }
}
