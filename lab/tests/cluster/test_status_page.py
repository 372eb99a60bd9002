"""Chromium watches the status page and Prometheus scrapes the pair, through a drain, overheating and a crash."""

import contextlib
import csv
import json
import subprocess
import tempfile
import urllib.parse

import pytest
from fwlab import agent, bmc, cluster, monitor, profile, topology, tunnel
from fwlab import node as nodes
from fwlab.profile import CRITICAL
from fwlab.shell import Recorded, run, say

from .browser import LISTEN, status_page
from .steps import crash_and_fence, overheat

TIMEOUT = 60
REASON = "<img src=x> & <b>fan</b>"
INTEGRATIONS = profile.ROOT / "integrations"


@contextlib.contextmanager
def prometheus(node):
    """Runs in the node's network, and scrapes both nodes over the service network."""
    targets = [f"10.61.0.{index}:{tunnel.PAGE_PORT}" for index in topology.node_ids().values()]
    configuration = {
        "global": {"scrape_interval": "2s", "evaluation_interval": "1s"},
        "rule_files": [str(INTEGRATIONS / "prometheus/alerts.yml")],
        "scrape_configs": [{"job_name": "forewarn", "static_configs": [{"targets": targets}]}],
    }
    path = profile.RUN / "prometheus.yml"
    path.write_text(json.dumps(configuration))
    process = Recorded(profile.RUN / "client/prometheus.pid")
    with tempfile.TemporaryDirectory() as data:
        argv = ["nsenter", f"--net=/run/netns/{profile.netns(node)}", "prometheus", f"--config.file={path}"]
        argv += [f"--storage.tsdb.path={data}", "--web.listen-address=127.0.0.1:9090", "--log.level=error"]
        process.save(subprocess.Popen(argv).pid)
        try:
            yield
        finally:
            process.end()


def returns_data(drill, node, query):
    path = "/api/v1/query?query=" + urllib.parse.quote(query)
    drill.until(f"data for {query}", lambda: json.loads(tunnel.get(node, path, 9090))["data"]["result"], TIMEOUT, 0.5)


def healthy(page, node, peer):
    page.shows("#verdict", "Protected")
    page.shows(".node", node, "Healthy", "app", "vip")
    page.shows(".node", peer, "Healthy", "Nothing")
    page.shows("figure", "CPU Temp", "warning 80", "critical 90")
    page.capture("healthy")


def drained(drill, page, node, peer):
    agent.command(node, "drain", peer, "--reason", "firmware", check=True)
    page.shows("#verdict", "Not protected", f"{peer} is drained", "firmware", f"forewarn undrain {peer}")
    page.shows(".node", peer, "drained by root", "firmware")
    page.capture("drained")
    agent.command(node, "hold", "--reason", REASON, check=True)
    try:
        page.shows("#verdict", "on hold", REASON)
        drill.check(len(page.texts("img")) == 1, "the reason for a hold was parsed as HTML")
    finally:
        agent.command(node, "unhold", check=True)
    agent.command(node, "undrain", peer, check=True)
    page.shows("#verdict", "Protected")


def red(drill, page, node, peer):
    overheat(drill, node)
    page.shows("#verdict", "Not protected", f"{node} is unhealthy")
    page.shows(".node", peer, "Healthy", "app")
    page.shows("#findings", "CPU Temp", str(CRITICAL), "What to do")
    page.shows("figure:first-child", "CPU Temp", "failing", str(CRITICAL))
    page.shows("#decisions details", "peer-better: yes")
    page.capture("red")
    page.capture("red-phone", 360, 1500, "dark")


def metrics(drill, node):
    run(["promtool", "check", "metrics"], text_input=tunnel.get(node, "/metrics"))
    returns_data(drill, node, "sum(up) == 2")
    returns_data(drill, node, f'forewarn_reading_celsius{{node="{node}", component="CPU Temp"}} == {CRITICAL}')
    returns_data(drill, node, f'ALERTS{{node="{node}", alertname="ForewarnNodeUnhealthy", alertstate="firing"}}')
    for panel in json.loads((INTEGRATIONS / "grafana/forewarn.json").read_text())["panels"]:
        for target in panel["targets"]:
            query = target["expr"].replace("$node", "|".join(profile.PAIR))
            returns_data(drill, node, query.replace("$cluster", "lab"))
    returns_data(drill, node, 'count by (cluster) (forewarn_info{cluster="lab"}) == 2')
    run(["promtool", "test", "rules", INTEGRATIONS / "prometheus/alerts.test.yml"])
    drill.mark("every dashboard query returns data")


def history(drill, page, node):
    def has_peak():
        lines = nodes.enter(node, ["forewarn", "history", "CPU Temp", "--since", "30d", "-o", "csv"]).stdout
        return any(float(row["max"]) == CRITICAL for row in csv.DictReader(lines.splitlines()))

    drill.until("the peak in forewarn history", has_peak, TIMEOUT, 1)
    page.browser.find_element("id", "filter").send_keys("cpu temp")
    page.browser.find_element("css selector", "option[value='1y']").click()
    drill.check(len(page.texts("figure")) == 1, "the search does not narrow the plots")
    # A year has steps of 12 hours, so its first point is at noon or midnight.
    page.shows(".plot rect:first-of-type title", ":00:00")


def peer_lost(drill, page, node, peer):
    bmc.nominal(node)
    page.shows("#verdict", "Protected")
    drill.until("the cluster at rest", cluster.idle, TIMEOUT)
    crash_and_fence(drill, peer, node)
    page.shows("#verdict", "Not protected", f"{peer} is offline", f"forewarn recover {peer}")
    page.shows(".node", peer, "Unknown", "Offline")
    page.shows(".node", node, "Healthy", "app")
    page.shows("#timeline", f"{peer} is offline, so its latest events may be missing", "Fenced (off)")
    incident = ("CPU Temp is failing", f"from {node}", "CPU Temp: resolved", "PROTECTED again")
    for words in ("Drained by root: firmware", *incident):
        page.shows("#timeline .event", words)
    page.browser.execute_script("scrollTo(0, 0)")
    page.capture("peer-lost", height=1800)


def evidence(drill, node):
    bmc.add_sel(node, bmc.UNCORRECTABLE_MEMORY)
    drill.health(node, "red")

    def report(part, *words):
        text = agent.command(node, "events", part, check=True).stdout
        drill.check(all(word in text for word in words) and profile.PROBE_PASSWORD not in text, text)
        return text

    say(drill.until("the readings", lambda: report("CPU Temp", "resolved", f"{CRITICAL}.0", "in celsius"), TIMEOUT, 1))
    say(drill.until("the record", lambda: report("DIMM ECC", "Uncorrectable", "RAW", " 0c "), TIMEOUT, 1))
    document = json.loads(agent.command(node, "events", "DIMM ECC", "-o", "json").stdout)
    drill.check(len(document["sel"][-1]["raw"].split()) == 16 and document["bmcVersion"], f"{document}")
    drill.refuses(agent.command(node, "events", "nothing"), "No part is named nothing")
    # Otherwise the peer powers this node off as soon as it is back.
    drill.until("the fault to be cleared", lambda: agent.command(node, "clear", node).returncode == 0, TIMEOUT, 1)
    drill.health(node, "green")


@pytest.mark.seconds(60)
@pytest.mark.xdist_group("heavy")
def test_status_page(drill):
    node = drill.active()
    peer = profile.other(node)
    with contextlib.ExitStack() as stack:
        for name in profile.PAIR:
            stack.enter_context(monitor.running(name, LISTEN))
        stack.enter_context(prometheus(node))
        page = stack.enter_context(status_page(drill, node))
        healthy(page, node, peer)
        drained(drill, page, node, peer)
        red(drill, page, node, peer)
        metrics(drill, node)
        history(drill, page, node)
        peer_lost(drill, page, node, peer)
        evidence(drill, node)
        monitor.stop(node)
        page.shows(".stale #verdict", "Status unknown", "stale")
        page.capture("stale")
        # An external resource would show up here, as a violation of the page's content security policy.
        errors = [entry for entry in page.browser.get_log("browser") if entry["source"] != "network"]
        drill.check(not errors, f"the browser logged {errors}")
