# Refuses a system whose sshd would not let `imagegen deploy` in again.
{
  config,
  lib,
  options,
  ...
}:
let
  closes =
    settings:
    builtins.elem (settings.PermitRootLogin or null) [
      "no"
      "forced-commands-only"
    ];
in
{
  options.imagegen.deploysAsRoot = lib.mkOption {
    type = lib.types.bool;
    default = false;
    description = "Whether `imagegen deploy` logs in as root.";
  };

  config.assertions = lib.mkIf config.imagegen.deploysAsRoot [
    {
      # A definition with mkForce is not a plain text, and passes: a Match block may let root in.
      assertion =
        !closes config.services.openssh.settings
        || !builtins.any closes options.services.openssh.settings.definitions;
      message = "services.openssh.settings.PermitRootLogin would lock out `imagegen deploy`, which logs in as root; first deploy a user with sudo and make it `access.user`";
    }
  ];
}
