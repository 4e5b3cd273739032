import Requirements
import Testing

/// The environment file that `{secret-value: …}` becomes. Tests/Rollout/Lab/values.py gives it to systemd.
@Suite(.requires(.openSSH)) struct SecretValueTests {
  @Test(arguments: [
    ("as: 'postgres://app:{value}@db/app'", "postgres://app:a%2Fb%20%C3%A9~@db/app"),
    (
      "as: '-Durl=jdbc:mysql://db?p={value} -Dp={value}'",
      "-Durl=jdbc:mysql://db?p=a%2Fb%20%C3%A9~ -Dp=a/b é~"
    ),
    ("as: 'Endpoint=sb://bus/;Key={value}'", "Endpoint=sb://bus/;Key=a/b é~"),
    (#"as: '{"url":"https://db","key":"{value}"}'"#, #"{"url":"https://db","key":"a/b é~"}"#),
    ("as: 'https://hooks.example/{value}', encode: none", "https://hooks.example/a/b é~"),
    ("encode: url", "a%2Fb%20%C3%A9~"),
  ])
  func `a secret is percent-encoded inside a URL, unless the profile says otherwise`(
    keys: String, value: String
  ) throws {
    try SecretShop.with(variable: "{secret-value: mail, \(keys)}") { shop in
      try shop.require("printf 'a/b é~' >secrets/shop/keys/mail; imagegen build web")
      #expect(try shop.require(". \(SecretShop.delivered)/app.*.env; printf %s \"$TOKEN\"") == value)
    }
  }

  @Test(arguments: [
    (#"printf 'a\0b'"#, "NUL"), (#"printf 'a\377'"#, "UTF-8"), (#"printf '\357\277\276'"#, "noncharacter"),
    ("yes | head -c 131066", "too long"),
  ])
  func `a value that systemd would not pass on stops the build`(command: String, cause: String) throws {
    try SecretShop.with { shop in
      let built = try shop.run("\(command) >secrets/shop/keys/mail; imagegen build web")
      #expect(built.status == 1 && built.errors.contains(cause), "\(built.errors)")
      #expect(built.errors.contains("keys/mail cannot be the value of TOKEN"))
      #expect(try shop.place.names("out") == [])
    }
  }

  @Test(.requires(.nix))
  func `the value is only in private extra files, and the flake names the file`() throws {
    try SecretShop.with { shop in
      try shop.require("imagegen build shop")
      let holders = try shop.require("grep -rl \(SecretShop.token) out").split(separator: "\n")
      #expect(holders.count == 4)
      for path in holders {
        #expect(try shop.place.mode(String(path)) == 0o600 && path.contains("/extra-files/"))
      }
      let file = try #require(holders.first { $0.contains("/vault/") && $0.hasSuffix(".env") })
      let evaluated = try shop.require(
        "nix-instantiate --store dummy:// --eval --strict --json --arg self '{}' --arg config '{}' --arg inputs '{}' --arg lib '{}' --arg pkgs '{}' --arg thisNode '{}' -A systemd.services.app.serviceConfig.EnvironmentFile out/shop/flake/services/app.nix"
      )
      #expect(
        evaluated.contains("\"\(file.trimmingPrefix("out/shop/vault/extra-files"))\""))
    }
  }

  @Test func `a missing given secret names the command that supplies it`() throws {
    try SecretShop.with { shop in
      let said = try shop.require("rm secrets/shop/keys/mail; imagegen build web")
      #expect(said.contains("(listed in manifest.json): run `imagegen secrets set shop/mail`\n"))
    }
  }
}
