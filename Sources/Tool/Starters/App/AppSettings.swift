public import Diagnostics
internal import FleetModel

/// What the command line says of an app and its hosts.
public struct AppSettings: Sendable {
  /// A variable whose value an operator supplies.
  struct Secret {
    let variable: String
    let name: String
  }

  static let portVariable = "PORT"

  let port: Int
  let hasBackup: Bool
  let domain: SiteName?
  private(set) var secrets: [Secret] = []
  private(set) var hosts: [HostOperand] = []

  public init(
    port: String, secrets variables: [String], hosts words: [String], hasBackup: Bool, domain: SiteName?
  ) throws(CommandFailure) {
    (self.hasBackup, self.domain) = (hasBackup, domain)
    self.port = try HostOperand.port(port, of: "--port")
    for word in words { hosts.append(try HostOperand(word)) }
    if domain != nil { try CaddyService.requireOne(of: words) }
    for variable in variables {
      // No message repeats what may be a value.
      guard VariableName(variable) != nil else {
        throw .usage(
          "--secret takes the name of a variable, such as API_TOKEN",
          help: "give the value later, to `\(imagegen: .secretsSet)`")
      }
      guard variable != Self.portVariable else {
        throw .usage(
          "\(variable) tells the app its port, so it cannot be a secret", help: "remove --secret \(variable)")
      }
      let name = ProfileText.name(like: variable, stem: "secret")
      if let other = secrets.first(where: { $0.name == name }) {
        throw .usage(
          "--secret \(other.variable) and --secret \(variable) are both the secret \(name)",
          help: "remove one of the two")
      }
      guard !hasBackup || !BackupService.secrets.contains(where: { $0.0 == name }) else {
        throw .usage("--backup has a secret \(name) of its own", help: "remove --secret \(variable)")
      }
      secrets.append(Secret(variable: variable, name: name))
    }
  }
}
