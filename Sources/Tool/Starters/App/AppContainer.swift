internal import Diagnostics
internal import Host

/// `init --app Dockerfile`.
enum AppContainer {
  /// Whether a file's name is that of a Dockerfile.
  static func isRecipe(_ path: String) throws(CommandFailure) -> Bool {
    let parts: [String] = (path.split(separator: "/").last ?? "").split(separator: ".").map {
      $0.lowercased()
    }
    if parts.first?.hasSuffix("compose") == true, ["yaml", "yml"].contains(parts.last) {
      throw .refusal(
        "\(path) is a compose file, and those are not supported",
        "name the app's Dockerfile, then add a service with `container` for each other image")
    }
    let ends: [String] = [parts.first ?? "", parts.last ?? ""]
    guard ends.contains("dockerfile") || ends.contains("containerfile") else {
      return false
    }
    let status: FileStatus?
    do throws(HostError) { status = try HostFile.status(path) } catch { throw .environment(error) }
    guard status != nil else { throw .refusal("\(path) does not exist", "name the app's Dockerfile") }
    return true
  }

  static func recipe(_ name: String, in project: AppProject) throws(CommandFailure) -> AppRecipe {
    var recipe = AppRecipe(
      start: .container(name),
      notes: AppNotes(assumed: [
        "podman or docker builds \(name) on this machine, with the tracked files of its directory",
        "the container listens on the port of --port, as it shares the host's network",
      ]))
    recipe.hasPythonImage = try project.text(name).contains("python")
    recipe.notes.signingKey = try DjangoSigningKey(in: project)
    return recipe
  }

  /// A warning if the Dockerfile names other ports than the operator.
  static func warnings(about name: String, in directory: String, port: Int) -> [String] {
    // The check of the new fleet reports a file that cannot be read.
    guard let bytes = try? HostFile.read(directory + "/" + name, limit: 1 << 20) else { return [] }
    let exposed: [Int] = bytes.split(separator: 10).flatMap { line -> [Int] in
      let words: [Substring] = String(decoding: line, as: UTF8.self).split(whereSeparator: \.isWhitespace)
      return words.first?.uppercased() == "EXPOSE" ? words.compactMap { Int($0.prefix { $0 != "/" }) } : []
    }
    guard let first = exposed.first, !exposed.contains(port) else { return [] }
    return [
      "\(name) exposes port \(first), and no port is mapped; unless the app listens on $PORT, change \(port) to \(first) in the service"
    ]
  }

  static func lines(building name: String, in files: AppFiles) -> String {
    """
    # Your machine builds the image whenever a tracked file of `build` has changed. Nodes get the layers that they lack,
    # and run it with Podman.
    container:
      build: \(files.source)\(files.exclusion(after: "\n  "))
    \(["Dockerfile", "Containerfile"].contains(name) ? "" : "  dockerfile: \(ProfileText.scalar(name))\n")
    """
  }

  static func dataLines(hasState: Bool) -> String {
    """
    # What the container writes is lost at every restart. For data that stays, name its directory in the container:
    \(hasState ? "" : "# ")state: {data: {at: /data}}
    # A migration runs in a container of the new image, before the service gets that image:
    # tasks: {migrate: {when: before-rollout, script: ./migrate}}
    """
  }
}
