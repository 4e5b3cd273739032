public import Diagnostics

/// What is wrong with the tags of a template, whatever kind of file it becomes.
public enum TagRules {
  public static let all: [Rule] = [broken, joined]

  static let broken = Rule(
    "TP007", "broken-tag", .error,
    finds: "A tag or a block of a Jinja or Go template that does not end, or an end without its start.",
    why: "The template cannot be rendered, so the file is never installed.",
    example:
      "# web.service.j2\n[Unit]\n{% for unit in needs %}\nAfter={{ unit }}\n[Service]\nExecStart=/bin/web",
    instead:
      "# web.service.j2\n[Unit]\n{% for unit in needs %}\nAfter={{ unit }}\n{% endfor %}\n[Service]\nExecStart=/bin/web"
  )

  static let joined = Rule(
    "TP008", "tag-joins-lines", .error,
    finds: "A tag of a template that removes the line break before a setting or a section header.",
    why: """
      The setting becomes a part of the line before it. Ansible removes the line break after every {% … %}, and a \
      tag with - removes all of them on that side.
      """,
    example:
      "# templates/web.service.j2\n[Service]\nExecStart=/bin/web {% if debug %}-v{% endif %}\nUser=web",
    instead:
      "# templates/web.service.j2\n[Service]\nExecStart=/bin/web {% if debug %}-v{% endif %}\n\nUser=web",
    ignoreWhen: "Another program than Ansible renders this file, without Jinja's trim_blocks.")
}
