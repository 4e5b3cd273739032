/// Libraries that this host's programs are linked to.
public enum HostLibraries {
  /// The loader and the libraries of one of this host's own programs, by the paths they are found by; none of a static
  /// one. ldd(1) runs the loader, which is right for programs of the distribution.
  public static func of(_ program: String) throws(HostError) -> [String] {
    let result = try HostProgram.run(
      ["ldd", program], environment: ["LC_ALL": "C", "PATH": "/usr/bin:/bin"])
    guard result.status == 0 else { return [] }
    return String(decoding: result.output, as: UTF8.self).split(separator: "\n").compactMap { line in
      line.split(separator: " ").map { $0.filter { $0 != "\t" } }.first { $0.hasPrefix("/") }
    }
  }

  /// imagegen-install, which is installed in the same directory as this program: boot images and flakes contain it.
  /// `nil` where it is missing.
  public static func installerPath() throws(HostError) -> String? {
    let own = try HostProgram.ownPath()
    let path = own[..<(own.lastIndex(of: "/") ?? own.startIndex)] + "/imagegen-install"
    return HostProgram.find(String(path))
  }
}
