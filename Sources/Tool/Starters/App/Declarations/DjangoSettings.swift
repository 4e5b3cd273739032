internal import Diagnostics

/// What the text of Django's settings shows. `init` runs no code of the app.
struct DjangoSettings {
  /// The one that the server uses; manage.py may name another.
  let module: String?
  private let lines: [(file: String, text: String)]
  private let text: String

  init(_ project: AppProject) throws(CommandFailure) {
    var module: String?
    for file in project.files.filter({ $0.hasSuffix("/wsgi.py") }) + ["manage.py"] where module == nil {
      let code: String = try project.lines(file).joined()
      module = code.firstMatch(of: #/DJANGO_SETTINGS_MODULE["'][\]\s,=]+["']([\w.]+)["']/#).map {
        String($0.1)
      }
    }
    let own: String = (module ?? "").replacing(".", with: "/") + ".py"
    let shared: [String] = project.files.filter {
      $0 != own && $0.hasSuffix(".py") && $0.contains("settings")
        && !$0.contains(#/[\/_](?:dev|development|local|tests?|testing)[._\/]/#)
    }
    var lines: [(file: String, text: String)] = []
    for file in shared + [own] { lines += try project.lines(file).map { (file: file, text: $0) } }
    (self.module, self.lines, text) = (module, lines, lines.map(\.text).joined(separator: "\n"))
  }

  func mentions(_ word: String) -> Bool { text.contains(word) }

  /// The first line of the last assignment.
  func setting(_ name: String) -> (file: String, value: String)? {
    for line in lines.reversed() where line.text.hasPrefix(name) {
      guard let match = line.text.dropFirst(name.count).prefixMatch(of: #/\s*(?::[^=]*)?=([^#]*)/#) else {
        continue
      }
      return (line.file, match.1.stripped)
    }
    return nil
  }

  /// The strings in a setting, as a path; `nil` without any, or if a variable decides it.
  func path(_ name: String) -> String? {
    guard let value = setting(name)?.value, !value.contains(#/environ|env[.(]|config\(/#) else { return nil }
    let parts: [Substring] = value.matches(of: #/["']([\w.\/-]+)["']/#).map { $0.1 }
    return parts.isEmpty ? nil : parts.joined(separator: "/")
  }

  /// The variables that are read without a default, and whether the settings cannot be loaded without each.
  var variables: [String: Bool] {
    let reads = text.matches(
      of:
        #/(int\(os\.)?(environ\[|environ\.get\(|getenv\(|env(?:\.\w+)?\(|config\()\s*["']([A-Z][A-Z0-9_]*)["']\s*(?:,\s*cast=[\w()]+)?[\])](\.)?/#
    )
    var found: [String: Bool] = mentions("env.db()") ? ["DATABASE_URL": true] : [:]
    for read in reads where read.3 != "DJANGO_SETTINGS_MODULE" {
      let isOptional: Bool = read.2.contains("get") && read.1 == nil && read.4 == nil
      found[String(read.3)] = found[String(read.3)] == true || !isOptional
    }
    return found
  }

  /// The variable that `SECRET_KEY` is read from, with or without a default.
  var signingKeyVariable: String? {
    let direct = text.matches(of: #/(?m)^\s*SECRET_KEY\b[^=\n]*=[^"'\n]*[(\[]\s*["']([A-Z][A-Z0-9_]*)["']/#)
      .last?.1
    let indirect = text.firstMatch(of: #/[(\[]\s*["']((?:DJANGO_)?SECRET_KEY)["']/#)?.1
    return (direct ?? indirect).map(String.init)
  }

  /// A storage for static files that may upload them.
  var foreignStorage: String? {
    text.matches(
      of:
        #/(?:STATICFILES_STORAGE\s*=|["']staticfiles["']\]?\s*[:=]\s*\{\s*["']BACKEND["']\s*:)[\s(]*["']([\w.]+)/#
    )
    .map { String($0.1) }.first { !["django.", "whitenoise.", "servestatic."].contains(where: $0.hasPrefix) }
  }
}
