internal import Host

/// The profile of an app's service.
struct AppService {
  let fleet: NewFleet
  let program: AppProgram
  let settings: AppSettings
  /// The one with the interpreter, if the service has to bring it.
  let package: String?

  var text: String {
    let head: String = "service: \(ProfileText.scalar(fleet.name))\n\n"
    switch program.recipe.start {
    case .pages(let step): return head + nginx(step)
    case .container(let name):
      return head + AppContainer.lines(building: name, in: source())
        + rest(advice: AppContainer.dataLines(hasState: settings.hasBackup))
    case .file(let executable):
      let own: String = """
        # Nodes get the files that git tracks in `source`, in \(home).
        program:
          server: {source: \(source()), executable: \(ProfileText.scalar(executable))}
        command: [{program: server}]
        working-directory: \(home)

        """
      return head + own + (libraries.isEmpty ? "" : "files:\n" + libraries) + rest
    case .built(let step):
      return head + """
        # Nodes get what the build step leaves. It runs on your machine, whenever a tracked file of `source` has changed.
        program:
          server:
            source: \(source())
        \(Self.text(of: step))command: [{program: server}]

        """ + rest
    case .installed(let path, let arguments):
      let words: [String] = arguments.map {
        if case .text(let text) = $0 { ProfileText.scalar(text) } else { "{listen: web}" }
      }
      return head + """
        # Nodes get the files that git tracks in `source`. A build step runs on your machine, whenever its `source` has changed.
        files:
          app: {source: \(source()), path: \(home)}
        \(translation)\(libraries)program:
          server: {path: \(path)}
        command: [{program: server}, \(words.joined(separator: ", "))]
        working-directory: \(home)

        """ + rest
    }
  }

  private var home: String { "/opt/" + fleet.name }

  private func source(_ name: String = ".") -> String {
    ProfileText.scalar(
      WorkingFolder.way(from: HostFile.real(fleet.folder), to: program.directory)
        + (name == "." ? "" : "/" + name))
  }

  private var translation: String {
    program.recipe.translation.map { step in
      "  built:\n    source: \(source())\n    path: \(ProfileText.scalar(home + "/" + step.output))\n"
        + Self.text(of: step)
    } ?? ""
  }

  private var libraries: String {
    guard let libraries = program.recipe.libraries else { return "" }
    return
      "  libraries:\n    source: \(source(libraries.source))\n    path: \(home)/\(libraries.step.output)\n"
      + Self.text(of: libraries.step)
  }

  private static func text(of step: AppRecipe.Step) -> String {
    """
        build:
          command:
            - sh
            - -ec
            - |
    \(step.script.map { "          " + $0 }.joined(separator: "\n"))
          output: \(ProfileText.scalar(step.output))

    """
  }

  private var rest: String {
    let (comment, data): (String, String) =
      settings.hasBackup
      ? ("", " and to $DATA, which stays and is in the backup.")
      : ("# ", ". For data that stays, add these lines, and `DATA: {state: data}` to its environment:")
    return rest(
      advice: """
        # The app can write only to /tmp\(data)
        \(comment)user: \(ProfileText.scalar(fleet.name))
        \(comment)state: {data: 1GiB}
        # A task that writes there, such as a migration, has to run as the app does:
        # tasks: {migrate: {when: before-rollout, run-as: service, script: \(program.recipe.migration ?? #"'mkdir -p "$DATA/uploads"'"#)}}

        # With this, a broken release costs no request: a second copy of the app has to answer, on another port, before the
        # first one stops. It is safe unless the app locks its data, migrates it when it starts, or runs jobs by itself.
        # try-first: true

        sandbox: {preset: application}
        """)
  }

  /// What all services with a program or a container have.
  private func rest(advice: String) -> String {
    let credentials: String = ProfileText.mapping(
      "credentials", settings.secrets.map { ($0.name, "{secret: \(ProfileText.scalar($0.name))}") })
    var path: [(String, String)] =
      program.recipe.libraries?.variable.map { [($0, "{file: libraries}")] } ?? []
    if settings.hasBackup { path.append(("DATA", "{state: data}")) }
    let environment: String = ProfileText.mapping(
      "environment",
      [(AppSettings.portVariable, "{port: web}")] + path
        + settings.secrets.map { ($0.variable, "{secret-value: \(ProfileText.scalar($0.name))}") })
    return """
      \(package.map { "packages: [\($0)]\n" } ?? "")
      \(program.recipe.takesSocket ? "# systemd holds the socket, so connections wait while the app restarts.\n" : "")ports:
        web: {tcp: \(settings.port), from: [clients]\(program.recipe.takesSocket ? ", socket: true" : "")}
      \(credentials)\(environment)
      \(advice)

      # A node goes back to its last release unless the app answers so. If it has a page for that, name it in `path`
      # and delete `status`. If it does not speak HTTP, write `ready: {tcp: web}`.
      health:
        ready:
          http: web
          host: localhost
          path: /
          status: [200, 204, 301, 302, 303, 307, 308, 400, 401, 403, 404, 405, 426, 501]

      """
  }

  private func nginx(_ step: AppRecipe.Step?) -> String {
    """
    packages: [nginx]
    existing-unit: nginx
    ports:
      web: {tcp: \(settings.port), from: [clients]}
    files:
      pages:
        source: \(source())
        path: /srv/\(fleet.name)
    \(step.map(Self.text(of:)) ?? "")  site:
        path: /etc/nginx/sites-available/default
        text: |
          server {
            listen @PORT@ default_server;
            listen [::]:@PORT@ default_server;
            root /srv/\(fleet.name);
            location ~ /\\.(?!well-known/) { deny all; }
          }
        fill: {'@PORT@': {port: web}}
    validate: [/usr/sbin/nginx, -t]
    reload: true
    unit: {Service: {Restart: on-failure}}
    health:
      ready: {http: web, path: /}

    """
  }
}
