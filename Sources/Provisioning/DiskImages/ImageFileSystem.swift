internal import FleetModel

/// The file systems that can be filled without mounting them.
enum ImageFileSystem: String {
  case ext4, vfat

  /// Options of mkfs that only shape the file system; each takes a value. Others name files of the host, or set what
  /// the image sets itself.
  private var options: [String] {
    switch self {
    case .ext4: ["-b", "-e", "-G", "-i", "-I", "-L", "-m", "-N", "-O", "-T"]
    case .vfat: ["-f", "-F", "-n", "-r", "-s"]
    }
  }

  func firstRefused(of arguments: [Sourced<String>]) -> Sourced<String>? {
    var rest: ArraySlice<Sourced<String>> = arguments[...]
    while let argument = rest.popFirst() {
      guard options.contains(String(argument.value.prefix(2))) else { return argument }
      if argument.value.count == 2, rest.popFirst() == nil { return argument }
    }
    return nil
  }
}
