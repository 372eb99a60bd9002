"""PostgreSQL under PAF, with the packaged units."""

from fwmetal import extras
from fwmetal.drill import Drill
from fwmetal.server import Server

UNIT: str = "forewarn-crash-recovery.service"
EXAMPLE: str = "/usr/share/forewarn/pacemaker/postgresql-paf.xml"
ROWS: int = 1000


def sql(server: Server, statement: str) -> str:
    return str(server.run(f"env -C / runuser -u postgres -- /usr/lib/postgresql/15/bin/psql -XAtq -c '{statement}'"))


def wait_primary(drill: Drill, server: Server) -> None:
    drill.wait("a primary", lambda: sql(server, "SELECT pg_is_in_recovery()") == "f")


def install(drill: Drill, server: Server) -> None:
    """The shipped example, on the one-node cluster that Debian's packages start."""
    server.install("corosync pacemaker pacemaker-cli-utils resource-agents")
    extras.unpack(server, extras.PAF)
    server.run("useradd --system --user-group --create-home --home-dir /var/lib/postgresql postgres")
    server.run("systemd-tmpfiles --create postgresql-common.conf")
    server.run("pg_createcluster --locale=C --start-conf=manual 15 main -- --no-sync", 300)
    server.write(
        "/etc/postgresql/15/main/postgresql.conf",
        "primary_conninfo = 'host=10.0.0.2 application_name=node1'\n",
        append=True,
    )
    server.run("systemctl daemon-reload && systemctl enable --now corosync pacemaker", 300)
    drill.wait("the cluster", lambda: "Online:" in server.run("crm_mon -1"))
    server.run("crm_attribute --name stonith-enabled --update false")
    load = "cibadmin --modify --allow-create --scope configuration --xml-pipe"
    server.run(f"sed s/192.0.2.50/10.0.0.50/ {EXAMPLE} | {load}")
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
    log = server.run(f"journalctl -o cat -u {UNIT}")
    drill.check("Running crash recovery" in log and server.unit(UNIT, "Result") == "success", log)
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
