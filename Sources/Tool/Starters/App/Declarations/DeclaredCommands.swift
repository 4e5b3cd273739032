internal import Diagnostics
internal import Encodings
internal import YAMLSources

/// The commands that a repository declares for hosting platforms.
struct DeclaredCommands {
  /// The first that starts the app.
  private(set) var web: StartLine?
  /// The first that runs before each release.
  private(set) var release: StartLine?
  /// All others, and what cannot be read.
  private(set) var passedOver: [String] = []
  private let project: AppProject

  private enum Role { case web, release, build, other }

  private static let keys: [(name: String, role: Role)] = [
    ("startCommand", .web), ("preDeployCommand", .release), ("buildCommand", .build),
  ]

  init(_ project: AppProject) {
    self.project = project
    for file in ["Procfile", "procfile", "railway.json", "railway.toml", "render.yaml"].filter(project.has) {
      do throws(CommandFailure) {
        switch file {
        case "railway.json", "railway.toml": try readRailway(file)
        case "render.yaml": try readRender(file)
        default: try readProcfile(file)
        }
      } catch {
        passedOver.append("\(file), as \(error.message)")
      }
    }
  }

  private mutating func add(_ text: String?, as role: Role, of origin: String) throws(CommandFailure) {
    guard let text else { return }
    let line: StartLine = try StartLine(text, of: origin, in: project)
    switch role {
    case _ where line.calls.isEmpty: passedOver.append("\(origin), which is empty")
    case .web where web == nil: web = line
    case .release where release == nil: release = line
    case .web, .release: passedOver.append("\(line.shown), as an earlier declaration counts")
    case .build: passedOver.append("\(line.shown); compare it with the service's build steps")
    case .other: passedOver.append("\(line.shown); if the app needs it, add a service or a task for it")
    }
  }

  private mutating func readProcfile(_ file: String) throws(CommandFailure) {
    let text: String = try project.lines(file).joined(separator: "\n").replacing("\\\n", with: " ")
    for line in text.split(separator: "\n") {
      guard let match = line.wholeMatch(of: #/([\w-]+)\s*:(.*)/#) else {
        passedOver.append("\(line.debugDescription) of \(file), which is not NAME: COMMAND")
        continue
      }
      let roles: [String: Role] = ["web": .web, "release": .release]
      try add(String(match.2), as: roles[match.1.lowercased()] ?? .other, of: "\(match.1) of \(file)")
    }
  }

  private mutating func readRailway(_ file: String) throws(CommandFailure) {
    let json: JSONValue? = file.hasSuffix(".json") ? try project.json(file) : nil
    let toml: TOMLOutline? = json == nil ? try TOMLOutline(file, in: project) : nil
    for (key, role) in Self.keys {
      let section: String = role == .build ? "build" : "deploy"
      let value: JSONValue? = json?[section]?[key]
      let list: String? = value?.elements?.compactMap(\.text).joined(separator: " && ")
      let text: String? = value?.text ?? list ?? toml?["\(section).\(key)"]
      if text == nil, toml?.has("\(section).\(key)") == true {
        passedOver.append("\(key) of \(file), which is not a string of one line")
      }
      try add(text, as: role, of: "\(key) of \(file)")
    }
  }

  private mutating func readRender(_ file: String) throws(CommandFailure) {
    let parsed: Checked<YAMLNode> = YAMLDocument.parse(
      Array(try project.text(file).utf8), source: SourceID(index: 0))
    guard case .sequence(let services)? = parsed.value?.value(of: "services") else {
      passedOver.append(
        "\(file): " + (parsed.report.errors.diagnostics.first?.message ?? "it has no list of services"))
      return
    }
    for service in services {
      let isApp: Bool =
        service.string(of: "type") == "web" && [".", "./"].contains(service.string(of: "rootDir") ?? ".")
      for (key, role) in Self.keys {
        try add(service.string(of: key), as: isApp ? role : .other, of: "\(key) of \(file)")
      }
    }
  }
}

extension YAMLNode {
  fileprivate func value(of key: String) -> Content? {
    guard case .mapping(let entries) = content else { return nil }
    return entries.first { $0.key == key && !$0.value.isNull }?.value.content
  }

  fileprivate func string(of key: String) -> String? {
    if case .scalar(let text, _)? = value(of: key) { text } else { nil }
  }
}
