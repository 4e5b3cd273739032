import Encodings
import Requirements
import Testing

/// What `build` and `diff` do with a store that is encrypted, incomplete or another one.
@Suite(.requires(.openSSH)) struct BuiltSecretTests {
  private static let digests =
    "find . -type f -perm 600 ! -name manifest.json ! -name SHA256SUMS -exec sha256sum {} + | sort"
  private static let verify =
    "for node in web vault; do (cd out/shop/$node && sha256sum --quiet -c SHA256SUMS); done"
  /// Makes the manifests those of a version that did not record where secrets come from.
  private static let age = "sed -i 's/^  \"secrets\":/  \"other\":/' out/shop/*/manifest.json"

  // MARK: Encrypted

  @Test(.requires(.age), arguments: ["shop", "web", "shop --identity laptop"], [":", age])
  func `no trace of a secret stays in out once the store is encrypted`(operands: String, before: String)
    throws
  {
    try SecretShop.with { shop in
      try shop.require("imagegen build shop; \(before)")
      try shop.seal()
      #expect(try shop.leaks().count > 10)
      try shop.require("imagegen check; imagegen build \(operands); \(Self.verify)")
      #expect(try shop.leaks() == [])
      #expect(try shop.place.names(SecretShop.delivered) == ["ca.crt", "web.crt"])
    }
  }

  @Test(.requires(.age)) func `extra-files needs a key, and writes what a plain store gives`() throws {
    try SecretShop.with { shop in
      try shop.seal()
      let refused = try shop.run("imagegen build shop --extra-files")
      #expect(refused.status == 1 && refused.errors.contains("--identity"))
      try shop.require("imagegen build shop --extra-files --identity laptop")
      #expect(try shop.require("cd out; \(Self.digests)") == shop.require("cd plain; \(Self.digests)"))
      try shop.require("imagegen diff shop --fail-on content; imagegen build shop")
      #expect(try shop.leaks() == [])
    }
  }

  @Test(.requires(.age))
  func `build signs if it can, says why if it cannot, and diff sees no change in that`() throws {
    try SecretShop.with { shop in
      try shop.seal()
      let unchanged = "shop/web: nothing changes\n"
      #expect(try shop.require("imagegen build web").contains(/BU001.*encrypted/))
      #expect(try shop.require("imagegen diff web --identity laptop") == unchanged)
      #expect(try shop.run("imagegen build web --identity other").status == 1)
      #expect(try !shop.require("imagegen build web --identity laptop").contains("BU001"))
      try shop.require("cmp out/shop/web/bundle/*.tar plain/shop/web/bundle/*.tar")
      #expect(try shop.require("imagegen diff web") == unchanged)
      #expect(try shop.require("imagegen diff web --identity other") == unchanged)
    }
  }

  @Test(.requires(.age)) func `diff sees a new value without a key, and no change in a new key`() throws {
    try SecretShop.with { shop in
      try shop.seal()
      #expect(
        try shop.require("imagegen diff shop --against plain --fail-on content").contains("not compared"))
      try shop.require(
        """
        imagegen build shop; imagegen operators add other other.pub --identity laptop
        imagegen operators remove other --identity laptop; imagegen diff shop --fail-on content
        echo next | imagegen secrets set shop/mail --identity laptop
        """)
      let changed = try shop.require("imagegen diff web")
      #expect(changed.hasPrefix("shop/web: 2 restart\n  restarts app.service\n"), "\(changed)")
      try shop.place.edit("profiles/shop/services/app.yaml", "db: {secret: db}", "disk: {secret: disk}")
      #expect(
        try shop.require("imagegen diff vault").contains(/- extra-files\S*db .*\n  \+ extra-files\S*disk/))
    }
  }

  // MARK: Incomplete, or another one

  @Test(arguments: ["rm -r secrets", "find secrets/shop -type f ! -name '*.crt' ! -name '*.pub' -delete"])
  func `what the store lacks is not compared, and stays in out`(loss: String) throws {
    try SecretShop.with { shop in
      try shop.require("imagegen build shop; cp -a secrets backup; \(loss)")
      let before = try shop.require("cd out; \(Self.digests)")
      let compared = try shop.require("imagegen diff shop --fail-on content")
      #expect(compared.contains("? disk-keys/disk  (not compared: the secret is not in this secret store)"))
      for _ in 1...2 { #expect(try shop.require("imagegen build shop; \(Self.verify)").contains("CE045")) }
      #expect(try shop.require("cd out; \(Self.digests)") == before)
      let missing = try shop.place.json("out/shop/vault/manifest.json")["missing"]?.elements
      #expect(missing?.first?["secret"]?.text == "vault/disk")
      #expect(try !shop.require("imagegen build shop --secrets backup").contains("CE045"))
    }
  }

  @Test(
    .requires(.age, .git),
    arguments: [
      "rm -rf secrets profiles/shop/*.id; echo next | imagegen secrets set shop/mail",
      "rm -rf secrets profiles/shop/*.id; echo next | imagegen secrets set shop/mail; imagegen operators add laptop laptop.pub --identity laptop",
      "cp secrets/shop/keys/db secrets/shop/vault/disk",
      "rm -r secrets profiles/shop/nodes/vault.yaml",
      "rm secrets/shop/vault/disk; imagegen build shop; cp secrets/shop/keys/db secrets/shop/vault/disk",
    ], [":", age])
  func `a last copy that has to make way is set aside`(change: String, before: String) throws {
    try SecretShop.with { shop in
      let passphrase = try shop.place.text("secrets/shop/vault/disk")
      let said = try shop.require("imagegen build shop; \(before); \(change); imagegen build shop")
      #expect(said.contains(/CE045.* to out\/.last-copies\/shop\/1/))
      let copy = "out/.last-copies/shop/1/vault/disk-keys/disk"
      #expect(try shop.place.text(copy) == passphrase && shop.place.mode(copy) == 0o600)
      try shop.require("git init -q; git check-ignore \(copy)")
    }
  }

  @Test func `a secret that its own store replaces leaves no copy`() throws {
    try SecretShop.with { shop in
      try shop.require("imagegen build shop; echo next | imagegen secrets set shop/mail; imagegen build shop")
      #expect(try shop.run("grep -r \(SecretShop.token) out").status == 1)
    }
  }

  @Test(arguments: ["chmod 640", "chmod 604", "ln -sf mail"])
  func `a secret that others may read stops the build`(command: String) throws {
    try SecretShop.with { shop in
      let built = try shop.run("\(command) secrets/shop/keys/db; imagegen build web")
      #expect(built.status == 3 && built.errors.contains("keys/db"))
      #expect(try shop.place.names("out") == [])
    }
  }
}
