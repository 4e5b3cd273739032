/// The leading key of a reference, which says what it stands for: `port` in `{port: api}`.
enum ReferenceKind: String {
  case node, port, listen, address, parameter, posture, program, file, state, env
  case secret, certificate, key, authority, leader, each
  case secretValue = "secret-value"
}
