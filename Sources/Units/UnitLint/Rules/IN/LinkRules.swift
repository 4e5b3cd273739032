import Diagnostics
import SystemdUnits
import UnitGraphs

/// IN001 to IN005
enum LinkRules {
  static let dangling = Rule(
    "IN001", "alias-to-nothing", .warning,
    finds: "A link in a unit directory to a file or unit that does not exist.",
    why: "The link is usually left over from a removed unit. Starting the unit fails with \"not found\".",
    example: "# web.service -> nginx.service",
    instead: "# web.service -> nginx.service\n# nginx.service\n[Service]\nExecStart=/bin/nginx")

  static let leftover = Rule(
    "IN002", "enabled-unit-missing", .warning, needs: .root,
    finds: "A link in .wants or .requires for a unit that does not exist.",
    why: "systemd silently ignores a link in .wants. With a link in .requires the start fails.",
    example: "# multi-user.target.wants/web.service -> ../web.service",
    instead:
      "# multi-user.target.wants/web.service -> ../web.service\n# web.service\n[Service]\nExecStart=/bin/web")

  static let file = Rule(
    "IN003", "file-for-link", .warning,
    finds: "A file in .wants or .requires that is not a link.",
    why: "systemd ignores everything except links there.",
    example: "# multi-user.target.wants/web.service\n[Service]\nExecStart=/bin/web",
    instead:
      "# multi-user.target.wants/web.service -> ../web.service\n# web.service\n[Service]\nExecStart=/bin/web")

  static let name = Rule(
    "IN004", "link-named-otherwise", .warning,
    finds: "A link in .wants or .requires whose name differs from the unit it points to.",
    why: "systemd uses the link's name, so it starts a different unit, or none.",
    example: "# multi-user.target.wants/web.service -> ../nginx.service\n" + units,
    instead: "# multi-user.target.wants/nginx.service -> ../nginx.service\n" + units)

  static let kind = Rule(
    "IN005", "alias-of-another-kind", .error,
    finds: "An alias (link or Alias=) with a different suffix than its unit, or without the @ of a template.",
    why: "systemd rejects the alias, so the name does not exist.",
    example: "# web.service\n[Service]\nExecStart=/bin/web\n[Install]\nAlias=http.socket",
    instead: "# web.service\n[Service]\nExecStart=/bin/web\n[Install]\nAlias=http.service")

  private static let units =
    "# web.service\n[Service]\nExecStart=/bin/web\n# nginx.service\n[Service]\nExecStart=/bin/n"

  static let rules = [
    UnitRule(
      dangling,
      .host { context, report in
        report.merge(danglingLinks(of: context.set, asked: context.asked, context.stock))
      }),
    UnitRule(
      leftover,
      .host { context, report in
        for link in context.set.links where context.isAsked(link.source) {
          let isKnown =
            context.set.index(providing: link.dependency) != nil || context.stock.has(link.dependency)
          guard !isKnown, link.isLocal || !context.mayExist(link.dependency) else { continue }
          report.add(
            context.finding(
              leftover, "\(link.path) refers to a unit that does not exist", at: link.source,
              unit: link.dependent.description, help: "delete the link, or add \(link.dependency)"))
        }
      }),
    UnitRule(
      file,
      .host { context, report in
        for entry in context.set.leftOver where context.isAsked(entry.source) {
          guard case .file = entry.content, let slash = entry.path.utf8.firstIndex(of: UInt8(ascii: "/")),
            [".wants", ".requires", ".upholds"].contains(where: entry.path[..<slash].hasSuffix)
          else { continue }
          let unit = entry.path.split(separator: "/").last.map(String.init) ?? entry.path
          report.add(
            context.finding(
              file, "\(entry.path) is not a link, so systemd ignores it", at: entry.source, unit: unit,
              help: "move the unit to the unit directory, and create a link to it here"))
        }
      }),
    UnitRule(
      name,
      .host { context, report in
        for link in context.set.links where context.isAsked(link.source) {
          guard let target = UnitName(link.target), target != link.dependency,
            target != link.dependency.template
          else { continue }
          // An alias of the unit is as good as its name.
          let own = context.set.index(providing: target)
          if own != nil, own == context.set.index(of: link.dependency.description) { continue }
          report.add(
            context.finding(
              name, "\(link.path) starts \(link.dependency), not \(target), which it points to",
              at: link.source,
              unit: link.dependent.description, help: "rename the link to \(target)"))
        }
      }),
    UnitRule(
      kind, traits: [.judgesValue], .host(checkKinds)),
  ]

  static func danglingLinks(of set: UnitSet, asked: Set<SourceID>?, _ stock: StockKnowledge) -> Report {
    var report = Report()
    func add(_ path: String, _ target: String, _ source: SourceID, _ unit: UnitName?, _ missing: String) {
      guard asked?.contains(source) ?? true else { return }
      report.add(
        Diagnostic(
          dangling, "\(path) points to \(target), which does not exist",
          at: Span(source: source, start: 0, end: 0), help: "delete the link, or add the \(missing)",
          unit: unit?.description))
    }
    for entry in set.danglingLinks {
      guard case .danglingLink(let target) = entry.content else { continue }
      let name = UnitName(entry.path)
      // Where the units are installed, systemd's own are there.
      if name.map(stock.has) != true { add(entry.path, target, entry.source, name, "file") }
    }
    for link in set.aliasLinks where !stock.has(link.target) {
      if let index = set.index(providing: link.target), set.units[index].hasFile { continue }
      if !link.isLocal, stock.isOpen, !stock.isNowhere(link.target, set) { continue }
      add(link.name.description, link.target.description, link.source, link.name, "unit")
    }
    return report
  }

  @Sendable private static func checkKinds(_ context: LintContext, _ report: inout Report) {
    for entry in context.set.leftOver where context.isAsked(entry.source) {
      guard case .link(let target) = entry.content, let own = UnitName(entry.path),
        let other = UnitName(target.split(separator: "/").last.map(String.init) ?? "")
      else { continue }
      let reason =
        own.type != other.type
        ? "its suffix differs from that of \(other)"
        : !own.type.mayHaveAliases
          ? "\(own.type.rawValue) units cannot have aliases" : "its @ and instance must match \(other)"
      report.add(
        context.finding(
          kind, "systemd rejects the alias \(own): \(reason)", at: entry.source,
          unit: own.description,
          help: "delete the link, or correct its name"))
    }
    for unit in context.set.units where !unit.isMasked && unit.has(.alias) && context.isAsked(unit) {
      let item = UnitCase(context, unit)
      let ending = (unit.name.isTemplate ? "@." : ".") + unit.name.type.rawValue
      for index in unit.indices(of: .alias) {
        for text in unit.names(at: index) where !text.utf8.contains(UInt8(ascii: "%")) {
          let alias = UnitName(text)
          let isFit =
            alias.map { alias in
              alias.type == unit.name.type && alias.type.mayHaveAliases
                && (alias.isTemplate == unit.name.isTemplate || (alias.isInstance && unit.name.isTemplate))
            } ?? false
          guard !isFit, unit.dependant(inAlias: text) == nil else { continue }
          report.add(
            item.finding(
              kind, "\(text) is not a valid alias for \(unit.name)", at: index,
              help: alias == nil
                ? "write \(text).\(unit.name.type.rawValue)"
                : "use a name that ends in \(ending), or remove the alias"))
        }
      }
    }
  }
}
