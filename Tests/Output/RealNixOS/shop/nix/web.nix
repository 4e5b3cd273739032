{ config, ... }:
{
  services.postgresql = {
    enable = true;
    settings.port = 5544;
    ensureDatabases = [ "shop" ];
    ensureUsers = [
      {
        name = "shop";
        ensureDBOwnership = true;
      }
    ];
  };

  # A module with data, whose unit does not name its directory.
  users.users.notes = {
    isSystemUser = true;
    group = "notes";
  };
  users.groups.notes = { };
  systemd.tmpfiles.rules = [ "d /srv/notes 0750 notes notes -" ];
  systemd.services.notes = {
    wantedBy = [ "multi-user.target" ];
    serviceConfig.User = "notes";
    script = "echo started >>/srv/notes/starts; exec sleep infinity";
  };

  # A client of the database that no profile mentions.
  systemd.services.visits = {
    wantedBy = [ "multi-user.target" ];
    after = [ "postgresql.target" ];
    path = [ config.services.postgresql.finalPackage ];
    serviceConfig.User = "postgres";
    script = "psql -p 5544 -c 'create table if not exists visits ()'; exec sleep infinity";
  };
}
