internal import Diagnostics

/// Where a Django project takes its `SECRET_KEY` from.
struct DjangoSigningKey: Sendable {
  /// This is `nil` if the settings do not seem to read the key from a variable.
  private let variable: String?

  /// Returns `nil` for other kinds of projects.
  init?(in project: AppProject) throws(CommandFailure) {
    guard project.files.contains(where: { StartLine.name($0) == "manage.py" }) else { return nil }
    variable = try DjangoSettings(project).signingKeyVariable
  }

  /// Returns a warning unless one of the variables of `--secret` gives the key.
  func warning(givenSecrets variables: [String]) -> String? {
    let name = variable ?? "SECRET_KEY"
    let edit = variable == nil ? ["write `SECRET_KEY = os.environ[\"SECRET_KEY\"]` in the settings"] : []
    let option =
      variables.contains(name)
      ? [] : ["delete the new profiles and repeat this command with `--secret \(name)`"]
    guard !(edit + option).isEmpty else { return nil }
    return
      "no secret gives Django its SECRET_KEY, and a key from the repository lets its readers forge logins; "
      + (edit + option).joined(separator: ", then ")
  }
}
