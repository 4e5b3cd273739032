/// The values of `access.host-key-directory`.
enum HostKeyDirectory: String, CaseIterable {
  case ssh, secrets
}
