internal import Diagnostics
internal import Encodings

/// What Django needs beyond other Python apps: its static files, its migration and a look at its settings.
struct DjangoRecipe {
  private let project: AppProject
  private let settings: DjangoSettings

  init(_ project: AppProject) throws(CommandFailure) {
    (self.project, settings) = (project, try DjangoSettings(project))
  }

  func complete(_ recipe: inout AppRecipe, libraries: PythonLibraries) {
    recipe.migration = "python3 manage.py migrate"
    recipe.notes.assumed.append(
      "Django's database and uploads cannot be in the app's directory; the comments in the service say where")
    recipe.notes.variables = settings.variables.filter(\.value).keys.sorted()
    if let hosts = settings.setting("ALLOWED_HOSTS") {
      recipe.notes.unknown.append(
        "whether `ALLOWED_HOSTS = \(hosts.value)` in \(hosts.file) has the name of your site")
    }
    if let debug = settings.setting("DEBUG"), debug.value == "True" {
      recipe.notes.warnings.append(
        "\(debug.file) has `DEBUG = True`, which shows visitors your code and settings; turn it off")
    }
    let hasFiles: Bool =
      ["django.contrib.admin", "rest_framework", "STATICFILES_DIRS"].contains(where: settings.mentions)
      || project.files.contains { $0.contains("/static/") }
    guard settings.mentions("django.contrib.staticfiles"), hasFiles else {
      recipe.notes.assumed.append("collectstatic need not run, as Django's settings show no static files")
      return
    }
    if let storage = settings.foreignStorage {
      recipe.notes.warnings.append(
        "collectstatic does not run, as \(storage) may upload the files; run it yourself, or add a build step for it"
      )
      return
    }
    collect(for: &recipe, libraries: libraries)
  }

  private func collect(for recipe: inout AppRecipe, libraries: PythonLibraries) {
    let parts: [Substring] = (settings.path("STATIC_ROOT") ?? "").split(separator: "/").filter {
      $0 != "." && $0 != ".."
    }
    let isAbsolute: Bool = settings.setting("STATIC_ROOT")?.value.contains(#/^(?:\w+\()?["']\//#) == true
    let isStated: Bool = !parts.isEmpty && !isAbsolute
    let root: String = isStated ? parts.joined(separator: "/") : "staticfiles"
    // A step cannot replace what git tracks.
    let isTracked: Bool = project.ships(root)
    let output: String = isTracked ? ".static" : root
    var script: [String] = libraries.localInstallation + standIns
    var module: String? = settings.module
    if isTracked {
      recipe.excluded.append(root)
      script.append(
        "mkdir \(output) && (cd \(shellWord(root)) && git ls-files -z | xargs -0r cp --parents -t \"$OLDPWD/\(output)\")"
      )
    }
    if isTracked || !isStated, let own = module {
      script.append("echo 'from \(own) import *; STATIC_ROOT = \"\(output)\"' >\"$work/collecting.py\"")
      module = "collecting"
    }
    script.append(
      "PYTHONPATH=$work:src \"$python\" -B manage.py collectstatic --noinput"
        + (module.map { " --settings " + $0 } ?? ""))
    let url: String =
      (settings.path("STATIC_URL") ?? "static").split(separator: "/").map { "/" + $0 }.joined() + "/"
    let isServed: Bool = ["WhiteNoiseMiddleware", "ServeStaticMiddleware", "django_heroku"].contains(
      where: settings.mentions)
    recipe.staticFiles = AppRecipe.StaticFiles(
      directory: root, url: url, step: AppRecipe.Step(script: script, output: output), isServedByApp: isServed
    )
    recipe.scratch.append(output)
    recipe.notes.assumed.append(
      "collectstatic of manage.py runs on this machine, and STATIC_ROOT is \(root) in the app's directory")
    if !isStated {
      recipe.notes.unknown.append(
        "where Django looks for the collected files; let its settings say `STATIC_ROOT = BASE_DIR / \"\(root)\"`"
      )
    }
  }

  private var standIns: [String] {
    let needed: [String] = settings.variables.filter {
      $0.value || $0.key.hasSuffix("SECRET_KEY") || ["DATA", "DATABASE_URL"].contains($0.key)
    }.keys.sorted()
    let values: [String: String] = [
      "DATA": "\"$work\"", "DATABASE_URL": "sqlite://:memory:", "STATIC_URL": "/static/",
    ]
    // 0 is a text, a number and a truth value.
    return [
      "# This step lacks the service's `environment`. Export a stand-in for each variable that the settings need."
    ]
      + needed.map { "export \($0)=\(values[$0] ?? "0")" }
  }
}
