internal import Diagnostics
internal import FleetModel

/// Checks that each of `access.users` has an account and a user ID of their own.
enum PeopleCheck {
  static let rule: Rule = Rule(
    "FL136", "user-account-taken", stopsOnlyReleases: true,
    finds:
      "An entry of `access.users` with the name of an admin, of `access.user` or of a service's user, or with another's `uid`.",
    why: "The person would get the rights and the files of the other account.",
    example: "access: {user: deploy, users: {deploy: {keys: [ssh-ed25519 …]}}}",
    instead: "access: {user: deploy, users: {editor: {keys: [ssh-ed25519 …]}}}")

  static func report(on node: Node) -> Report {
    var report = Report()
    let nodeName = node.name.value.description
    var owners: [Int: AccountName] = [:]
    for person in node.access.users {
      let name = person.name.value
      if let use = otherUse(of: name, on: node) {
        report.add(
          Diagnostic(
            rule, "\(name) is in `access.users`, but is also \(use)", at: person.name.span,
            help: "give the person another name, or remove one of the two entries", node: nodeName))
      }
      if let userID = person.userID, let owner = owners.updateValue(name, forKey: userID.value) {
        report.add(
          Diagnostic(
            rule, "\(owner) and \(name) both have the uid \(userID.value)", at: userID.span,
            help: "give each person another `uid`", node: nodeName))
      }
    }
    return report
  }

  private static func otherUse(of name: AccountName, on node: Node) -> String? {
    if name == node.access.user.value { return "`access.user`, who can become root" }
    if node.access.admins.contains(where: { $0.name.value == name }) { return "an admin" }
    let service = node.services.first { $0.user == name }
    return service.map { "the user of the service \($0.name.value)" }
  }
}
