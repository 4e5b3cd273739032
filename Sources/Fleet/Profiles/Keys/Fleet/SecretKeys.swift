internal import FleetModel

/// The keys of a secret in a fleet's `secrets`.
enum SecretKeys {
  static let schema: ObjectSchema = .init("a secret", keys: [kind, per, names])

  static let kind: Key<SecretDeclaration.Kind> = .init(
    "kind", type: Grammar.cases(), isRequired: true,
    summary:
      "Type of secret. given and given-certificate are never generated: `imagegen secrets set` stores them.",
    example: "password")

  static let per: DefaultedKey<SecretDeclaration.Scope> = .init(
    "per", type: Grammar.cases(), summary: "Whether all nodes share one secret, or each node has its own.",
    default: "fleet", origin: "secret.per", example: "node")

  static let names: ListKey<String> = .init(
    "names", of: certificateName, minimum: 1,
    summary: "DNS names, wildcards and addresses that a given-certificate must cover.",
    example: "[shop.my.example, \"*.shop.my.example\"]")

  private static let certificateName: ParsedGrammar<String> = ScalarType(
    "a DNS name in lower case, a wildcard such as *.my.example, or an address", isUnique: true
  ) { $0.hasPrefix("*.") ? Grammar.domain.accepts(String($0.dropFirst(2))) : Grammar.host.accepts($0) }
  .parsed { IPAddress($0)?.description ?? $0 }
}
