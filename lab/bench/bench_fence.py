#!/usr/bin/python3
"""Times fence_forewarn's Redfish status against fence_redfish.

The agents take turns against one simulated BMC, in the lab's switch namespace. Needs root and no lab that is up.
"""

import argparse
import pathlib
import statistics
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1]))

from fwlab import bmc, fencing, lab, network, profile, redfish

# A command and its standard input.
Lane = tuple[list[str], str]


def lanes(agent: str) -> dict[str, Lane]:
    name = fencing.TARGET
    enrolment = redfish.enrolment(name)
    login = (
        f"action=status\nip={profile.BMCS[name]}\nusername={profile.FENCE_USER}\npassword={profile.FENCE_PASSWORD}\n"
        f"systems_uri={enrolment['systems_uri']}\n"
    )
    trust = ["/usr/bin/env", "no_proxy=*", f"REQUESTS_CA_BUNDLE={redfish.directory(name)}/cert.pem"]
    return {
        "Redfish status": ([agent], login + "".join(f"{key}={value}\n" for key, value in enrolment.items())),
        "fence_redfish status": ([*trust, "/usr/sbin/fence_redfish"], login),
    }


def measure(lane: Lane) -> tuple[float, float]:
    """Elapsed milliseconds and peak megabytes of one successful run."""
    (bmc.directory(fencing.TARGET) / "power.state").write_text("1\n")
    *environment, program = lane[0]
    done = network.in_switch([*environment, profile.RUN / "bin/measure", program], text_input=lane[1], timeout=60)
    words = done.stderr.rpartition("measured ")[2].split()
    return float(words[0]), int(words[2]) * 1024 / 1e6


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("build", type=pathlib.Path, help="directory of the binaries")
    parser.add_argument("--rounds", type=int, default=20)
    arguments = parser.parse_args()
    if lab.STATE.exists() or network.exists(profile.SWITCH):
        sys.exit("A lab is up; run lab/lab down first.")
    try:
        network.up()
        bmc.prepare(fencing.TARGET)
        bmc.start(fencing.TARGET)
        redfish.start(fencing.TARGET)
        lab.compile_tools()
        table = lanes(f"{arguments.build}/fence_forewarn")
        rounds = [{label: measure(lane) for label, lane in table.items()} for _ in range(arguments.rounds)]
    finally:
        lab.down()
    median = {label: statistics.median(turn[label][0] for turn in rounds) for label in table}
    for label in table:
        print(f"{label:22} median {median[label]:7.1f} ms, peak {max(turn[label][1] for turn in rounds):5.1f} MB")
    ratio = median["Redfish status"] / median["fence_redfish status"]
    print(f"Redfish status / fence_redfish: {ratio:.3f} (target: at most 0.2, under 25 MB)")


if __name__ == "__main__":
    main()
