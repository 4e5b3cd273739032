internal import Diagnostics
internal import FleetModel
internal import YAMLSources

/// Makes the service that one node runs from its template, by replacing the references in it.
///
/// Each stage returns a part of the service. It changes the `Evaluation` only by recording findings and the references that
/// it has replaced. A reference can name only what an earlier stage has returned, so the order of the stages matters.
struct ServiceResolution {
  let template: ServiceTemplate
  /// The node's evaluation of this service before any stage has run.
  let evaluation: Evaluation
  /// The directory to which secrets are delivered, unless the service names a path.
  let secretsDirectory: TargetPath
  let certificateNames: CertificateNames

  /// Returns the resolved service, with its trial instance if it asks for one with `try-first`.
  func resolve() -> ResolvedService {
    var resolved = runStages(forTrialInstance: false)
    let tryFirst = template.tree[ServiceKeys.tryFirst]
    guard tryFirst.value else { return resolved }

    let check = TrialInstanceCheck(resolved, tree: template.tree, requestedAt: tryFirst.span)
    let errors = check.findErrors()
    for finding in errors.isEmpty ? check.findWarnings() : errors { resolved.evaluation.add(finding) }
    // The trial instance is the same service with other ports, so its findings would only repeat those above.
    if errors.isEmpty {
      resolved.evaluation.service.twin = Twin(runStages(forTrialInstance: true).evaluation.service)
    }
    return resolved
  }

  /// Runs all stages in order, for the service itself or for its trial instance.
  private func runStages(forTrialInstance isTrial: Bool) -> ResolvedService {
    let tree = template.tree
    var evaluation = evaluation
    evaluation.declaredParameters = template.parameters
    if isTrial { evaluation.service.unitName.value = Twin.unitName(of: template.fixed.name.value) }

    // 1. What other keys refer to.
    let declaredPorts = PortResolution.resolvePorts(in: tree, using: &evaluation)
    let ports = declaredPorts.map { evaluation.addingAdmittedNodes(to: $0) }
    evaluation.service.ports = isTrial ? PortResolution.renumberForTrialInstance(ports) : ports
    evaluation.service.ports = PortResolution.addSockets(in: tree, using: &evaluation)
    evaluation.evaluatePosture(in: tree)
    evaluation.service.posture = evaluation.postureFacts
    let credentials = CredentialResolution.resolve(
      template.credentials, for: evaluation, secretsDirectory: secretsDirectory, names: certificateNames)
    evaluation.adopt(credentials)

    // 2. What the program is told. The ports that these stages name are those that it knows about.
    evaluation.forgetNamedPorts()
    if !evaluation.isNixOS { evaluation.service.moveArchivesToDirectories() }
    evaluation.service.files = FileResolution.placeFiles(of: template, using: &evaluation)
    evaluation.service.pathEntries = PathEntryResolution.resolveEntries(in: tree, using: &evaluation)
    evaluation.service.files = FileResolution.fillFiles(of: template, using: &evaluation)
    evaluation.service.environment = VariableResolution.resolveEnvironment(in: tree, using: &evaluation)
    evaluation.service.environmentFile = VariableResolution.resolveEnvironmentFile(
      in: tree, using: &evaluation)
    let secrets = VariableResolution.resolveSecretEnvironment(
      in: tree, secretsDirectory: secretsDirectory, using: &evaluation)
    evaluation.service.secretEnvironment = secrets
    if let secrets { evaluation.service.secretPaths.append(secrets.path.value) }
    CommandResolution.checkRawCommandsForSecrets(in: tree, using: &evaluation)
    evaluation.service.command = CommandResolution.resolveCommand(in: tree, using: &evaluation)
    let passedPorts = evaluation.namedPorts
    evaluation.markPortsWithListenReferences()
    evaluation.checkStatesOfInstances()

    // 3. How the node checks, reloads and starts it.
    evaluation.service.validation = CommandResolution.resolveValidation(in: tree, using: &evaluation)
    evaluation.service.reload = CommandResolution.resolveReload(in: tree, using: &evaluation)
    evaluation.service.health = HealthResolution.resolveHealth(in: tree, using: &evaluation)
    HealthResolution.checkProbesOfSockets(using: &evaluation)
    evaluation.service.start = StartResolution.addLimitsOfNewReleases(in: tree, for: evaluation)

    // 4. What runs beside it.
    evaluation.service.join = StepResolution.resolveJoin(in: tree, using: &evaluation)
    evaluation.service.setup = StepResolution.resolveSetup(in: tree, using: &evaluation)
    let tasks = TaskResolution.resolveTasks(in: tree, secretsDirectory: secretsDirectory, using: &evaluation)
    evaluation.service.tasks = tasks.tasks

    // 5. The rest of its unit. A container's image is added only now, so that no reference can name it.
    if let image = evaluation.service.container?.imageDirectory {
      evaluation.service.directories.append(image)
    }
    CommandResolution.checkRawDirectivesForReferences(in: tree, using: &evaluation)
    evaluation.service.dependencies = StartResolution.resolveDependencies(of: template, for: evaluation)

    var deliveries = credentials.deliveries
    if let secrets { deliveries.append(secrets.delivery) }
    return ResolvedService(
      evaluation: evaluation, deliveries: deliveries + tasks.deliveries, passedPorts: passedPorts)
  }
}

extension Container {
  /// The directory of the service in which a node gets the container's image.
  fileprivate var imageDirectory: ServiceDirectory? {
    Name("container").map { name in
      ServiceDirectory(
        name: Sourced(name, origin), path: Sourced(imagePath, origin), content: nil, build: step)
    }
  }
}
