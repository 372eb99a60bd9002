"""`make test-slurm`: Debian's slurmctld, slurmd and munged, with real daemons and simulated BMCs."""

import contextlib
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


def prolog(cluster, node):
    context = "SLURM_SCRIPT_CONTEXT=prolog_slurmd"
    return subprocess.run([*cluster.on(node), context, "/usr/lib/forewarn/slurm-check"], check=False).returncode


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
    overheat(cluster, "c3")
    until("the drain", lambda: cluster.state("c3") == OWN)
    assert "already out of service (new disks | ticket 7)" in by_hand(cluster, "c1")
    cluster.update("c3", "state=drain", "reason=vendor visit")
    for node in NODES[::2]:
        cluster.hardware[node].repair()
    expected = ["drained|new disks | ticket 7", "drained|vendor visit"]
    stays("both reasons", lambda: [cluster.state(node) for node in NODES[::2]] == expected, SEVERAL_CHECKS)
    cluster.update("c1,c3", "state=resume")


def test_only_a_hold_lets_a_resumed_node_stay_in_service(cluster):
    overheat(cluster, "c1")
    until("the drain", lambda: "running jobs continue" in by_hand(cluster, "c1"))
    cluster.update("c[1-3]", "state=drain", "reason=maintenance")
    cluster.update("c[1-3]", "state=resume")
    until("the drain", lambda: cluster.state("c1") == OWN)
    cluster.hardware["c1"].forewarn("hold", "--reason", "test")
    cluster.update("c1", "state=resume")
    stays("in service", lambda: not cluster.drained(), SEVERAL_CHECKS)
    assert run("srun", "-w", "c1", "printenv", "SLURMD_NODENAME") == "c1\n"
    cluster.hardware["c1"].forewarn("unhold")
    until("the drain", lambda: cluster.state("c1") == OWN)


def test_no_job_starts_after_a_reboot_that_resumes_the_node(cluster):
    started = cluster.directory / "started"
    # The guide's interval leaves time for jobs to start between two checks.
    with cluster.configured("HealthCheckInterval=60"):
        overheat(cluster, "c1")
        by_hand(cluster, "c1")
        run("sbatch", "-w", "c1", "-o", "/dev/null", "--wrap", f"touch {started}")
        run("scontrol", "reboot", "ASAP", "nextstate=resume", "c1")
        until("the reboot", lambda: "REBOOT_ISSUED" in run("scontrol", "show", "node", "c1"))
        daemon = cluster.daemons["c1"]
        daemon.kill()
        time.sleep(2)
        daemon.command = (*daemon.command, "-b")
        daemon.start()
        daemon.command = daemon.command[:-1]
        until("the drain", lambda: cluster.state("c1") == OWN)
        until("the job to wait", lambda: run("squeue", "-h", "-o", "%T") == "PENDING\n")
        assert not started.exists() and "held" not in run("squeue", "-h", "-o", "%r").lower()
        run("scancel", "--me")


def test_the_prolog_fails_only_on_a_node_that_forewarn_has_drained(cluster):
    settings = Path("/etc/default/forewarn-slurm")
    overheat(cluster, "c1")
    assert [prolog(cluster, node) for node in ("c1", "c1", "c2")] == [1, 1, 0]
    overheat(cluster, "c3")
    cluster.hardware["c2"].stop_daemon()
    assert [prolog(cluster, node) for node in ("c2", "c3")] == [0, 0]
    cluster.hardware["c2"].start_daemon()
    for mistake in ("MAX_DRAINED=0\n", 'MAX_DRAINED="2\n', "exit 1\n"):
        settings.write_text(mistake)
        assert prolog(cluster, "c2") == 0
    settings.unlink()


def test_each_partition_has_its_own_limit_and_keeps_its_last_node(cluster):
    settings = Path("/etc/default/forewarn-slurm")
    settings.write_text("MAX_DRAINED=100%\n")
    overheat(cluster, "c1")
    until("the drain", lambda: cluster.state("c1") == OWN)
    overheat(cluster, "c2")
    assert "last node in service of the partition short" in by_hand(cluster, "c2")
    settings.unlink()


def test_no_limit_lets_a_job_start_on_faulty_memory(cluster):
    overheat(cluster, "c1")
    until("the drain", lambda: cluster.state("c1") == OWN)
    cluster.hardware["c2"].corrupt_memory()
    cluster.hardware["c2"].wait_for("evacuate")
    assert prolog(cluster, "c2") == 1 and cluster.state("c2").startswith("drained|forewarn: ")
    cluster.hardware["c2"].forewarn("clear")


def test_a_lost_gpu_drains_the_node_and_its_messages_name_slurm(cluster):
    server = cluster.hardware["c3"]
    server.lose_gpu()
    until("the drain", lambda: cluster.state("c3").startswith("drained|forewarn: "))
    with pytest.raises(RuntimeError, match=r"scontrol\s+update\s+nodename=c3"):
        server.forewarn("drain")
    server.forewarn("clear")


@pytest.mark.parametrize("fault", ["hangs", "crawls"])
def test_a_slow_drive_drains_the_node(cluster, fault):
    server = cluster.hardware["c3"]
    with server.slow_drive() as disk, disk.hung() if fault == "hangs" else contextlib.nullcontext():
        if fault == "crawls":
            disk.limit(1)
        time.sleep(60 if fault == "hangs" else 290)
        assert not cluster.drained()
        until("the drain", lambda: cluster.state("c3").startswith("drained|forewarn: "))
        assert disk.name in cluster.state("c3")


def test_shadow_mode_says_what_it_would_do(cluster):
    cluster.hardware["c1"].set_mode("shadow")
    overheat(cluster, "c1")
    assert "would be drained" in by_hand(cluster, "c1") and prolog(cluster, "c1") == 0 and not cluster.drained()
    cluster.hardware["c1"].repair()
    cluster.hardware["c1"].set_mode("act")


def test_a_node_returns_although_slurm_checks_no_drained_node(cluster):
    # Slurm 22.05 has no NONDRAINED_IDLE, and skips a drained node with this value too.
    with cluster.configured("HealthCheckNodeState=ALLOC"):
        overheat(cluster, "c1")
        run("sbatch", "-w", "c1", "-o", "/dev/null", "--wrap", "true")
        until("the drain", lambda: cluster.state("c1") == OWN)
        run("scancel", "--me")
        cluster.hardware["c1"].repair()
        until("the undrain", lambda: cluster.state("c1") == "idle|none")


def test_a_node_returns_although_its_only_check_came_before_the_daemon(cluster):
    with cluster.configured("HealthCheckNodeState=ALLOC"):
        cluster.update("c2", "state=drain", "reason=forewarn: CPU Temp")
        cluster.hardware["c2"].stop_daemon()
        by_hand(cluster, "c2")
        cluster.hardware["c2"].start_daemon()
        until("the undrain", lambda: cluster.state("c2") == "idle|none")


def test_the_guides_script_undrains_no_node_that_fails_nhc(cluster):
    """NHC is a stand-in that, like the real one, keeps a foreign reason."""
    guide = (ROOT / "docs/guide/slurm.md").read_text()
    script, broken = cluster.directory / "health-check", cluster.directory / "broken"
    text = guide[guide.index("#!/bin/sh") :].partition("```")[0]
    script.write_text(text.replace("/usr/sbin/nhc", f"[ ! -e {broken} ]"))
    script.chmod(0o755)
    with cluster.configured(f"HealthCheckProgram={script}"):
        overheat(cluster, "c1")
        until("the drain", lambda: cluster.state("c1") == OWN)
        broken.touch()
        cluster.hardware["c1"].repair()
        stays("drained", lambda: cluster.drained() == ["c1"], SEVERAL_CHECKS)
        broken.unlink()
        until("the undrain", lambda: not cluster.drained())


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
