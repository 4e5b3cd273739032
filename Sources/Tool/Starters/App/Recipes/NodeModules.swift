internal import Diagnostics
internal import Encodings
internal import Host

/// The lines that install a project's modules, with the tool whose lock file it has.
struct NodeModules {
  private enum Tool: String { case npm, pnpm, yarn }

  private let tool: Tool
  private let lock: String?
  /// Yarn 2 and later have other commands.
  private let isNewYarn: Bool
  /// Those of the production modules.
  private let versions: [String]

  init(_ project: AppProject, manifest: JSONValue) throws(CommandFailure) {
    let known: [(file: String, tool: Tool)] = [
      ("npm-shrinkwrap.json", .npm), ("package-lock.json", .npm), ("pnpm-lock.yaml", .pnpm),
      ("yarn.lock", .yarn),
    ]
    let locks: [(file: String, tool: Tool)] = known.filter { project.has($0.file) }
    let named: String = manifest["packageManager"]?.text ?? ""
    let chosen: (file: String, tool: Tool)? = locks.first { named.hasPrefix($0.tool.rawValue) } ?? locks.first
    (tool, lock) = (chosen?.tool ?? .npm, chosen?.file)
    isNewYarn = String(decoding: try project.bytes("yarn.lock", limit: 1024), as: UTF8.self).contains(
      "__metadata:")
    versions = ["dependencies", "optionalDependencies"].flatMap { manifest[$0]?.members ?? [] }.compactMap(
      \.value.text)
  }

  /// Runs the build script, with all modules for this machine.
  func build(output: String) -> AppRecipe.Step {
    let install: String =
      switch tool {
      case .npm: (lock == nil ? "npm install --no-save" : "npm ci") + " --include=dev"
      case .pnpm: "CI=true pnpm install --frozen-lockfile --prod=false"
      case .yarn: isNewYarn ? "yarn install --immutable" : "yarn install --frozen-lockfile --production=false"
      }
    return AppRecipe.Step(script: [install, "\(tool) run build"], output: output)
  }

  /// Says which tool the steps call, and for which file.
  func note(in recipe: inout AppRecipe) {
    recipe.lock = lock
    recipe.scratch.append("node_modules")
    guard HostProgram.find(tool.rawValue) == nil else { return }
    recipe.notes.warnings.append(
      "\(tool) is not installed, and the build needs it for \(lock ?? "package.json"); install it")
  }

  func add(to recipe: inout AppRecipe) {
    guard !versions.isEmpty else { return }
    recipe.libraries = AppRecipe.Libraries(
      step: AppRecipe.Step(script: production, output: "node_modules"), programs: "node_modules/.bin")
    recipe.notes.assumed.append(
      "\(tool) leaves only the production modules of \(lock ?? "package.json") in your node_modules; those with compiled parts have to fit the nodes' Node.js"
    )
    if tool == .yarn, isNewYarn {
      recipe.notes.assumed.append(
        "supportedArchitectures of .yarnrc.yml names the nodes' processor, if that is not this machine's")
    }
  }

  private var production: [String] {
    let platform: String =
      " --os=linux --libc=glibc --cpu=$(echo $IMAGEGEN_ARCHITECTURE | sed 's/x86_64/x64/; s/aarch64/arm64/')"
    switch tool {
    // `npm ci` would link local packages. `npm install` keeps to the lock file for the others.
    case .npm where lock == nil || versions.contains(where: { $0.hasPrefix("file:") }):
      return ["npm install --omit=dev --install-links --no-save" + platform]
    case .npm: return ["npm ci --omit=dev" + platform]
    case .pnpm:
      return [
        "pnpm install --frozen-lockfile --prod --config.node-linker=hoisted" + platform,
        "rm -f node_modules/.modules.yaml node_modules/.pnpm-workspace-state*",
      ]
    case .yarn where isNewYarn:
      return [
        "export YARN_NODE_LINKER=node-modules", "yarn install --immutable",
        "yarn workspaces focus --production",
      ]
    // It cannot choose another processor, only all of them.
    case .yarn: return ["yarn install --frozen-lockfile --production --ignore-platform"]
    }
  }
}
