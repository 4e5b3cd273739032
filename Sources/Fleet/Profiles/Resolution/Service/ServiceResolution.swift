internal import Bundles
internal import Diagnostics
internal import FleetModel
internal import YAMLSources

/// Makes the service that one node runs out of its template.
struct ServiceResolution {
  let template: ServiceTemplate
  /// Where secrets go unless the service says otherwise.
  let secretsDirectory: TargetPath
  var evaluation: Evaluation
  var deliveries: [Delivery] = []
  var isTwin: Bool = false
  /// The ports that the program is told of, in its command, its variables or its files.
  private(set) var passedPorts: Set<Name> = []

  init(template: ServiceTemplate, secretsDirectory: TargetPath, evaluation: Evaluation) {
    self.template = template
    self.secretsDirectory = secretsDirectory
    self.evaluation = evaluation
    self.evaluation.declaredParameters = template.parameters
  }

  var report: Report { evaluation.report }

  /// What must be the same on all members. It may refer to parameters and ports.
  mutating func posture() -> [PostureFact] {
    for (name, node) in template.tree.named("posture") {
      if let value = evaluation.text(node) { evaluation.posture[name.value.description] = value }
    }
    return evaluation.posture.map { PostureFact(key: $0.key, value: $0.value) }.sorted { $0.key < $1.key }
  }

  /// Completes `evaluation.service`.
  mutating func resolve(
    nodeRequestName: (Name) -> String, altNames: (names: [String], addresses: [IPAddress])
  ) {
    let fresh: ServiceResolution = self
    _ = ports()
    sockets()
    evaluation.service.posture = posture()
    evaluation.namedPorts = []
    evaluation.listenPorts = []
    credentials(nodeRequestName: nodeRequestName, altNames: altNames)
    files()
    environment()
    secretEnvironment()
    checkRawCommands()
    evaluation.service.command = command()
    passedPorts = evaluation.namedPorts
    for (index, port) in evaluation.service.ports.enumerated() {
      evaluation.service.ports[index].hasListenReference = evaluation.listenPorts.contains(port.name.value)
    }
    evaluation.checkStatesOfInstances()
    evaluation.service.validation = validation()
    evaluation.service.reload = reload()
    evaluation.service.health = health()
    checkProbesOfSockets()
    evaluation.service.start.attempts = attempts()
    evaluation.service.start.failsFast = failsFast()
    evaluation.service.join = join()
    evaluation.service.setup = setup()
    evaluation.service.tasks = tasks()
    shipImage()
    for directive in (template.tree["unit"]?.entries ?? []).flatMap(\.value.entries) {
      for value in [directive.value] + directive.value.elements { evaluation.checkTypedReferences(in: value) }
    }
    evaluation.service.dependencies = template.fixed.dependencies.map { dependency in
      var dependency = dependency
      let other = dependency.service.value
      dependency.isRemote =
        dependency.strength == .requires && !evaluation.entry.services.contains(other)
        && evaluation.context.runners[other]?.isEmpty == false
      dependency.unit =
        dependency.point == .joined
        ? Service.joinUnit(of: other)
        : evaluation.context.unitNames[other] ?? "\(other).service"
      return dependency
    }
    guard !isTwin else { return }
    evaluation.service.twin = twin(of: fresh) {
      $0.resolve(nodeRequestName: nodeRequestName, altNames: altNames)
    }
  }

  private mutating func command() -> [CommandWord] {
    var words: [CommandWord] = []
    let written = template.tree["command"]?.elements ?? []
    evaluation.checkSecretPaths(inCommand: written)
    for node in written where !refusesAsSecret(node) {
      if let program = node["program"]?.sourced(Name.init),
        evaluation.service.programs.contains(where: { $0.name.value == program.value })
      {
        words.append(CommandWord(Sourced(.program(program.value), node.origin)))
      } else if let variable = node["env"]?.sourced(VariableName.init) {
        checkVariable(variable)
        words.append(CommandWord(Sourced(.variable(variable.value), node.origin)))
      } else {
        words += evaluation.arguments(node).map { CommandWord($0.map(CommandWord.Content.text)) }
      }
    }
    return words
  }

  private mutating func checkVariable(_ variable: Sourced<VariableName>) {
    let service = evaluation.service
    let own = service.plainVariables.map(\.name.value.description)
    let word = variable.value.description
    guard !own.contains(word), word != "INSTANCE", !UnitText.systemVariables.contains(word) else { return }
    let nearest = Suggestion.nearest(to: word, in: own.sorted())
    evaluation.add(
      Diagnostic(
        ProfileRules.unknownReference, "\(service.name.value) has no variable named \(word)",
        at: variable.span,
        help: nearest.map { "did you mean \($0)?" } ?? "set it in environment or environment-file"))
  }
}
