/// The tables of modules in docs/architecture.md: one below the heading of each subject.
struct ModuleTable {
  struct Module {
    /// `Fleet/Profiles`, as below Sources.
    var path: String
    var layer: Int
    /// The C library that only this module imports.
    var library: String?
    var description: String

    var name: String { path.split(separator: "/").last.map(String.init) ?? path }
    var subject: Substring { path.prefix { $0 != "/" } }
  }

  let modules: [Module]

  init(page: String) {
    var subject = ""
    var modules: [Module] = []
    for line in page.split(separator: "\n") {
      if line.hasPrefix("### ") { subject = String(line.dropFirst(4).prefix { $0 != ":" }) }
      if let module = Self.module(line, subject) { modules.append(module) }
    }
    self.modules = modules
  }

  /// `| 2 | `Profiles` (`CLibYAML`) | what it does |`
  private static func module(_ line: Substring, _ subject: String) -> Module? {
    let cells = line.split(separator: "|").map { $0.split(separator: " ") }
    guard cells.count == 3, let layer = cells[0].first.flatMap({ Int($0) }) else { return nil }
    let names = cells[1].map { $0.filter { !"`()".contains($0) } }
    guard let name = names.first else { return nil }
    return Module(
      path: subject + "/" + name, layer: layer, library: names.dropFirst().first,
      description: cells[2].joined(separator: " "))
  }

  func layer(of name: String) -> Int? { modules.first { $0.name == name }?.layer }
}
