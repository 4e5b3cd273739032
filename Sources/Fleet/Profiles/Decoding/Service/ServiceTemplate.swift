internal import Diagnostics
internal import FleetModel
internal import YAMLSources

/// A service as its profile declares it. All nodes that override nothing share one template.
///
/// What is the same on every node is decoded, and what can refer to the node stays YAML.
struct ServiceTemplate: Sendable {
  /// A parameter that the service declares.
  struct Parameter: Sendable {
    let name: Sourced<Name>
    let type: ParameterType
    /// The value that applies where no fleet, role or node sets one.
    let standard: Sourced<String>?
  }

  /// The content of the text file that a file's `source` names.
  struct SourceText: Sendable {
    let text: String
    let isExecutable: Bool
  }

  /// The settings that are the same on every node.
  @Indirect var fixed: Service
  /// The whole document, from which the other settings are evaluated for each node.
  let tree: YAMLNode
  let parameters: [Name: Parameter]
  /// The certificates and secrets, in the order in which they are written.
  let credentials: [(name: Sourced<Name>, node: YAMLNode)]
  /// The directory to which the paths of payloads are relative.
  let folder: ProfileFolder
  /// The content of each file that has a `source`, unless reading it caused an error.
  var sourceTexts: [Name: SourceText] = [:]
  /// The packages that a node's overrides dropped with a plain list.
  var droppedItems: [DroppedItem] = []

  /// Whether an HTTPS probe asks a port that is only for the node itself, so that the certificate must cover `localhost`.
  var isSecureOnLoopback: Bool {
    tree.section(ServiceKeys.health).entries.contains { probe in
      guard let portName = probe.value[ProbeKeys.https],
        let port = tree[ServiceKeys.ports]?.member(named: portName.value.description)
      else { return false }
      let scopes = port[PortKeys.from]?.elements ?? []
      return !scopes.isEmpty && scopes.allSatisfy { $0.value(as: Grammar.portScope)?.value == .local }
    }
  }

  /// The program with which `command` starts, or `nil` if it starts with something else.
  var startedProgram: Name? { tree[ServiceKeys.command]?.elements.first?[ReferenceKeys.program]?.value }

  /// Whether a task has `when: restore`.
  var hasRestoreTask: Bool {
    tree.namedEntries(in: ServiceKeys.tasks).contains { $0.node[TaskKeys.when].value == .restore }
  }
}
