internal import Bundles
internal import InstallerCalls

/// The settings of sshd that apply to one user, as sshd itself reports them.
struct SSHSettings {
  private let values: [String: [String]]

  /// Asks sshd for the settings of a user, or for those outside all `Match` blocks.
  init(of user: String?, in tree: NodeTree) throws(InstallerError) {
    let command = ["/usr/sbin/sshd", "-T"] + (user.map { ["-C", "user=" + $0] } ?? [])
    let result = tree.calls.run(command, input: [], outputLimit: 1 << 20, milliseconds: 60_000)
    guard result.status == 0 else {
      throw InstallerError(.rolledBack, "`\(command.joined(separator: " "))` refuses the settings of sshd")
    }
    var values: [String: [String]] = [:]
    for line in String(decoding: result.output, as: UTF8.self).fields(separatedBy: ASCII.newline) {
      let words = line.fields(separatedBy: ASCII.space)
      if let keyword = words.first { values[keyword, default: []] += words.dropFirst() }
    }
    self.values = values
  }

  /// The files with keys. They can contain `%u` for the user, and are otherwise relative to the home directory.
  var keyFiles: [String] { (values["authorizedkeysfile"] ?? []).map { $0.removingPrefix("%h/") ?? $0 } }

  /// Whether only some users or groups may log in.
  var restrictsAccounts: Bool {
    ["allowusers", "allowgroups", "denyusers", "denygroups"].contains { values[$0] != nil }
  }

  /// Returns the setting that keeps a user out from every address, or `nil` if none does.
  func setting(refusing user: String, in groups: [String]) -> String? {
    let hasMatch = { (patterns: [String], names: [String]) -> Bool in
      patterns.contains { pattern in
        names.contains { Self.matches(Array($0.utf8)[...], Array(pattern.utf8)[...]) }
      }
    }
    if hasMatch(values["denyusers"] ?? [], [user]) { return "DenyUsers" }
    if hasMatch(values["denygroups"] ?? [], groups) { return "DenyGroups" }
    let allowedUsers = values["allowusers"]?.map { $0.components(separatedBy: "@")[0] }
    if let allowedUsers, !hasMatch(allowedUsers, [user]) { return "AllowUsers" }
    if let allowedGroups = values["allowgroups"], !hasMatch(allowedGroups, groups) { return "AllowGroups" }
    return nil
  }

  /// Returns whether a name matches a pattern with the wildcards `*` and `?`.
  private static func matches(_ name: ArraySlice<UInt8>, _ pattern: ArraySlice<UInt8>) -> Bool {
    guard let first = pattern.first else { return name.isEmpty }
    guard first == UInt8(ascii: "*") else {
      let isMatch = name.first.map { first == UInt8(ascii: "?") || first == $0 } ?? false
      return isMatch && matches(name.dropFirst(), pattern.dropFirst())
    }
    return matches(name, pattern.dropFirst()) || !name.isEmpty && matches(name.dropFirst(), pattern)
  }
}
