# `imagegen deploy` holds a program from before a one-way task with a drop-in in /etc. A machine that erases its root at
# every boot loses that, so this restores the copy in /nix before systemd starts.
{
  system.activationScripts.imagegen-one-way-holds = {
    deps = [ "etc" ];
    text = ''
      if [ -d /nix/var/imagegen-holds ]; then
        mkdir -p /etc/systemd/system.control
        cp -R /nix/var/imagegen-holds/. /etc/systemd/system.control
      fi
    '';
  };
}
