import Diagnostics
import Testing

/// Valid profiles that most likely mean something else, and their near misses.
@Suite struct IntentTests {
  // MARK: Paths of secrets

  @Test(arguments: [
    "environment: {POSTGRES_PASSWORD: SECRET}", "environment: {api_token: SECRET}",
    "environment: {MYSQL_PWD: SECRET}",
    "environment-file: {path: /etc/app/env, entries: {PGPASSWORD: SECRET}}",
    "files: {a: {env: {SECRET_KEY_BASE: SECRET}}}", "files: {a: {toml: {requirepass: SECRET}}}",
    "files: {a: {json: {users: [{name: a, password: SECRET}]}}}", "files: {a: {json: {apiKey: [SECRET]}}}",
    "tasks: {dump: {script: pg_dump, environment: {PGPASSWORD: SECRET}}}",
    "command: [{program: server}, --password, SECRET]",
    "health: {live: {command: [/usr/bin/app, --token, SECRET]}}",
    "health: {live: {http: http, headers: {Authorization: SECRET}}}",
  ])
  func `a secret's path under a password's name is an error that one line settles`(line: String) throws {
    for path in ["{secret: password}", "{key: tls}", "/run/credentials/app.service/password"] {
      #expect(
        try TextFleet(
          service: line.replacing(" SECRET}", with: " \(path)}").replacing("SECRET]", with: path + "]")
        ).codes == ["PR102"])
    }
    let settled = "{secret: password, as-path: true}"
    let fleet = try TextFleet(
      service: line.replacing(" SECRET}", with: " \(settled)}").replacing("SECRET]", with: settled + "]"))
    #expect(fleet.codes == [])
  }

  @Test(arguments: [
    "environment: {POSTGRES_PASSWORD_FILE: {secret: password}, PGPASSFILE: {secret: password}}",
    "environment: {TLS_KEY: {key: tls}, TOKEN_CA: {authority: tls}, SECRET_KEYFILE: {key: tls}}",
    "files: {a: {json: {passwordFile: {secret: password}, password: {path: {secret: password}}}}}",
    "command: [{program: server}, --password-file, {secret: password}, --no-password, {secret: password}]",
  ])
  func `a name that means a path takes one`(line: String) throws {
    #expect(try TextFleet(service: line).codes == [])
  }

  @Test func `the help for a password in plain text leads to a valid profile`() throws {
    let help = try #require(
      try TextFleet(service: "environment: {DB_PASSWORD: hunter2}").findings.first?.help)
    let value = try #require(help.firstMatch(of: /write (.*) here/)).1.replacing("NAME", with: "password")
    #expect(try TextFleet(service: "environment: {DB_PASSWORD: \(value)}").codes == [])
  }

  // MARK: References inside a text

  @Test(arguments: [
    "listen {port: http};", "bind { listen: http }", "name {node: name}", "include {file: a}",
    "{each: app, port: http}", "key={secret:password}",
  ])
  func `a reference inside a text is reported`(text: String) throws {
    #expect(try TextFleet(service: "files: {a: {text: 'x \(text)'}}").codes == ["PR103"])
    #expect(
      try TextFleet(service: "files: {a: {text: x}}\nenvironment: {A: 'x \(text)'}").codes == ["PR103"])
  }

  @Test(arguments: [
    "server { listen 80; location / { root /srv; } }", #"{"port": "http", "file": "a"}"#, "{port: 8080}",
    "{port: metrics}", #"{port: "http"}"#, "${port:-http} ${file:a} ${HOME}", "{env:HOME} {{ .Port }}",
    "{port: http, protocol: TCP}", "{", "{port:", "awk {print $1}",
  ])
  func `braces of other languages are not reported`(text: String) throws {
    #expect(try TextFleet(service: "files: {a: {text: 'x \(text)'}}").codes == [])
  }

  @Test func `a list as a file's text needs its separator`() throws {
    let each = "files: {a: {text: {each: app, port: http, as: 'server {name}'"
    #expect(try TextFleet(service: each + "}}}").codes == ["PR104"])
    #expect(try TextFleet(service: each + #", join: "\n"}}}"#).codes == [])
  }

  // MARK: Overrides

  private static let service = """
    parameters: {debug: {type: boolean, default: "true"}}
    files: {config: {toml: {level: info, api: {auth: false}}}}
    environment: {LISTEN: {listen: http}}
    """

  @Test(arguments: [
    "override: {app: {files: {config: {toml: {level: warn}}}}}",
    "override: {app: {files: {config: {toml: {level: warn, api: {tls: true}}}}}}",
    "override: {app: {command+: [-v]}}", "override: {app: {credentials: {tls: {usage+: [server]}}}}",
    "addresses: {six: 'fd00::11'}",
    "override: {app: {files: {config: {toml+: {debug: {parameter: debug}}}}}}",
  ])
  func `an override that merges with the service gets no finding`(node: String) throws {
    #expect(try TextFleet(service: Self.service, node: node).codes == [])
  }

  @Test(arguments: [
    "override: {app: {files: {config: {toml+: {level: warn}}}}}",
    "override: {app: {files: {config: {toml=: {level: warn}}}}}",
    "override: {app: {files: {config: {toml: {level: warn, api: {auth: true}}}}}}",
    "override: {app: {files: {config: {toml: {level: null}}}}}", "override: {app: {command+: [-q]}}",
  ])
  func `an override with one meaning gets no warning`(node: String) throws {
    #expect(try TextFleet(service: Self.service, node: node).codes == [])
  }

  // MARK: Names

  @Test func `variables may have lower-case names`() throws {
    let fleet = try TextFleet(
      service: """
        command: [{program: server}, {env: http_proxy}, {env: _Mixed}]
        environment: {http_proxy: a}
        environment-file: {path: /etc/app/env, entries: {_Mixed: b}}
        files: {more: {env: {ConnectionStrings__Default: c}}}
        tasks: {show: {script: env, environment: {no_proxy: d}}}
        """)
    #expect(fleet.codes == [])
    #expect(fleet.outputs["units/app.service"]?.contains("${http_proxy} ${_Mixed}") == true)
    #expect(fleet.outputs["files/etc/app/more.env"]?.contains("ConnectionStrings__Default=") == true)
    #expect(try TextFleet(service: "environment: {9lives: a, a.b: c}").codes == ["PR022", "PR022"])
  }

  @Test(arguments: [
    #"{Host: "a\r\nX: y"}"#, "{Host: é}", "{'Ho st': a}", "{Host: ' a'}", "{Content-Length: 1}",
    "{host: a, Host: b}",
  ])
  func `a probe's header that would break the request is refused`(headers: String) throws {
    let fleet = try TextFleet(service: "health: {live: {http: http, headers: \(headers)}}")
    #expect(fleet.findings.map(\.severity) == [.error])
  }
}
