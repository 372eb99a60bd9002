"""PostgreSQL with the packaged units."""

from fwmetal import extras
from fwmetal.drill import Drill
from fwmetal.server import Server

UNIT: str = "forewarn-crash-recovery.service"
EXAMPLE: str = "/usr/share/forewarn/pacemaker/postgresql-paf.xml"
ROWS: int = 1000
SETTINGS: str = "listen_addresses = '*'\nssl = off\nwal_keep_size = 256MB\nwal_log_hints = on\n"
ACCESS: str = "host all postgres 10.0.0.0/24 trust\nhost replication postgres 10.0.0.0/24 trust\n"
# Above what the units start with. Debian's pam_limits only logs a limit that it cannot raise, where others refuse.
LIMITS: str = "postgres - memlock unlimited\npostgres - core unlimited\npostgres - priority -1\n"
# Each monitor costs the emulated processor seconds.
SLOWER: str = r's/interval="([345])s"/interval="3\1s"/; s/interval="10s" timeout="20s"/interval="120s" timeout="120s"/'


def sql(server: Server, statement: str) -> str:
    return str(server.run(f"env -C / runuser -u postgres -- /usr/lib/postgresql/15/bin/psql -XAtq -c '{statement}'"))


def wait_primary(drill: Drill, server: Server) -> None:
    drill.wait("a primary", lambda: sql(server, "SELECT pg_is_in_recovery()") == "f")


def create_cluster(server: Server) -> None:
    extras.unpack(server, extras.PAF)
    server.run("useradd --system --user-group --create-home --home-dir /var/lib/postgresql postgres")
    server.write("/etc/security/limits.conf", LIMITS, append=True)
    server.run("systemd-tmpfiles --create postgresql-common.conf")
    server.run("pg_createcluster --locale=C --start-conf=manual 15 main -- --no-sync", 300)


def check_unit(drill: Drill, server: Server, unit: str, words: str) -> None:
    """It has succeeded and logged those words, with the limits of the database's user."""
    log = server.run(f"journalctl -o cat -u {unit}")
    drill.check(words in log and "pam_limits" not in log and server.unit(unit, "Result") == "success", log)


def install(drill: Drill, server: Server) -> None:
    """The shipped example, on the one-node cluster that Debian's packages start."""
    server.install("corosync pacemaker pacemaker-cli-utils resource-agents")
    create_cluster(server)
    server.write(
        "/etc/postgresql/15/main/postgresql.conf",
        "primary_conninfo = 'host=10.0.0.2 application_name=node1'\n",
        append=True,
    )
    server.run("systemctl daemon-reload && systemctl enable --now corosync pacemaker", 300)
    drill.wait("the cluster", lambda: "Online:" in server.run("crm_mon -1"))
    server.run("crm_attribute --name stonith-enabled --update false")
    load = "cibadmin --modify --allow-create --scope configuration --xml-pipe"
    server.run(f"sed 's/192.0.2.50/10.0.0.50/; s/node-a/node1/' {EXAMPLE} | {load}")
    wait_primary(drill, server)


def crash_recovery(drill: Drill) -> None:
    """The primary's server loses power. The unit replays the WAL before Pacemaker starts, so no action fails."""
    server = drill.rack.a
    install(drill, server)
    server.run("sync")
    sql(server, f"CREATE TABLE numbers AS SELECT generate_series(1, {ROWS})")
    drill.inject("the primary's server loses power")
    server.power(False)
    drill.switch_on(server)
    check_unit(drill, server, UNIT, "Running crash recovery")
    ended = int(server.unit(UNIT, "ExecMainExitTimestampMonotonic"))
    drill.check(ended < int(server.unit("pacemaker", "ExecMainStartTimestampMonotonic")), "Pacemaker did not wait")
    wait_primary(drill, server)
    drill.mark("primary again")
    drill.check(sql(server, "SELECT count(*) FROM numbers") == str(ROWS), "committed rows are missing")
    status = server.run("crm_mon -1")
    drill.check("Failed" not in status and "FAILED" not in status, status)

    # The unit also runs whenever Pacemaker is started beside a running database, as after maintenance.
    started = sql(server, "SELECT pg_postmaster_start_time()")
    server.run(f"systemctl start {UNIT}")
    drill.check(sql(server, "SELECT pg_postmaster_start_time()") == started, "the unit disturbed a running primary")


def wait_synchronous(drill: Drill, primary: Server) -> None:
    state = "SELECT sync_state FROM pg_stat_replication"
    drill.wait(f"a synchronous standby of {primary.name}", lambda: sql(primary, state) == "sync", 600)


def replicate(drill: Drill) -> None:
    """The example for the pgsql agent instead of the pair's service, with node-a as the primary."""
    rack = drill.rack
    rack.a.run("crm_resource --resource service --meta --set-parameter target-role --parameter-value Stopped")

    def prepare(server: Server) -> None:
        create_cluster(server)
        server.write("/etc/postgresql/15/main/postgresql.conf", SETTINGS, append=True)
        server.write("/etc/postgresql/15/main/pg_hba.conf", ACCESS, append=True)

    rack.both(prepare)
    rack.a.run("pg_ctlcluster 15 main start", 300)
    copy = "runuser -u postgres -- pg_basebackup -h 10.0.0.1 -D /var/lib/postgresql/15/main --no-sync -c fast"
    rack.b.run(f"rm -r /var/lib/postgresql/15/main && env -C / {copy}", 300)
    rack.a.run("pg_ctlcluster 15 main stop", 300)
    for server, status in ((rack.a, "LATEST"), (rack.b, "DISCONNECT")):
        rack.a.run(f"crm_attribute --node {server.name} --name pg-data-status --update {status}")
    example = f"sed -E 's/192.0.2.50/10.0.0.50/; {SLOWER}' /usr/share/forewarn/pacemaker/postgresql.xml"
    rack.a.run(f"{example} | cibadmin --modify --allow-create --scope configuration --xml-pipe")
    wait_synchronous(drill, rack.a)


def automatic_rejoin(drill: Drill) -> None:
    """After heat that passes, the confined service makes the old primary a standby, with no command."""
    rack = drill.rack
    replicate(drill)
    sql(rack.a, f"CREATE TABLE numbers AS SELECT generate_series(1, {ROWS})")
    rack.protected("act")
    drill.inject("the BMC of node-a reports a hot processor")
    rack.a.sensor(1, 93)
    wait_primary(drill, rack.b)
    rack.a.sensor(1, 45)
    wait_synchronous(drill, rack.b)
    drill.mark("node-a is the standby")
    drill.wait("the service to end", lambda: rack.a.unit("forewarn-rejoin", "ActiveState") != "activating")
    check_unit(drill, rack.a, "forewarn-rejoin.service", "Finished")
    drill.check(sql(rack.a, "SELECT count(*) FROM numbers") == str(ROWS), "committed rows are missing")
