internal import BringUp
internal import BundleEmission
internal import Bundles
internal import CompanionLint
internal import DebianInstallation
internal import DiagnosticRendering
public import Diagnostics
internal import DiskPlanning
internal import FleetRules
internal import Hardening
internal import NetbootCheck
internal import NetbootEmission
internal import NixEmission
internal import NodeFiles
internal import NodeUnits
internal import Pipeline
internal import Profiles
internal import ProgramSources
internal import RolloutPlanning
internal import SecretGeneration
internal import SecretStore
internal import UnitLint
internal import YAMLSources

/// Every rule there is, in order of code: what `imagegen explain` knows.
public enum RuleCatalogue {
  public static let all: [Rule] = (ofTool + NodeRule.allCases.map { Rule($0) }).sorted { $0.code < $1.code }

  /// Those that `imagegen` checks itself: nodes check the others.
  public static let ofTool: [Rule] =
    YAMLRules.all + ProfileRules.all + ContentRules.all + MeaningRules.all + ShippingRules.all
    + FleetRules.all + ImportRules.all
    + HardeningRules.all
    + NodeUnitRules.all + DiskRules.all + NetbootRules.all + BundleRules.all + CertificateRules.all
    + NixRules.all + NodeFileRules.all + PipelineRules.all + UnitLintRules.all
    + LintRunRules.all + TagRules.all + BaselineRules.all + ChainRules.all + BringUpRules.all
    + RolloutRules.all
    + StoreRules.all + SecretRules.all + HistoryRules.all + ActivationRules.all + OwnFlakeRules.all
    + CheckoutRules.all + PowerRules.all
    + DataRules.all + HookRules.all + ProfileFlawRules.all + MoveRules.all + StackRules.all + ArrayRules.all
    + CompanionRules.all
    + SystemRules.all + HostRules.all + DepartureRules.all + SecurityRules.all

  /// The rule of a code, in any case, or of a name.
  public static func rule(_ word: String) -> Rule? {
    all.first { $0.code.description == word.uppercased() || $0.name == word }
  }
}
