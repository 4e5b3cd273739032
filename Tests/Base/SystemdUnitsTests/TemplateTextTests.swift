import SystemdUnits
import Testing

/// What a build fills in, and what looks like it.
@Suite struct TemplateTextTests {
  @Test(arguments: [
    "@bindir@/a", "--user=@USER@", "{{ bindir }}/a", "<%= bindir %>/a", "{% if a %}", "{bindir}/a",
    "-{bindir}/a",
    "{envfiledir}", "a{LOWER_DIR}b", "lowerdir={A},upperdir=/b", "#SBINDIR#/a",
    "A=@private-libs@", "/opt/@project.name@/a", "python@VERSION@",
  ])
  func `places are found`(value: String) {
    #expect(TemplateText.hasPlace(value))
    #expect(TemplateText.hasPlace(Array("[Service]\nExecStart=\(value)\n".utf8)))
  }

  @Test(arguments: [
    "a@b.service", "getty@tty1.service", "a@b@c", "${BINDIR}/a", "$BINDIR/a", "%{HTTP_HOST}", "awk '{print}'",
    "awk {print} a", "find -exec rm {} +", "/usr/share/main.{c[vl]d,inc}", "curl http://[::1]/{id}/a",
    "grep -E a{2}",
    "# Notes", "## A ##", "a#b#", "a < b", "@system-service @basic-io", "a@b.service,c@d.service",
  ])
  func `commands, formats and names have none`(value: String) {
    #expect(!TemplateText.hasPlace(value))
    #expect(!TemplateText.hasPlace(Array("[Service]\nExecStart=\(value)\n".utf8)))
  }

  @Test(arguments: [
    ("PREFIX/bin", true), ("/bin/a PREFIX/etc", true), ("--root=INSTALL_DIR/a", true), ("/PREFIX/bin", false),
    ("$HOME/a", false), ("a/B/c", false), ("Prefix/bin", false), ("/usr/lib/GCC/12", false), ("12/13", false),
  ])
  func `plain words in capitals may be places in a template`(value: String, isPlace: Bool) {
    #expect(TemplateText.hasPlainPlace(value) == isPlace)
  }
}
