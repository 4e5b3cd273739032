import FleetModel

extension SecretReference {
  /// What a piece of secret material is, in words; never anything of its content.
  var summary: String {
    switch self {
    case .secret(let name, let scope): "secret \(name), one per \(scope.rawValue)"
    case .certificate(let request):
      """
      certificate \(request.name) from CA \(request.authority) \
      (\(request.usages.map(\.rawValue).joined(separator: ", ")))
      """
    case .certificateKey(let request): "private key of certificate \(request.name)"
    case .authorityCertificate(let name): "certificate of CA \(name)"
    case .givenCertificate(let name, _): "given certificate \(name)"
    case .passphrase(let name, _): "passphrase \(name)"
    case .givenKey(let name, _): "private key of given certificate \(name)"
    case .variables(let variables):
      variables.map { "variable \($0.name) with secret \($0.secret)" }.joined(separator: ", ")
    case .hostKey: "ssh host key"
    case .hostPublicKey: "public ssh host key"
    case .clusterConfig: "cluster configuration"
    }
  }
}
