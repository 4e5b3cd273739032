# Options that turn off the first-boot steps of PlasmaCloud's services. Only flakes that may use them have this file.
{ config, lib, ... }:
let
  steps = {
    enableChainfire = "chainfire-cluster-join";
    enableFlareDB = "flaredb-cluster-join";
    enableIAM = "iam-initial-setup";
  };
in
{
  options.services.first-boot-automation = lib.mapAttrs (
    _: step:
    lib.mkOption {
      type = lib.types.bool;
      default = true;
      description = "Whether ${step}.service runs, where the node has it.";
    }
  ) steps;

  config.services.first-boot-automation.skippedSteps = builtins.attrValues (
    lib.filterAttrs (option: _: !config.services.first-boot-automation.${option}) steps
  );
}
