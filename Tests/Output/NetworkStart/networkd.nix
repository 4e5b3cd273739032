# What NixOS makes of a node's network; the arguments are those of evaluate.nix.
arguments: { inherit (import ../NixEvaluation/evaluate.nix arguments) failed warnings networkd; }
