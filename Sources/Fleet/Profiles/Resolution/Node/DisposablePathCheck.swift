internal import Diagnostics
internal import FleetModel

/// Finds the entries of `may-lose` that name none of their service's directories.
struct DisposablePathCheck {
  let node: Node

  var report: Report {
    var report = Report()
    // The volumes of an image are unknown until it has been built.
    for service in node.services where service.container == nil || service.container?.image != nil {
      let directories =
        service.state.map(\.hostPath.value)
        + (service.writablePaths.map(\.value) + (service.container?.image?.volumes ?? [])).map(\.description)
      for path in service.disposablePaths where !directories.contains(path.value.description) {
        let choices =
          directories.isEmpty ? "" : ", or name one of these: " + directories.joined(separator: ", ")
        var finding = Diagnostic(
          ProfileRules.contradiction, "\(path.value) is not a directory of \(service.name.value)",
          at: path.span,
          help: "remove it from `may-lose`" + choices)
        finding.stopsOnlyReleases = true
        report.add(finding)
      }
    }
    return report
  }
}
