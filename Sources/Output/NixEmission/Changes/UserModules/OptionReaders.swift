/// Finds the options of a user's modules that depend on other options, or on the modules' arguments.
struct OptionReaders {
  typealias Option = UserModules.Option

  /// The options that read exactly a path of the arguments, such as `config.services.nginx`.
  private var readersOfPath: [[String]: Set<Option>] = [:]
  /// The options that read something below a path.
  private var readersBelowPath: [[String]: Set<Option>] = [:]

  init(_ sides: [UserModules]) {
    for (option, definitions) in sides.flatMap(\.definitions) {
      // An option such as `services.nginx.openFirewall` takes effect only with the `enable` next to it or above it.
      let switches = option.indices.dropFirst().map { ["config"] + option[..<$0] + ["enable"] }
      for path in switches { readersOfPath[path, default: []].insert(option) }
      for path in definitions.flatMap(\.dependencies.arguments) {
        readersOfPath[path, default: []].insert(option)
        for length in path.indices { readersBelowPath[Array(path[..<length]), default: []].insert(option) }
      }
    }
  }

  /// Returns the options that read a path of the arguments for which `isChanged` is true.
  func readers(where isChanged: ([String]) -> Bool) -> Set<Option> {
    Set(readersOfPath.filter { isChanged($0.key) }.values.joined())
  }

  /// Returns some options together with all that depend on them, directly or not.
  func including(dependentsOf options: Set<Option>) -> Set<Option> {
    var (unvisitedReaders, unvisitedReadersBelow) = (readersOfPath, readersBelowPath)
    var found = options
    var pending = Array(options)
    while let option = pending.popLast() {
      let path = Self.argumentPath(of: option)
      var readers = unvisitedReadersBelow.removeValue(forKey: path) ?? []
      for length in 0...path.count {
        readers.formUnion(unvisitedReaders.removeValue(forKey: Array(path[..<length])) ?? [])
      }
      pending += readers.filter { found.insert($0).inserted }
    }
    return found
  }

  /// Returns the path under which other modules see an option, or the default that a declaration gives it.
  private static func argumentPath(of option: Option) -> [String] {
    let known = option.prefix { $0 != UserModules.anyName }
    if known.starts(with: ["_module", "args"]) { return Array(known.dropFirst(2)) }
    return ["config"] + known.dropFirst(known.first == "options" ? 1 : 0)
  }
}
