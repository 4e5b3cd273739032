# Stands in for nixpkgs. A system has the parts of a netboot image only if it imports NixOS's module for them, and those
# parts are laid out as NixOS lays them out. Each kernel file holds the name of its platform.
{
  outputs =
    _:
    with builtins;
    let
      run =
        name: script:
        derivation {
          inherit name;
          system = "x86_64-linux";
          builder = "/bin/sh";
          PATH = "/usr/bin:/bin";
          args = [ "-ec" "mkdir $out; ${script}" ];
        };
      pkgs.symlinkJoin = { name, paths }: run name "for path in ${toString paths}; do ln -s $path/* $out; done";
      toplevel = run "nixos-system" "touch $out/init";
      netbootParts =
        platform:
        let
          kernel = if platform == "x86_64-linux" then "bzImage" else "Image";
        in
        {
          inherit toplevel;
          kernel = run "kernel" "echo ${platform} > $out/${kernel}";
          netbootRamdisk = run "initrd" ''
            mkdir -p root/nix/store root/lib/modules store/abc-system
            touch store/abc-system/init root/lib/modules/virtio_pci.ko root/lib/modules/virtio_blk.ko root/lib/modules/virtio_net.ko
            mksquashfs store root/nix/store/abc-squashfs.img -quiet -no-progress
            ln -s /nix/store/abc-squashfs.img root/nix-store.squashfs
            cd root && find . | cpio -o -H newc --quiet | zstd -q > $out/initrd
          '';
          netbootIpxeScript = run "netboot.ipxe" ''
            printf '#!ipxe\nkernel ${kernel} init=/nix/store/abc-system/init initrd=initrd loglevel=4\n' > $out/netboot.ipxe
          '';
        };
      installer =
        modules:
        let
          base = import (head modules) { inherit config lib pkgs; modulesPath = ""; };
          config.system.build = netbootParts (elemAt modules 1).nixpkgs.hostPlatform // base.config.system.build;
        in
        assert base.imports == [ "/installer/netboot/netboot-minimal.nix" ];
        { inherit config; };
      node.config = {
        system.build = { inherit toplevel; } // lib.genAttrs [ "diskoScript" "installTest" ] (name: run name "");
        imagegen.vmTest.leaveOut = false;
      };
      lib = {
        genAttrs = names: value: listToAttrs (map (name: { inherit name; value = value name; }) names);
        nixosSystem = { modules, specialArgs ? { } }: if specialArgs ? node then node else installer modules;
        nixos.runTest = { name, ... }: run name "";
      };
    in
    { inherit lib; };
}
