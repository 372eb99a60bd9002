#!/usr/bin/python3
"""apply_profile.py DIR NAME PROFILE: replaces the sensors that generate.py wrote into DIR with those of a profile."""

import struct
import sys
from pathlib import Path

from profiles import BMC, FRU, PROFILES, THRESHOLD, Profile, Sensor

# In the order of the threshold masks (IPMI 2.0 table 43-1), with the event bit of each crossing (table 42-2).
LIMITS: dict[str, int] = {"lnc": 0, "lc": 2, "lnr": 4, "unc": 7, "uc": 9, "unr": 11}
FRU_BYTES: int = 256


def value_file(directory: Path, sensor: Sensor) -> Path:
    return directory / "sensors" / f"{sensor.owner:02x}-{sensor.lun}-{sensor.number}.val"


def set_value(directory: Path, sensor: Sensor, value: float) -> None:
    """Replaces the file atomically, because the simulator polls it."""
    temporary = directory / "sensors" / "new"
    temporary.write_text(f"{sensor.raw(value)}\n")
    temporary.replace(value_file(directory, sensor))


def limit_mask(sensor: Sensor) -> int:
    return sum(1 << bit for bit, name in enumerate(LIMITS) if name in sensor.limits)


def raw_limits(sensor: Sensor) -> list[int]:
    return [sensor.raw(sensor.limits[name]) if name in sensor.limits else 0 for name in reversed(LIMITS)]


def event_mask(sensor: Sensor) -> int:
    return sum(1 << LIMITS[name] for name in sensor.limits) if sensor.reading_type == THRESHOLD else 0xFF


def record(record_id: int, sensor: Sensor) -> bytes:
    """A full record for a threshold sensor, otherwise a compact one (IPMI 2.0 tables 43-1 and 43-2)."""
    is_full = sensor.reading_type == THRESHOLD
    body = bytes([sensor.owner, sensor.lun, sensor.number, sensor.entity, sensor.instance, 0x67, 0x48])
    events = event_mask(sensor)
    readable = limit_mask(sensor) if is_full else events
    body += struct.pack("<BBHHH", sensor.kind, sensor.reading_type, events, events, readable)
    if is_full:
        body += bytes([0, sensor.unit, 0, 0, sensor.factor, 0, sensor.offset & 0xFF, sensor.offset >> 2 & 0xC0, 0])
        body += bytes([sensor.exponent << 4 & 0xF0, 0, 0, 0, 0, 255, 0, *raw_limits(sensor)]) + bytes(5)
    else:
        body += bytes([0xC0, 0, 0, 1]) + bytes(7)
    body += bytes([0xC0 | len(sensor.name)]) + sensor.name.encode()
    return struct.pack("<HBBB", record_id, 0x51, 1 if is_full else 2, len(body)) + body


def commands(directory: Path, sensor: Sensor, value: float) -> list[str]:
    address = f"{sensor.owner} {sensor.lun} {sensor.number}"
    source = f'poll 250 file "{value_file(directory, sensor)}"'
    lines = [f"sensor_add {address} {sensor.kind} {sensor.reading_type} {source}"]
    if sensor.reading_type == THRESHOLD:
        limits = " ".join(map(str, raw_limits(sensor)))
        lines.append(f"sensor_set_value {address} {sensor.raw(value)} 0")
        lines.append(f"sensor_set_threshold {address} settable {limit_mask(sensor):06b} {limits}")
    masks = f" {event_mask(sensor):015b}" * 4
    # The first poll runs with events disabled, so that the initial states are not logged.
    return lines + [
        f"sensor_set_event_support {address} {on} scanning per-state{masks}" for on in ("disable", "enable")
    ]


def fit(directory: Path, fru: FRU) -> Path:
    """Writes the data that the simulator serves: a product area for the server, a board area for a part."""

    def sealed(data: bytes) -> bytes:
        return data + bytes([-sum(data) & 0xFF])

    is_server = fru.device == 0
    numbers = (fru.part_number, "", fru.serial, "") if is_server else (fru.serial, fru.part_number)
    fields = b"".join(
        bytes([0xC0 | len(text)]) + text.encode("latin-1") for text in (fru.vendor, fru.model, *numbers, "")
    )
    body = bytes(1 if is_server else 4) + fields + b"\xc1"
    blocks = (len(body) + 10) // 8
    area = sealed(bytes([1, blocks]) + body.ljust(blocks * 8 - 3, b"\0"))
    path = directory / f"fru-{fru.device}"
    path.write_bytes((sealed(bytes([1, 0, 0, not is_server, is_server, 0, 0])) + area).ljust(FRU_BYTES, b"\0"))
    return path


def locator(record_id: int, fru: FRU) -> bytes:
    """IPMI 2.0 table 43-7."""
    body = bytes([BMC, fru.device, 0x80, 0, 0, 0x10, 0, fru.entity, fru.instance, 0, 0xC3]) + b"FRU"
    return struct.pack("<HBBB", record_id, 0x51, 0x11, len(body)) + body


def apply(directory: Path, name: str, profile: Profile) -> None:
    owners = sorted({sensor.owner for sensor in profile.sensors} - set(profile.dead))
    lines = [f"mc_setbmc {BMC}"]
    lines += [f"mc_add {owner} 0 no-device-sdrs 0x23 9 8 0x9f 0x1291 0xf02" for owner in owners]
    lines.append(f"sel_enable {BMC} 1000 0x0a")
    for record_id, sensor in enumerate(profile.sensors, 1):
        lines.append(f"main_sdr_add {BMC} " + " ".join(map(str, record(record_id, sensor))))
        if sensor.value is not None and sensor.owner in owners:
            set_value(directory, sensor, sensor.value)
            lines += commands(directory, sensor, sensor.value)
    for record_id, fru in enumerate(profile.frus, len(profile.sensors) + 1):
        lines.append(f"main_sdr_add {BMC} " + " ".join(map(str, locator(record_id, fru))))
        lines.append(f'mc_add_fru_data {BMC} {fru.device} {FRU_BYTES} file 0 "{fit(directory, fru)}"')
    lines += [f"mc_enable {owner}" for owner in owners]
    (directory / "sim.emu").write_text("\n".join(lines) + "\n")
    (directory / "state" / "ipmi_sim" / name / "sdr.20.main").unlink(missing_ok=True)


if __name__ == "__main__":
    if len(sys.argv) != 4 or sys.argv[3] not in PROFILES:
        sys.exit(f"usage: apply_profile.py DIR NAME {'|'.join(PROFILES)}")
    apply(Path(sys.argv[1]).absolute(), sys.argv[2], PROFILES[sys.argv[3]])
