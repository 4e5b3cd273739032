import Diagnostics
import Testing

@testable import UnitInspection

/// Mistakes that the tags of a template must not hide, each beside a template that is right.
@Suite struct TemplateMistakeTests {
  private func findings(_ text: String) throws -> [String] {
    try UnitTree.with(["u/a.service.j2": text + "\n[Install]\nWantedBy=multi-user.target\n"]) { tree in
      var places = UnitPlaces(profiles: "")
      places.paths = [tree.folder + "/u"]
      return try LintRequest(places).answer().report.sorted.filter { $0.severity > .note }
        .map { "\($0.code) \($0.severity.rawValue)" }
    }
  }

  @Test(
    arguments: [
      ("{{ ansible_managed | comment }}", true), ("{# Managed\n   by us #}", true), ("<%# header %>", true),
      ("{# a #}{{ header }}", false), ("{{ header }}", false), ("{% include 'base' %}", false),
    ])
  func `a header that leaves a comment hides nothing`(header: String, isComment: Bool) throws {
    let found = try findings(header + "\n[Service]\nExecStart=/a\nExecStart=/b")
    #expect(found == (isComment ? ["EX006 error"] : []))
  }

  @Test(
    arguments: [
      ("--a\n  --b={{ b }}", ["SY001 error"]), ("--a\n{% if b %}\n  --b=1\n{% endif %}", ["SY001 error"]),
      ("--a\n{% for b in all %}\n  -v {{ b }} \\\n{% endfor %}\n  image", ["SY011 error"]),
      ("--a\n{%- if b %}\n  --b=1\n{% endif %}", []),
      ("\\\n{% if b %}\n  --b=1\n{% else %}\n  --c=1 \\\n  --d\n{% endif %}", []),
      ("--a {% if b %}\\{% endif %}\n{% if b %}\n  -b\n{% endif %}", []),
      ("--a {{ '\\\\' if b }}\n  --b={{ b }}", []),
      ("--a={{ a }} \\\nRestart=always", ["SY008 warning"]),
      ("\\\n{% if a %}\n  --a \\\n{% endif %}\n{{ last }}\nRestart=always", []),
    ] as [(String, [String])])
  func `a backslash is missing or left over in every build`(rest: String, found: [String]) throws {
    #expect(try findings("[Service]\nExecStart=/bin/a " + rest) == found)
  }

  @Test(
    arguments: [
      ("\"{{ a }}", ["SY012 error"]), ("{{ a | default(\"'\") }}", []),
      ("{% if a %}'a{% else %}'b{% endif %}'", []), ("\"{{\n a }}\"", []),
      ("${a == \"\" ? \"\" : \"--a=${a}\"} --b=\"$${B}\"", []),
      ("-c 'date +%s > {{ file }}'", ["SY019 warning"]), ("-c 'echo {{ \"%s\" % a }}'", []),
    ] as [(String, [String])])
  func `quotes and specifiers count outside of tags`(arguments: String, found: [String]) throws {
    #expect(try findings("[Service]\nExecStart=/bin/sh " + arguments) == found)
  }

  @Test(
    arguments: [
      ("[unit]\nDescription=A", ["SY005 error"]), ("Description={{ a }}\nAfter=b.service", ["SY010 error"]),
      ("{{ header }}\nDescription=A", []),
    ] as [(String, [String])])
  func `a template with a wrong first header is still a unit`(start: String, found: [String]) throws {
    #expect(try findings(start + "\n[Service]\nExecStart=/a") == found)
  }
}
