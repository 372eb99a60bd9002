"""`make test-kubernetes`: the fencer at the chart's defaults, on 40 scripted nodes with simulated BMCs."""

import contextlib
import json
import signal
import time
from pathlib import Path

import pytest
from fwplatform.control_plane import PORT, ApiError
from fwplatform.kubernetes import NODES, Cluster
from fwplatform.processes import Service, run, stays, until, workspace
from fwplatform.rack import OUT_OF_SERVICE, Rack, start_database, store_secret
from fwplatform.redfish_bmc import RedfishBMC

NAMES = [f"n{number}" for number in range(1, 41)]
# Only the first three run the daemon.
SETTINGS = [f"{part}.nodeSelector.agent=present" for part in ("node", "controller", "fence")] + ["fence.secret=bmcs"]
# Longer than a hung server's fencing takes.
LONG_ENOUGH = 55


def fencer(cluster):
    return cluster.leader("forewarn-fence")


def addresses(cluster):
    return {name: f"ip={machine.bmc.address}" for name, machine in cluster.kubelets.machines.items()}


@pytest.fixture(scope="module")
def started():
    with workspace() as (directory, cleanup):
        cluster = Cluster(directory, cleanup, NAMES, Rack)
        cluster.kubectl("label", "nodes", *NODES, "agent=present")
        try:
            cluster.install(*SETTINGS)
            yield cluster
        finally:
            for log in sorted(directory.glob("pods/forewarn-fence*.log")):
                print(f"-- {log.name}\n{log.read_text()}")


@pytest.fixture
def shadow(started):
    """Every test ends with all nodes back, and without a second writer on any volume."""
    yield started
    assert not [start for start in started.kubelets.starts if start[2]]
    bring_back(started)
    started.kubectl("delete", "statefulsets", "--all", "--wait=false")
    until("no pod", lambda: not started.plane.items("/api/v1/namespaces/default/pods"))


def bring_back(started):
    for machine in started.kubelets.machines.values():
        if not machine.has_power:
            machine.boot()
        elif machine.name in started.kubelets.silent:
            machine.connect()

    def is_back():
        return not any(
            node["spec"].get("taints") or "forewarn/fence" in node["metadata"]["annotations"]
            for node in started.plane.items("/api/v1/nodes")
        )

    until("every node", is_back)


@pytest.fixture(scope="module")
def acting(started):
    store_secret(started, addresses(started))
    started.install(*SETTINGS, "mode=act", "fence.mode=act")
    started.kubectl("-n", "forewarn", "rollout", "status", "deployment/forewarn-fence")
    until("the new fencer", lambda: "mode act" in fencer(started).log() and "40 of 40" in fencer(started).log())


@pytest.fixture
def cluster(acting, shadow):
    return shadow


def databases(cluster, *nodes):
    return [(cluster.kubelets.machines[node], start_database(cluster, node)) for node in nodes]


def wait_until_recovered(cluster, app):
    start = time.monotonic()
    until(f"{app} on the spare", lambda: list(cluster.pods(app).values()) == ["n2"])
    return time.monotonic() - start


def is_untouched(cluster, machines):
    return all(
        machine.bmc.power_offs == 0 and OUT_OF_SERVICE not in cluster.taints(machine.name) for machine in machines
    )


def test_a_missing_secret_and_wrong_entries_are_reported(shadow):
    until("the event", lambda: any("Secret bmcs is missing" in text for node in NODES for text in shadow.events(node)))
    keys = addresses(shadow)
    del keys["n5"]
    keys["n6"] += "\npassword=wrongsecret\n"
    keys["n7"] = keys["n8"]
    keys["n10"] += " username=fence password=wrongsecret"
    # As an editor on Windows saves it, and with a line that is no option.
    keys["n9"] = f"\ufeff{keys['n9']}\r\naction=off\r\npassword wrongsecret\r\npassword=fencepass\r\n"
    store_secret(shadow, keys)
    shadow.wait_for_event("n5", "could not be fenced", "has no key n5")
    shadow.wait_for_event("n6", "could not be fenced", "password")
    shadow.wait_for_event("n10", "could not be fenced", "one option on each line")
    shadow.wait_for_event("n7", "could not be fenced", "system UUID")
    shadow.wait_for_event(fencer(shadow).node, "36 of 40 nodes have passed")
    print(*(shadow.events(node) for node in ("n5", "n6", "n7", "n9")), sep="\n")
    metrics = until("the metric", lambda: 'ready{node="n7"} 0' in (text := fencer(shadow).get("/metrics")) and text)
    run("promtool", "check", "metrics", stdin=metrics)
    shown = metrics + fencer(shadow).log() + json.dumps(shadow.plane.items("/api/v1/events"))
    assert "fencepass" not in shown and "wrongsecret" not in shown
    assert is_untouched(shadow, shadow.kubelets.machines.values())
    for container in shadow.kubelets.named("forewarn"):
        with pytest.raises(ApiError, match="403"):
            shadow.plane.request("GET", "/api/v1/namespaces/forewarn/secrets/bmcs", token=container.token)
        assert ("bmcs" in json.dumps(container.spec)) == container.account.name.startswith("forewarn-fence")


def test_shadow_mode_is_the_default_and_only_reports(shadow):
    store_secret(shadow, addresses(shadow))
    [(machine, _)] = databases(shadow, "n4")
    machine.switch_off()
    shadow.wait_for_event("n4", "would power the node off", "reads off")
    assert is_untouched(shadow, [machine])
    with pytest.raises(ApiError, match="403"):
        shadow.plane.request("PATCH", "/api/v1/nodes/n4", {"spec": {"unschedulable": True}}, fencer(shadow).token)


def test_a_dead_and_a_hung_server_are_fenced_and_return(cluster):
    (dead, first), (hung, second) = databases(cluster, "n10", "n11")
    tolerant = start_database(cluster, "n10", tolerations=[{"operator": "Exists"}])
    kept = cluster.pods(tolerant)
    dead.bmc.log_memory_error()
    dead.switch_off()
    hung.cut_off()
    early = wait_until_recovered(cluster, first)
    assert hung.bmc.power_offs == 0
    late = early + wait_until_recovered(cluster, second)
    print(f"off: {early:.0f} s; hung: {late:.0f} s")
    assert late >= 30 and not hung.has_power and cluster.pods(tolerant) == kept
    cluster.wait_for_event("n10", "logged a hardware fault", "DIMM ECC")
    cluster.wait_for_event("n11", "event log shows no hardware fault")
    print(cluster.kubectl("describe", "node", "n10", "n11"))
    until("the metric", lambda: 'crash_cause{node="n10",cause="fault"} 1' in fencer(cluster).get("/metrics"))
    assert OUT_OF_SERVICE in cluster.taints("n10") and not dead.bmc.reads_on


def has_ca(container):
    return any(container.account.parent.glob(f"{container.account.name}-*/_ca.pem"))


@pytest.fixture
def redfish(cluster):
    """Five nodes get a Redfish BMC. The first is verified by a CA file, and the others by their key."""
    machines = [cluster.kubelets.machines[f"n{number}"] for number in range(35, 40)]
    originals, keys = [machine.bmc for machine in machines], addresses(cluster)
    with contextlib.ExitStack() as cleanup:
        for machine in machines:
            machine.bmc = RedfishBMC(cluster.plane.directory / f"redfish-{machine.name}", machine.bmc.uuid, cleanup)
        changed = {machine.name: f"{machine.bmc.options}tls_pin={machine.bmc.pin}" for machine in machines}
        changed["n35"] = f"{machines[0].bmc.options}ssl_ca_file=/etc/forewarn/bmcs/_ca.pem"
        changed["_ca.pem"] = (machines[0].bmc.directory / "cert.pem").read_text()
        store_secret(cluster, keys | changed)
        until("the Secret", lambda: all(map(has_ca, cluster.kubelets.named("forewarn-fence"))))
        # A new leader tests every BMC at once.
        fencer(cluster).signal(signal.SIGKILL)
        until("the tests", lambda: all((machine.bmc.directory / "requests").read_text() for machine in machines))
        until("their results", lambda: fencer(cluster).get("/metrics").count('"} 1') >= len(NAMES))
        yield [machine.name for machine in machines]
        bring_back(cluster)
        for machine, original in zip(machines, originals, strict=True):
            machine.bmc = original
        store_secret(cluster, keys)


def test_over_redfish_only_a_confirmed_power_off_releases_a_volume(cluster, redfish):
    (dead, first), (hung, second), (cached, third), (deaf, _), (other, _) = databases(cluster, *redfish)
    dead.bmc.set_log("Uncorrectable ECC error on DIMM A1")
    hung.bmc.script.cut_takes = 3
    # It reports a stale "Off" for a server that still writes, and rejects the command meanwhile.
    cached.bmc.machine.began = time.monotonic()
    cached.bmc.script.cached, cached.bmc.script.cached_for = "Off", 28
    deaf.bmc.script.reset = 204
    other.bmc.script.uuid = hung.bmc.uuid
    dead.switch_off()
    for machine in (hung, cached, deaf, other):
        machine.cut_off()
    print("seconds:", [round(wait_until_recovered(cluster, app)) for app in (first, second, third)])
    assert not (hung.has_power or cached.has_power)
    cluster.wait_for_event("n35", "DIMM A1")
    cluster.wait_for_event("n38", "A step of the fencing failed")
    cluster.wait_for_event("n39", "is not fenced", "UUID")
    print(*(cluster.events(node) for node in redfish), sep="\n")
    assert deaf.bmc.power_offs > 0 and OUT_OF_SERVICE not in cluster.taints("n38")
    assert is_untouched(cluster, [other])


def test_a_volume_without_its_pod_is_released_and_no_pod_returns_to_the_dead_node(cluster):
    [(hung, app)] = databases(cluster, "n31")
    dead = cluster.kubelets.machines["n32"]
    patient = [{"operator": "Exists", "effect": "NoExecute", "tolerationSeconds": 600}]
    tolerant = start_database(cluster, "n32", tolerations=patient)
    # Every node behind one gateway lists its address.
    for machine in (dead, cluster.kubelets.machines["n33"]):
        machine.external = ["10.77.0.1"]
    until("the address", lambda: "ExternalIP" in json.dumps(cluster.node("n32")))
    hung.cut_off()
    dead.switch_off()
    cluster.kubectl("cordon", "n31")
    cluster.kubectl("delete", "pod", f"{app}-0", "--force")
    wait_until_recovered(cluster, tolerant)
    assert len(cluster.events("n32", "PodsReleased")) == 1
    wait_until_recovered(cluster, app)
    cluster.kubectl("uncordon", "n31")
    cluster.kubectl("-n", "forewarn", "delete", "secret", "bmcs")
    until("the loss", lambda: "Secret bmcs is missing" in fencer(cluster).log())
    hung.boot()
    until("its return without the Secret", lambda: not cluster.taints("n31"))
    store_secret(cluster, addresses(cluster))
    until("the Secret", lambda: "fencing_secret{} 1" in fencer(cluster).get("/metrics"))


def test_a_new_leader_knows_that_a_bmc_has_lied(cluster):
    [(machine, _)] = databases(cluster, "n34")
    machine.ignores_bmc = True
    machine.bmc.set_power(False)
    machine.stop_kubelet()
    cluster.wait_for_event("n34", "its kernel answers")
    machine.connect()
    cluster.wait_for_event("n34", "read off while the node was running")
    until("the record", lambda: "forewarn/bmc-disproved" in cluster.node("n34")["metadata"]["annotations"])
    fencer(cluster).signal(signal.SIGKILL)
    machine.cut_off()
    stays("the running node", lambda: is_untouched(cluster, [machine]), 45)
    cluster.wait_for_event("n34", "is not fenced", "read off while")
    machine.bmc.set_power(True)


def test_what_must_not_be_fenced_is_left_alone(cluster):
    cases = databases(cluster, "n12", "n13", "n14", "n15", "n16")
    (powerless, _), (swapped, _), (stopped, _), (lying, _), (manual, _) = cases
    updated, tolerant, spare = (cluster.kubelets.machines[name] for name in ("n17", "n18", "n19"))
    start_database(cluster, "n18", tolerations=[{"operator": "Exists"}])
    store_secret(cluster, addresses(cluster) | {"n13": f"ip={spare.bmc.address}"})
    entry = Path(f"{fencer(cluster).account}-bmcs/n13")
    until("the Secret", lambda: spare.bmc.address in entry.read_text())
    cluster.kubectl("cordon", "n17")
    powerless.bmc.service.kill()
    powerless.lose_power()
    # This is how a wrong address gives one volume two writers: the other BMC says "already off".
    spare.switch_off()
    swapped.cut_off()
    lying.ignores_bmc = True
    lying.bmc.set_power(False)
    for machine in (stopped, lying):
        machine.stop_kubelet()
    for machine in (updated, tolerant):
        machine.cut_off()
    manual.switch_off()
    cluster.kubectl("taint", "node", "n16", "node.kubernetes.io/out-of-service=nodeshutdown:NoExecute")
    others = [powerless, swapped, stopped, lying, updated, tolerant, spare]
    stays("every node", lambda: is_untouched(cluster, others), LONG_ENOUGH)
    for node, words in {
        "n12": "is not fenced: fence_forewarn",
        "n13": "system UUID",
        "n14": "its kernel answers",
        "n15": "its kernel answers",
        "n17": "no pod to release",
        "n18": "no pod to release",
    }.items():
        cluster.wait_for_event(node, "is silent", words)
    manual.boot()
    lying.bmc.set_power(True)
    stays("the administrator's taint", lambda: OUT_OF_SERVICE in cluster.taints("n16"), 20)
    assert manual.bmc.power_offs == 0
    cluster.kubectl("taint", "node", "n16", "node.kubernetes.io/out-of-service-")
    cluster.kubectl("uncordon", "n17")
    swapped.connect()
    powerless.boot()
    time.sleep(2)
    powerless.bmc.service.start()
    store_secret(cluster, addresses(cluster))


def test_an_outage_of_28_seconds_costs_nothing(cluster):
    machines = [machine for machine, _ in databases(cluster, "n20", "n21", "n22", "n23")]
    for machine in machines:
        machine.cut_off()
    time.sleep(28)
    for machine in machines:
        machine.connect()
    stays("every node", lambda: is_untouched(cluster, machines), 20)
    assert all(cluster.events(machine.name, "NodeSilent") for machine in machines)


def test_a_failure_of_the_api_servers_powers_off_nothing(cluster):
    machines = [machine for machine, _ in databases(cluster, "n20", "n21")]
    first = cluster.plane.api_server
    second = Service(first.log.with_name("second.log"), *first.command[:-2], f"--secure-port={PORT + 1}")
    try:
        until("the second API server", lambda: cluster.plane.request("GET", "/version", port=PORT + 1))
        for machine in machines:
            machine.port = PORT + 1
        second.process.send_signal(signal.SIGSTOP)
        stays("the hung server's nodes", lambda: is_untouched(cluster, machines), LONG_ENOUGH)
        cluster.wait_for_event("n21", "its kernel answers")
    finally:
        for machine in machines:
            machine.port = PORT
        second.kill()
    first.process.send_signal(signal.SIGSTOP)
    # Its network is cut for longer than the limit, but the fencer cannot have seen that.
    machines[0].cut_off()
    time.sleep(45)
    first.process.send_signal(signal.SIGCONT)
    time.sleep(10)
    machines[0].connect()
    stays("every node", lambda: is_untouched(cluster, machines), 15)


def test_the_budget_holds_at_once_and_one_after_another(cluster):
    cases = databases(cluster, "n24", "n25", "n26", "n27", "n28")
    machines = [machine for machine, _ in cases]
    for machine in machines:
        machine.cut_off()
    stays("five of 40", lambda: is_untouched(cluster, machines), LONG_ENOUGH)
    cluster.wait_for_event("n24", "limit of 4")
    machines[4].connect()
    for _, app in cases[:4]:
        wait_until_recovered(cluster, app)
    # Those that are off count, also for a new leader.
    fencer(cluster).signal(signal.SIGKILL)
    machines[4].cut_off()
    stays("the fifth", lambda: is_untouched(cluster, machines[4:]), LONG_ENOUGH + 15)
    machines[0].boot()
    wait_until_recovered(cluster, cases[4][1])


def test_a_new_leader_continues_after_the_power_off(cluster):
    [(machine, app)] = databases(cluster, "n30")
    leader = fencer(cluster)
    machine.cut_off()
    deadline = time.monotonic() + 120
    while machine.bmc.reads_on and time.monotonic() < deadline:
        time.sleep(0.005)
    leader.signal(signal.SIGSTOP)
    assert not machine.bmc.reads_on and OUT_OF_SERVICE not in cluster.taints("n30")
    print(f"the next leader took {wait_until_recovered(cluster, app):.0f} s")
    assert fencer(cluster) is not leader
    assert cluster.node("n30")["metadata"]["annotations"]["forewarn/fence"] == "powered-off"
    leader.signal(signal.SIGCONT)


def test_a_fault_that_corrupts_data_ends_in_a_power_off_after_the_drain(cluster):
    [(machine, app)] = databases(cluster, "n1")
    cluster.deploy("batch", kind="Job", restartPolicy="Never")
    cluster.hardware["n1"].corrupt_memory()
    wait_until_recovered(cluster, app)
    cluster.wait_for_event("n1", "can corrupt data", "drain has not finished")
    assert machine.bmc.reads_on
    cluster.kubectl("delete", "job", "batch")
    until("the fencing", lambda: OUT_OF_SERVICE in cluster.taints("n1"))
    assert not machine.bmc.reads_on
    machine.boot()
    until("its return", lambda: OUT_OF_SERVICE not in cluster.taints("n1"))
    stays("the boot for the repair", lambda: machine.bmc.reads_on and cluster.cordoned() == ["n1"], 15)
    cluster.hardware["n1"].forewarn("clear")


def test_a_changed_password_is_found_within_five_minutes(cluster):
    until("a passed test", lambda: 'ready{node="n40"} 1' in fencer(cluster).get("/metrics"))
    cluster.kubelets.machines["n40"].bmc.ipmitool("user", "set", "password", "4", "changed")
    cluster.wait_for_event("n40", "could not be fenced", "password", seconds=310)
