internal import DiagnosticRendering
internal import Diagnostics
internal import Host
internal import UnitGraphs
internal import UnitLint

/// `--fix` and `--diff`: what safe fixes make of the files asked about.
struct LintRepair {
  /// What was written.
  struct Outcome {
    /// How many findings were fixed.
    let count: Int
    /// How many files were written.
    let files: Int
  }

  /// A file that fixes change.
  private struct Change {
    let path: String
    let old: [UInt8]
    let new: [UInt8]
  }

  private let run: LintRun
  /// The codes and families on the command line. Only their notes are fixed.
  private let named: [String]
  /// The only files that may change, or `nil` for all that are asked about.
  private let files: Set<SourceID>?

  init(_ run: LintRun, named: [String], limitedTo files: Set<SourceID>?) {
    self.files = files
    self.run = run
    self.named = named
  }

  /// The findings, in which a fix is safe only if `write` would apply it.
  func tried(_ found: Report, in hosts: [HostUnits]) -> Report {
    let proved: Set<Diagnostic> = Set(
      LintFixes.proved(wanted(found), in: hosts.map(\.files)) { everything(in: hosts.with($0)) })
    var report: Report = Report()
    for var finding in found.diagnostics {
      if let fix = finding.fix, fix.applicability == .safe, !proved.contains(finding) {
        finding.fix = Fix(.unsafe, fix.edits)
      }
      report.add(finding)
    }
    return report
  }

  private func settle(_ hosts: [HostUnits]) -> LintFixes.Settled {
    LintFixes.settle(
      hosts.map(\.files), wanted: { wanted(run.findings(in: hosts.with($0)).found) },
      lint: { everything(in: hosts.with($0)) })
  }

  private func wanted(_ found: Report) -> [Diagnostic] {
    found.sorted.filter { $0.severity > .note || named.contains(where: $0.code.isNamed) }
      .filter { finding in finding.fix?.edits.allSatisfy { files?.contains($0.span.source) ?? true } ?? false
      }
  }

  /// A fix may do harm that only another rule finds, or only in a file that was not asked about.
  private func everything(in hosts: [HostUnits]) -> Report {
    var hosts: [HostUnits] = hosts
    for index in hosts.indices where !hosts[index].isAlternative { hosts[index].files.asked = nil }
    return LintRun(setup: run.setup.unfiltered, registry: run.registry).findings(in: hosts).found
  }

  /// The difference that `write` would make, as `patch -p1` and `git apply` take it.
  func difference(of hosts: [HostUnits]) -> [UInt8] {
    onlyOnce(changes(in: hosts, settle(hosts))).flatMap { change in
      UnifiedDiff.text(from: change.old, to: change.new, path: run.setup.place.shown(change.path))
    }
  }

  /// A file that several links lead to is changed once. What another of its names needs is left for the next run.
  private func onlyOnce(_ changes: [Change]) -> [Change] {
    var paths: Set<String> = []
    return changes.filter { paths.insert(run.setup.place.absolute($0.path)).inserted }
  }

  /// Writes the files that change, each in one step, with its mode and owner, and gives the hosts the new texts.
  /// A file that was changed since it was read is left alone, and no other is written then.
  func write(_ hosts: inout [HostUnits]) throws(CommandFailure) -> Outcome {
    let settled = settle(hosts)
    let changes = onlyOnce(self.changes(in: hosts, settled))
    do throws(HostError) {
      try HostFile.rewrite(changes.map { ($0.path, $0.old, $0.new) })
    } catch {
      let help =
        error.isOutdated
        ? "the file changed while it was being linted: run the command again"
        : error.isLackOfSpace ? "free some space, then run the command again: no file was changed" : nil
      throw CommandFailure(status: .environment, message: error.message, help: help)
    }
    hosts = hosts.with(settled.targets)
    return Outcome(count: settled.count, files: changes.count)
  }

  private func changes(in hosts: [HostUnits], _ settled: LintFixes.Settled) -> [Change] {
    let changed = Set(settled.changed)
    return zip(hosts, settled.targets).flatMap { host, target -> [Change] in
      zip(host.files.entries, target.entries).compactMap { old, new in
        guard changed.contains(old.source), let path = host.file(of: old.source),
          case .file(let before) = old.content, case .file(let after) = new.content, before != after
        else { return nil }
        return Change(path: path, old: before, new: after)
      }
    }
  }
}

extension [HostUnits] {
  fileprivate func with(_ targets: [LintTarget]) -> [HostUnits] {
    zip(self, targets).map { host, files in
      var host: HostUnits = host
      host.files = files
      return host
    }
  }
}
