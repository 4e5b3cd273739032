private import CHost

/// Where the program was started, to name files from elsewhere: settings found further up, a baseline's own
/// folder.
public struct WorkingFolder: Sendable {
  /// Absolute; `nil` where it cannot be told, then paths are as people gave them.
  public let path: String?

  public init() {
    // PATH_MAX; /proc has it as well, but is not mounted everywhere.
    let bytes = unsafe [UInt8](unsafeUninitializedCapacity: 4096) { buffer, count in
      count = unsafe buffer.withMemoryRebound(to: CChar.self) { characters in
        unsafe max(0, linux_working_folder(characters.baseAddress, characters.count))
      }
    }
    path = bytes.isEmpty ? nil : String(validating: bytes, as: UTF8.self)
  }

  public init(_ path: String?) {
    self.path = path
  }

  /// An absolute path without `.` and `..`. Links are not looked at: names are compared as they are written.
  public func absolute(_ text: String) -> String {
    var parts = text.hasPrefix("/") ? [] : (path ?? "").split(separator: "/").map(String.init)
    for part in text.split(separator: "/") where part != "." {
      if part == ".." { _ = parts.popLast() } else { parts.append(String(part)) }
    }
    return "/" + parts.joined(separator: "/")
  }

  /// A path for findings: relative where it lies below.
  public func shown(_ text: String) -> String {
    let absolute = absolute(text)
    guard let path, let relative = Self.relative(absolute, to: path) else { return absolute }
    return relative.isEmpty ? "." : relative
  }

  /// What of an absolute path is left behind a folder; `nil` when it does not lie there.
  public static func relative(_ path: String, to folder: String) -> String? {
    if path == folder { return "" }
    let start = folder == "/" ? "/" : folder + "/"
    return path.hasPrefix(start) ? String(path.dropFirst(start.count)) : nil
  }

  /// The relative path between two absolute ones, with `..` where it is needed.
  public static func way(from start: String, to end: String) -> String {
    // By bytes: a name may begin with a combining mark.
    let (from, to) = (start.utf8.split(separator: 47), end.utf8.split(separator: 47))
    let common = zip(from, to).prefix { $0.elementsEqual($1) }.count
    let rest = to.dropFirst(common).map { String(decoding: $0, as: UTF8.self) }
    let parts = Array(repeating: "..", count: from.count - common) + rest
    return parts.isEmpty ? "." : parts.joined(separator: "/")
  }

  /// A path without slashes at its end; `/` stays.
  public static func trimmed(_ path: String) -> String {
    var path = path
    while path.utf8.count > 1, path.hasSuffix("/") { path.removeLast() }
    return path
  }

  /// The folder a path lies in.
  public static func parent(of path: String) -> String {
    guard let slash = path.lastIndex(of: "/"), slash != path.startIndex else { return "/" }
    return String(path[..<slash])
  }

  /// The first directory, from an absolute one upwards, that has an entry of one of these names.
  public static func nearest(from start: String, containing names: [String]) -> String? {
    var folder = start
    while !names.contains(where: { (try? HostFile.status(folder + "/" + $0)) != nil }) {
      if folder == "/" || folder.isEmpty { return nil }
      folder = parent(of: folder)
    }
    return folder
  }
}
