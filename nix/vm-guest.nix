# What a node needs in both tests.
{ lib, options, ... }:
{
  config = lib.mkMerge [
    {
      # The test framework sets this plainly, and so do many servers.
      boot.consoleLogLevel = lib.mkOverride 55 7;
      # It also counts on names such as eth0.
      networking.usePredictableInterfaceNames = lib.mkOverride 55 false;
    }
    # The initrd's host key is made on the real machine.
    (lib.optionalAttrs (options ? imagegen.unlock) { imagegen.unlock.sshPort = lib.mkForce null; })
  ];
}
