import Host
import Testing

/// The fleet `shop`: a Debian node and a NixOS node with an encrypted disk, whose service has every kind of credential.
struct SecretShop {
  static let token = "planted-token"
  /// Of the Debian node.
  static let delivered = "out/shop/web/extra-files/etc/imagegen/secrets"

  let place: Workplace

  /// With a plain store that lacks nothing.
  static func with(variable: String = "{secret-value: mail}", _ body: (SecretShop) throws -> Void) throws {
    try Workplace.with { place in
      let shop = SecretShop(place: place)
      try shop.require(
        """
        rm -r profiles; mkdir -p profiles/shop/nodes profiles/shop/services
        ssh-keygen -q -t ed25519 -N '' -f laptop; ssh-keygen -q -t ed25519 -N '' -f other
        cd profiles/shop
        cat >fleet.yaml <<END
        fleet: {schema: 1, name: shop, imagegen: 0.6.0}
        release: {version: 1.0.0, sequence: 1, epoch: 2025-12-12}
        networks: {lan: {cidr: 192.0.2.0/24}}
        authorities: {cluster: {}}
        secrets: {db: {kind: password}, disk: {kind: password, per: node}, mail: {kind: given}}
        inputs: {nixpkgs: {github: NixOS/nixpkgs, ref: nixos-25.11}}
        defaults: {services: [app]}
        END
        cat >services/app.yaml <<'END'
        service: app
        program: {main: {path: /usr/bin/hello, nix: "nixpkgs#hello"}}
        command: [{program: main}]
        credentials: {db: {secret: db}, mail: {secret: mail}, tls: {certificate: cluster}}
        environment: {TOKEN: \(variable)}
        END
        echo '{node: web, addresses: {lan: 192.0.2.1}, target: {distribution: debian, version: "12"}}' >nodes/web.yaml
        cat >nodes/vault.yaml <<END
        node: vault
        mac: "52:54:00:00:00:02"
        addresses: {lan: 192.0.2.2}
        access: {authorized-keys: [$(cat ../../laptop.pub)]}
        disk: {layout: lvm, device: /dev/disk/by-id/virtio-a, size: 100GiB, volumes: {root: rest}, encryption: {secret: disk}}
        END
        cd ../..
        echo \(token) | imagegen secrets set shop/mail
        """)
      try body(shop)
    }
  }

  /// Runs a script without any identity in its environment.
  func run(_ script: String) throws -> Outcome {
    let path = WorkingFolder.parent(of: place.program) + ":" + (HostEnvironment.value("PATH") ?? "")
    return Outcome(
      try HostProgram.run(["sh", "-ec", script], environment: ["PATH": path], directory: place.folder))
  }

  /// What it wrote to both streams.
  @discardableResult
  func require(_ script: String) throws -> String {
    let outcome = try run(script)
    try #require(outcome.status == 0, "\(script): \(outcome.output)\(outcome.errors)")
    return outcome.output + outcome.errors
  }

  /// Encrypts the store. `traces` then has each plain secret and the digest of each, for `grep -Ff`.
  func seal() throws {
    try require(
      """
      imagegen build shop --out plain
      find plain -type f -perm 600 -exec sha256sum {} + | cut -c 1-64 >traces
      grep -h . secrets/shop/keys/db secrets/shop/keys/mail secrets/shop/vault/disk >>traces
      echo 'PRIVATE KEY-----' >>traces
      imagegen operators add laptop laptop.pub --identity laptop
      """)
  }

  /// Files in `out` with a trace of a secret.
  func leaks() throws -> [Substring] {
    try require("grep -rlFf traces --exclude imagegen-install out || [ $? = 1 ]").split(separator: "\n")
  }
}
