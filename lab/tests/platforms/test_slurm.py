"""`make test-slurm`: Debian's slurmctld, slurmd and munged, with real daemons and simulated BMCs."""

import subprocess
import time
from pathlib import Path

import pytest
from fwplatform.processes import ROOT, run, stays, until, workspace
from fwplatform.slurm import INTERVAL, NODES, Cluster

OWN = "drained|forewarn: CPU Temp"
SEVERAL_CHECKS = 3 * INTERVAL


@pytest.fixture(scope="module")
def started():
    with workspace() as (directory, cleanup):
        yield Cluster(directory, cleanup)


@pytest.fixture
def cluster(started):
    yield started
    for server in started.hardware.values():
        server.cool()
    for server in started.hardware.values():
        server.repair()
    until("Forewarn's drains to end", lambda: not started.drained())
    until("no record", lambda: not list(started.directory.glob("c?/slurm/c?")))


def by_hand(cluster, node):
    done = subprocess.run([*cluster.on(node), "/usr/lib/forewarn/slurm-check"], capture_output=True, text=True)
    print(f"{node}# slurm-check\n{done.stdout}{done.stderr}")
    return done.stdout


def overheat(cluster, node):
    cluster.hardware[node].heat()
    cluster.hardware[node].wait_for("evacuate")


def test_a_running_job_finishes_and_the_node_returns_after_its_dwell(cluster):
    go, done = cluster.directory / "go", cluster.directory / "done"
    job = f"until [ -e {go} ]; do sleep 1; done; echo $SLURMD_NODENAME >{done}"
    run("sbatch", "-w", "c1", "-o", "/dev/null", "--wrap", job)
    until("the job", lambda: cluster.state("c1") == "allocated|none")
    overheat(cluster, "c1")
    until("the drain", lambda: cluster.state("c1") == "draining|forewarn: CPU Temp")
    print(run("sinfo", "-R"), by_hand(cluster, "c1"))
    assert cluster.hardware["c1"].check() == (1, "CPU Temp is failing (temperature.upper-critical)")
    assert run("srun", "printenv", "SLURMD_NODENAME").strip() in NODES[1:]
    go.touch()
    until("the job's end", lambda: cluster.state("c1") == OWN)
    assert done.read_text() == "c1\n"
    cluster.hardware["c1"].cool()
    cluster.hardware["c1"].wait_for("recovering")
    stays("drained during the dwell", lambda: cluster.state("c1") == OWN, 12)
    until("the undrain", lambda: cluster.state("c1") == "idle|none")
    assert cluster.hardware["c1"].check() == (0, "No hardware fault is known")


def test_an_administrators_reason_is_neither_replaced_nor_undrained(cluster):
    cluster.update("c1", "state=drain", "reason=new disks | ticket 7")
    overheat(cluster, "c1")
    overheat(cluster, "c2")
    until("the drain", lambda: cluster.state("c2") == OWN)
    assert "already out of service (new disks | ticket 7)" in by_hand(cluster, "c1")
    cluster.update("c2", "state=drain", "reason=vendor visit")
    for node in NODES[:2]:
        cluster.hardware[node].repair()
    expected = ["drained|new disks | ticket 7", "drained|vendor visit"]
    stays("both reasons", lambda: [cluster.state(node) for node in NODES[:2]] == expected, SEVERAL_CHECKS)
    cluster.update("c1,c2", "state=resume")


def test_a_manual_resume_holds_across_a_restart_of_the_daemon(cluster):
    overheat(cluster, "c1")
    until("the drain", lambda: "running jobs continue" in by_hand(cluster, "c1"))
    cluster.update("c1", "state=resume")
    cluster.hardware["c1"].stop_daemon()
    cluster.hardware["c1"].start_daemon()
    cluster.hardware["c1"].wait_for("evacuate")
    stays("not drained again", lambda: not cluster.drained(), SEVERAL_CHECKS)
    assert "a person resumed" in by_hand(cluster, "c1")
    # A reboot empties /run.
    (cluster.directory / "c1/slurm/c1").unlink()
    until("the drain", lambda: cluster.state("c1") == OWN)


def test_a_manual_resume_does_not_cover_another_part(cluster):
    overheat(cluster, "c1")
    until("the drain", lambda: "running jobs continue" in by_hand(cluster, "c1"))
    cluster.update("c1", "state=resume")
    cluster.hardware["c1"].heat(sensor="System Temp")
    until("the drain", lambda: cluster.drained() == ["c1"])


def test_a_hot_room_drains_only_the_budget(cluster):
    for server in cluster.hardware.values():
        server.heat()
    for server in cluster.hardware.values():
        server.wait_for("evacuate")
    until("one drain", lambda: sum("running jobs continue" in by_hand(cluster, node) for node in NODES) == 1)
    time.sleep(SEVERAL_CHECKS)
    stays("one drained node", lambda: len(cluster.drained()) == 1, SEVERAL_CHECKS)
    settings = Path("/etc/default/forewarn-slurm")
    settings.write_text("MAX_DRAINED=2\n")
    until("a second drain", lambda: len(cluster.drained()) == 2)
    settings.write_text("MAX_DRAINED=0\n")
    assert "Use a number from 1" in by_hand(cluster, "c1")
    settings.unlink()


def test_a_hold_an_unknown_verdict_and_a_stopped_controller_change_nothing(cluster):
    server = cluster.hardware["c1"]
    server.forewarn("hold", "--reason", "test")
    overheat(cluster, "c1")
    assert "on hold" in by_hand(cluster, "c1") and not cluster.drained()
    cluster.controller.process.terminate()
    cluster.controller.process.wait()
    server.forewarn("unhold")
    assert "sinfo failed" in by_hand(cluster, "c1")
    cluster.controller.start()
    until("the drain", lambda: cluster.state("c1") == OWN)
    server.stop_daemon()
    server.cool()
    assert server.check()[0] == 3
    stays("drained while unknown", lambda: cluster.drained() == ["c1"], SEVERAL_CHECKS)
    server.start_daemon()


def test_the_nhc_check_repeats_its_last_result_while_the_verdict_is_unknown(cluster):
    def nhc():
        script = f'die() {{ echo "$2"; }}; . {ROOT}/integrations/slurm/forewarn.nhc; check_forewarn; echo $?'
        return run(*cluster.on("c1"), "bash", "-c", script)

    server, failing = cluster.hardware["c1"], "forewarn: CPU Temp is failing (temperature.upper-critical)\n1\n"
    for expected in ("0\n", failing):
        assert nhc() == expected
        server.stop_daemon()
        assert nhc() == expected
        server.start_daemon()
        overheat(cluster, "c1")
    server.repair()
    assert nhc() == "0\n"
