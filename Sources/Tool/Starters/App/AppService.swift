/// The profile of an app's service.
struct AppService {
  let fleet: NewFleet
  let program: AppProgram
  let settings: AppSettings
  /// Those with the interpreters.
  let packages: [String]
  let files: AppFiles

  var text: String {
    let head: String = "service: \(ProfileText.scalar(fleet.name))\n\n"
    switch program.recipe.start {
    case .pages(let step): return head + (settings.domain == nil ? nginx(step) : pages(step))
    case .container(let name):
      return head + AppContainer.lines(building: name, in: files)
        + rest(advice: AppContainer.dataLines(hasState: settings.hasBackup))
    case .file(let executable):
      let own: String = """
        # Nodes get the files that git tracks in `source`, in \(home).
        program:
          server: {source: \(files.source), executable: \(ProfileText.scalar(executable))}
        command: [{program: server}]
        working-directory: \(home)

        """
      return head + own + (files.built.isEmpty ? "" : "files:\n" + files.built) + rest
    case .built(let step):
      return head + """
        # Nodes get what the build step leaves. It runs on your machine, whenever a tracked file has changed.
        program:
          server:
            source: \(files.source)
        \(files.text(of: step))
        """ + compiledStart + rest
    case .installed(let path, let arguments):
      let words: [String] = arguments.map {
        if case .text(let text) = $0 { ProfileText.scalar(text) } else { "{listen: web}" }
      }
      return head + """
        # Nodes get the files that git tracks in `source`. A build step runs on your machine, whenever a tracked file has changed.
        files:
        \(files.tracked(at: home))\(files.built)program:
          server: {path: \(path)}
        command: [{program: server}, \(words.joined(separator: ", "))]
        working-directory: \(home)

        """ + rest
    }
  }

  private var home: String { files.home }

  /// How a compiled program is started, and where.
  private var compiledStart: String {
    let command: String =
      program.recipe.launcher.map {
        "  shell: {path: /bin/sh}\ncommand: [{program: shell}, '-c', \(ProfileText.scalar($0)), {program: server}]\n"
      } ?? "command: [{program: server}]\n"
    guard program.recipe.hasWorkingFiles else { return command }
    return command + """
      # If the program reads no file of the repository, delete these lines.
      files:
      \(files.tracked(at: root))working-directory: \(root)

      """
  }

  /// A comment, unless the project declares the task, or the app has a place for its database.
  private var tasks: String {
    let recipe: AppRecipe = program.recipe
    let script: String =
      recipe.release.map(ProfileText.scalar) ?? recipe.migration ?? #"'mkdir -p "$DATA/uploads"'"#
    let isOn: Bool = recipe.release != nil || recipe.migration != nil && settings.hasBackup
    return
      "\(isOn ? "" : "# ")tasks: {\(recipe.release == nil ? "migrate" : "release"): {when: before-rollout, run-as: service, script: \(script)}}"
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
        \(tasks)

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
    var path: [(String, String)] = files.searchPaths + program.recipe.variables
    // Python would keep printed lines in a buffer, and lose them at a restart.
    if program.recipe.runsPython { path.append(("PYTHONUNBUFFERED", "\"1\"")) }
    if settings.hasBackup { path.append(("DATA", "{state: data}")) }
    let environment: String = ProfileText.mapping(
      "environment",
      [(AppSettings.portVariable, "{port: web}")] + path
        + settings.secrets.map { ($0.variable, "{secret-value: \(ProfileText.scalar($0.name))}") })
    return """
      \(packages.isEmpty ? "" : "packages: [\(packages.joined(separator: ", "))]\n")
      \(program.recipe.takesSocket ? "# systemd holds the socket, so connections wait while the app restarts.\n" : "")ports:
        web: {tcp: \(settings.port), from: [\(settings.domain == nil ? "clients" : "local")]\(program.recipe.takesSocket ? ", socket: true" : "")}
      \(credentials)\(environment)
      \(advice)

      \(AppHealth.text(for: settings.domain, choosesAddress: program.recipe.choosesAddress))

      """
  }

  /// What Caddy serves of it.
  var content: CaddyService.Content {
    if case .pages = program.recipe.start { return .pages(directory: root) }
    let unserved: CaddyService.StaticFiles? = program.recipe.unservedFiles.map {
      CaddyService.StaticFiles(url: $0.url, directory: home + "/" + $0.directory)
    }
    return .app(service: fleet.name, port: "web", files: unserved)
  }

  private var root: String { "/srv/" + fleet.name }

  private func pages(_ step: AppRecipe.Step?) -> String {
    "files:\n  pages:\n    source: \(files.source)\n    path: \(root)\n"
      + (step.map { files.text(of: $0) } ?? files.exclusion(after: "    ", before: "\n"))
  }

  private func nginx(_ step: AppRecipe.Step?) -> String {
    """
    packages: [nginx]
    existing-unit: nginx
    ports:
      web: {tcp: \(settings.port), from: [clients]}
    \(pages(step))  site:
        path: /etc/nginx/sites-available/default
        text: |
          server {
            listen @PORT@ default_server;
            listen [::]:@PORT@ default_server;
            root \(root);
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
