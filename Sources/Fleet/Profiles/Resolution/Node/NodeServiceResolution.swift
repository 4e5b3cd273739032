internal import Diagnostics
internal import FleetModel
internal import YAMLSources

/// Resolves all services of one node, each with the node's overrides and parameters.
struct NodeServiceResolution {
  let context: FleetContext
  let composed: ComposedNode
  let entry: NodeEntry
  /// The directory to which secrets are delivered unless a service chooses another.
  let secretsDirectory: TargetPath
  /// The node of the first pass of `NodeResolution`, or `nil` during that pass.
  @Indirect var draft: Node?

  /// Returns the services of a node whose own settings are resolved, with their deliveries and findings.
  func resolveServices(of node: Node) -> ResolvedNodeServices {
    var result = ResolvedNodeServices()
    let certificateNames = makeCertificateNames(for: node)
    var node = node
    var templates: [ServiceTemplate] = []
    for name in composed.services.map(\.value) {
      let earlierCount = result.report.diagnostics.count
      if let template = loadTemplate(of: name, for: node, report: &result.report) {
        let resolved = resolveService(
          from: template, clusterRole: node.clusterRole, certificateNames: certificateNames,
          peerNetworks: result.peerReferences.networks)
        result.collect(from: resolved)
        result.report.merge(checkPeerLists(of: name, in: resolved.evaluation))
        node.services.append(resolved.evaluation.service)
        result.repositories += template.tree.namedEntries(in: ServiceKeys.repositories)
        templates.append(template)
      }
      let isDoubtful = result.report.diagnostics[earlierCount...].contains {
        $0.severity == .error && !$0.stopsOnlyReleases
      }
      if isDoubtful { result.doubtfulServices.insert(name) }
    }
    result.report.merge(ServiceShape.reportProbes(in: templates, of: node))
    markDependencies(in: &node.services)
    result.services = node.services
    return result
  }

  /// Returns the template of a service with the node's overrides, or `nil` if the node cannot run that service.
  private func loadTemplate(of name: Name, for node: Node, report: inout Report) -> ServiceTemplate? {
    guard let checked = NodeTemplates.template(of: name, on: composed, context), let template = checked.value
    else { return nil }
    // `FleetResolution` has reported the findings of a template that the node does not change.
    if composed.changes(name) { report.merge(checked.report) }
    let shapeReport = context.profiles.reading.weigh(ServiceShape.report(on: template, of: node))
    report.merge(shapeReport)
    guard !shapeReport.hasErrors else { return nil }
    report.merge(checkArchitecture(of: template.fixed.programs, against: node.target))
    return template
  }

  /// Resolves one service with the node's parameters.
  ///
  /// - Parameter peerNetworks: The networks that earlier services have chosen for the names of other nodes.
  private func resolveService(
    from template: ServiceTemplate, clusterRole: String, certificateNames: CertificateNames,
    peerNetworks: [Name: Sourced<Name>]
  ) -> ResolvedService {
    var evaluation = Evaluation(
      context: context, entry: entry, role: clusterRole, service: template.fixed,
      parameters: ParameterResolution.resolve(template, settings: composed.tree).value ?? [:])
    evaluation.isNixOS = composed.isNixOS
    evaluation.configuresNetwork =
      composed.isNixOS || composed.tree.contains(NodeKeys.disk) || composed.tree[NodeKeys.networkd].value
    evaluation.peerNetworks = peerNetworks
    evaluation.draft = draft
    return ServiceResolution(
      template: template, evaluation: evaluation, secretsDirectory: secretsDirectory,
      certificateNames: certificateNames
    ).resolve()
  }

  /// Returns a finding for each list of peers in a service that the node has overridden with other members.
  private func checkPeerLists(of name: Name, in evaluation: Evaluation) -> Report {
    guard composed.changes(name), let declared = context.templates[name] else { return Report() }
    return PeerListCheck.report(on: evaluation.service, declared: declared, evaluation: evaluation)
  }

  /// Returns the host names and addresses for which the certificates of all the node's services are valid.
  private func makeCertificateNames(for node: Node) -> CertificateNames {
    var hostNames: Set<String> = [node.hostName.value.description, node.fullName]
    if composed.services.contains(where: { context.secureOnLoopback.contains($0.value) }) {
      hostNames.insert("localhost")
    }
    return CertificateNames(
      hostNames: hostNames.sorted(), addresses: Set(entry.addresses.map(\.address.value)).sorted())
  }

  /// Returns an error for each payload that is built for another processor than the node's.
  ///
  /// A payload is one file for all nodes, and they may have different processors.
  private func checkArchitecture(of programs: [Program], against target: Target) -> Report {
    var report = Report()
    for payload in programs.compactMap(\.payload) {
      guard let architecture = payload.architecture, architecture != target.architecture.value else {
        continue
      }
      report.add(
        Diagnostic(
          MeaningRules.payloadUnusable,
          "payload \(payload.path.value) is a program for \(architecture.rawValue), not \(target.architecture.value.rawValue)",
          at: payload.path.span,
          related: target.architecture.span.map { [Label("the node's architecture", at: $0)] } ?? [],
          help: "build it for \(target.architecture.value.rawValue), or set target.architecture of the node",
          node: entry.name.value.description))
    }
    return report
  }

  /// Sets `isDependency` for each service in which another service may keep its data.
  private func markDependencies(in services: inout [Service]) {
    // The node's overrides may add dependencies that the fleet's services lack.
    let localStores = services.flatMap(\.possibleDataStores)
    for index in services.indices {
      let name = services[index].name.value
      services[index].isDependency = context.possibleDataStores.contains(name) || localStores.contains(name)
    }
  }
}
