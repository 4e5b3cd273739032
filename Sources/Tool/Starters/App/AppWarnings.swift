internal import NodeConnections

/// Where an app and its hosts do not fit each other.
struct AppWarnings {
  let profiles: AppProfiles

  var lines: [String] {
    recipe.notes.warnings + signingKey + ports + staticFiles + versions + interpreters + idlePort
  }

  private var recipe: AppRecipe { profiles.program.recipe }

  private var signingKey: [String] {
    recipe.notes.signingKey?.warning(givenSecrets: profiles.settings.secrets.map(\.variable)).map { [$0] }
      ?? []
  }

  private var ports: [String] {
    guard case .container(let name) = recipe.start else { return [] }
    return AppContainer.warnings(about: name, in: profiles.program.directory, port: profiles.settings.port)
  }

  private var idlePort: [String] {
    let port: Int = profiles.settings.port
    guard profiles.settings.domain != nil, profiles.program.isPages, ![80, 443].contains(port) else {
      return []
    }
    return ["Caddy serves the pages on the ports 80 and 443, so --port \(port) has no effect"]
  }

  private var staticFiles: [String] {
    guard let url = recipe.unservedFiles?.url, profiles.settings.domain == nil else { return [] }
    return [
      "nothing serves the files of \(url), as Django's settings have no WhiteNoise; add that, or let Caddy serve them, with `imagegen init --domain NAME`"
    ]
  }

  private var versions: [String] {
    guard let language = recipe.interpreter?.language else { return [] }
    return profiles.systems.flatMap { (system: HostSystem) -> [String] in
      guard let own = system.version(of: language) else {
        let asked: [String] = recipe.versions.map { "; \($0.origin) asks for \($0.range.debugDescription)" }
        let remedy: String =
          language == .python ? "; set IMAGEGEN_PYTHON_VERSION in the service's build steps" : ""
        let rest: String = asked.joined() + (recipe.libraries == nil ? "" : remedy)
        return rest.isEmpty
          ? [] : ["the version of \(language.rawValue) on \(system.name) is not known" + rest]
      }
      return recipe.versions.filter { !$0.admits(own) }.map {
        "\($0.origin) asks for \(language.rawValue) \($0.range.debugDescription), and \(system.name) runs the app with \(own); if it needs that version, take another system, or a Dockerfile"
      }
    }
  }

  private var interpreters: [String] {
    guard let interpreter = recipe.interpreter, !profiles.packages.contains(interpreter.package ?? "") else {
      return []
    }
    return profiles.hosts.filter(\.lacksInterpreter).map { host in
      let lack =
        "\(host.remote.node) lacks \(interpreter.program), which starts the app"
      guard host.system.hasApt, let package = interpreter.package else { return lack + "; install it there" }
      let sudo = host.remote.user == "root" ? "" : "sudo "
      return
        "\(lack); run\n  \(host.remote.login) '\(sudo)apt-get update && \(sudo)apt-get install -y \(package)'"
    }
  }
}
