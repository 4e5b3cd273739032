extension RuleFixture {
  /// The inputs for the TP rules and for GR042, which is defined with them.
  static let templates: [RuleFixture] = [
    // instance-of-plain-unit
    RuleFixture(
      "TP001",
      nearMisses: [
        "# a-b.service\n[Service]\nExecStart=/bin/a --name %j --date %%i",
        "# a@b.service\n[Service]\nExecStart=/bin/a --name %i",
        "# a.service\n[Service]\nExecStart=/bin/a\n# service.d/x.conf\n[Service]\nEnvironment=INSTANCE=%i",
      ]),
    // unescaped-instance-with-dash
    RuleFixture(
      "TP002",
      nearMisses: [
        templateService("%I") + targetWantingInstance("web1"),
        templateService("%i") + targetWantingInstance("web-1"),
        templateService("%I") + targetWantingInstance("-"),
        templateService("%I") + targetWantingInstance("-etc-a.conf"),
        templateService("/%I/keys") + targetWantingInstance("usr-share-oem"),
      ]),
    // instance-not-unescapable
    RuleFixture(
      "TP003",
      nearMisses: [
        templateService("%i") + targetWantingInstance("a\\z"),
        templateService("%I") + targetWantingInstance("a\\x2db"),
      ]),
    // template-depends-on-itself
    RuleFixture(
      "TP004",
      nearMisses: [
        "# a@.service\n[Unit]\nAfter=a@0.service\n[Service]\nExecStart=/bin/a %i",
        "# a@.service\n[Unit]\nAfter=a@%i.socket\n[Service]\nExecStart=/bin/a %i",
      ]),
    // instances-all-alike
    RuleFixture(
      "TP005",
      nearMisses: [
        "# a@.service\n[Service]\nExecStart=/bin/a\nStandardInput=socket\n# a.socket\n[Socket]\nListenStream=80\n"
          + "Accept=yes\n[Install]\nWantedBy=sockets.target",
        "# a@.service\n[Unit]\nDescription=a of %i\n[Service]\nExecStart=/bin/a",
      ]),
    // dependency-on-template
    RuleFixture(
      "GR042",
      nearMisses: [
        "# a@.service\n[Unit]\nWants=b@.service\n[Service]\nExecStart=/bin/a %i\n# b@.service\n[Service]\n"
          + "ExecStart=/bin/b %i",
        "# a.service\n[Unit]\nWants=b@%n.service\n[Service]\nExecStart=/bin/a\n# b@.service\n[Service]\n"
          + "ExecStart=/bin/b %i",
      ]),
    // specifier-not-for-names
    RuleFixture(
      "TP006",
      nearMisses: [
        "# a@.service\n[Unit]\nAfter=%p-setup@%i.service b@%H.service\nRequiresMountsFor=/srv/%I\n[Service]\nExecStart=/bin/a %I"
      ]),
  ]

  private static func templateService(_ specifier: String) -> String {
    "# app@.service\n[Service]\nExecStart=/bin/app --name \(specifier)\n"
  }

  private static func targetWantingInstance(_ instance: String) -> String {
    "# main.target\n[Unit]\nWants=app@\(instance).service\n"
  }
}
