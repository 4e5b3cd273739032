# Makes a package of a directory in ../payloads. fleet.json has its recipe.
{ fleet, nixpkgs, ... }@arguments:
system: name:
let
  inherit (nixpkgs) lib;
  pkgs = arguments.pkgs or nixpkgs.legacyPackages.${system};
  payload = ../payloads + "/${system}/${name}";
  recipe = fleet.recipes.${system}.${name} or { };
  when = key: lib.optionalString (recipe ? ${key});
  filesIn = place: key: lib.escapeShellArgs (map (file: "${place}/${file}") recipe.${key});
  files = filesIn ".";

  # All of `bin` gets into root's PATH, so the other files of a directory stay out of it.
  installTree = ''
    mkdir -p $out/bin $out/libexec
    cp -r ${payload} $out/libexec/${name}
    chmod -R u+w $out
    for file in ${filesIn "../libexec/${name}" "executables"}; do ln -sf "$file" $out/bin; done
    cd $out/libexec/${name}
  '';
  installFiles = ''
    install -D -m 0755 -t $out/bin ${payload}/*
    cd $out/bin
  '';

  # NixOS has no /bin/bash, /usr/bin/php or /lib64/ld-linux-x86-64.so.2.
  commands = [
    (if recipe ? executables then installTree else installFiles)
    (when "redirected" "sed -i '1s|^#!\\s*\\S*/|#!/usr/bin/env -S |' ${files "redirected"}\n")
    (when "libraries" "autoPatchelf $out\n")
  ];
  attributes = {
    # Of two programs with one name, the system takes that with the lower number.
    meta.priority = 100;
    buildInputs = lib.optional (recipe ? libraries) pkgs.stdenv.cc.cc.lib;
    nativeBuildInputs = lib.optional (recipe ? libraries) pkgs.autoPatchelfHook;
    autoPatchelfIgnoreMissingDeps = lib.optional (recipe.libraries or null == "optional") "*";
  };
in
pkgs.runCommand name attributes (builtins.concatStringsSep "" commands)
