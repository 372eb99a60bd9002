"""Sensor layouts of healthy servers, shaped like those of four vendors. Every value is invented."""

from dataclasses import dataclass, field, replace

BMC = 0x20
# IPMI 2.0 tables 42-3 (sensor types), 42-1 (reading types), 43-13 (entities) and 43-15 (units).
TEMPERATURE, VOLTAGE, CURRENT, FAN, INTRUSION, PROCESSOR, SUPPLY = 1, 2, 3, 4, 5, 7, 8
MEMORY, DRIVE, CHASSIS, OEM = 0x0C, 0x0D, 0x18, 0xC0
THRESHOLD, DIGITAL, SEVERITY, AVAILABILITY, REDUNDANCY, SPECIFIC = 1, 3, 7, 0x0A, 0x0B, 0x6F
CPU, BAY, BOARD, PSU, COOLER, DIMM, INLET = 3, 4, 7, 10, 29, 32, 55
CELSIUS, VOLTS, WATTS, RPM = 1, 4, 6, 18


@dataclass(frozen=True)
class Sensor:
    name: str
    kind: int
    entity: int
    # In the sensor's unit; the state bits of a discrete sensor; None for a part that is not fitted.
    value: float | None
    reading_type: int = THRESHOLD
    instance: int = 1
    unit: int = 0
    # value = (factor * raw + offset) * 10 ** exponent
    factor: int = 1
    offset: int = 0
    exponent: int = 0
    # By lnc, lc, lnr, unc, uc and unr: lower or upper, non-critical, critical or non-recoverable.
    limits: dict[str, float] = field(default_factory=dict)
    owner: int = BMC
    lun: int = 0
    number: int = 0

    def raw(self, value: float) -> int:
        return round((value / 10.0**self.exponent - self.offset) / self.factor)


@dataclass(frozen=True)
class FRU:
    """Device 0 is the server."""

    device: int
    entity: int
    instance: int
    vendor: str
    model: str
    part_number: str
    serial: str


@dataclass
class Profile:
    sensors: list[Sensor]
    # The sensor and the value that make each kind of fault.
    faults: dict[str, tuple[str, float]]
    answer_seconds: float = 0
    # Controllers that the SDR lists and that do not answer.
    dead: tuple[int, ...] = ()
    frus: tuple[FRU, ...] = ()

    def __post_init__(self) -> None:
        """Numbers start at 1 for each owner and LUN, so they collide as on real servers."""
        counts: dict[tuple[int, int], int] = {}
        for index, sensor in enumerate(self.sensors):
            key = (sensor.owner, sensor.lun)
            counts[key] = counts.get(key, 0) + 1
            self.sensors[index] = replace(sensor, number=counts[key])

    def sensor(self, name: str) -> Sensor:
        return next(sensor for sensor in self.sensors if sensor.name == name)


def temperature(name: str, entity: int, value: float | None, instance: int = 1, **limits: float) -> Sensor:
    return Sensor(name, TEMPERATURE, entity, value, instance=instance, unit=CELSIUS, offset=-128, limits=limits)


def fan(name: str, instance: int, value: float, **limits: float) -> Sensor:
    return Sensor(name, FAN, COOLER, value, instance=instance, unit=RPM, factor=100, limits=limits)


def rail(name: str, volts: float) -> Sensor:
    limits = {"lc": volts * 0.88, "uc": volts * 1.12}
    return Sensor(name, VOLTAGE, BOARD, volts, unit=VOLTS, factor=round(volts * 6), exponent=-3, limits=limits)


def power(name: str, watts: float) -> Sensor:
    return Sensor(name, CURRENT, BOARD, watts, unit=WATTS, factor=6)


def parts(pattern: str, count: int, kind: int, entity: int, bits: int, reading_type: int = SPECIFIC) -> list[Sensor]:
    return [Sensor(pattern.format(n), kind, entity, bits, reading_type, n) for n in range(1, count + 1)]


def dell() -> Profile:
    """Duplicate names, power-good signals, and sensors behind a working and a dead satellite controller."""
    return Profile(
        [
            *(replace(temperature(f"BP{n} Temp", BOARD, 30), owner=0x26) for n in range(12)),
            temperature("Inlet Temp", BOARD, 21, lc=-7, lnc=3, unc=38, uc=42),
            temperature("Exhaust Temp", BOARD, 33, unc=75, uc=80),
            *(temperature("Temp", CPU, 43 + n, n, lc=3, uc=92) for n in (1, 2)),
            *(fan(f"Fan{n}", n, 5500 + 100 * n, lc=500, lnc=800) for n in range(1, 7)),
            Sensor("Fan Redundancy", FAN, BOARD, 0x01, REDUNDANCY),
            *parts("Status", 2, SUPPLY, PSU, 0x01),
            *parts("Status", 2, PROCESSOR, CPU, 0x80),
            Sensor("PS Redundancy", SUPPLY, BOARD, 0x01, REDUNDANCY),
            # Dell's PG sensors are deasserted on a healthy server.
            *parts("CPU{} VCORE PG", 2, VOLTAGE, CPU, 0x01, DIGITAL),
            *parts("PS{} PG Fail", 2, VOLTAGE, BOARD, 0x01, DIGITAL),
            *parts("DIMM A{}", 6, MEMORY, DIMM, 0x40),
            *parts("Drive {}", 4, DRIVE, BAY, 0x01),
            power("Pwr Consumption", 210),
            replace(temperature("PCH Temp", BOARD, 51, unc=90, uc=98), owner=0x2C),
        ],
        {"fan": ("Fan3", 0), "supply": ("Status", 0x03), "temperature": ("PCH Temp", 101)},
        dead=(0x26,),
        frus=(
            FRU(0, BOARD, 1, "DELL", "PowerEdge R740", "", "7XK4Q93"),
            *(FRU(n, PSU, n, "DELL", "PWR SPLY,750W,RDNT", "05RHVVA02", f"CNLOD0092B000{n}") for n in (1, 2)),
        ),
    )


def hpe() -> Profile:
    """Numbered zones, many of them not fitted; fans with a state and no speed; an OEM sensor and a summary."""
    return Profile(
        [
            Sensor("UID", OEM, BOARD, 0x01, 0x70),
            Sensor("SysHealth_Stat", CHASSIS, BOARD, 0x01, SEVERITY),
            temperature("01-Inlet Ambient", INLET, 22, uc=42, unr=47),
            *(temperature(f"0{n + 1}-CPU {n}", CPU, 40, n, uc=70) for n in (1, 2)),
            *(temperature(f"{n + 10}-PCI {n}", BOARD, None, n, uc=100) for n in range(1, 9)),
            *(temperature(f"{n + 20}-PCI {n} Zone", BOARD, 27 + n, n, uc=75, unr=80) for n in range(1, 9)),
            *parts("Fan {}", 6, FAN, COOLER, 0x01, AVAILABILITY),
            Sensor("Fans", FAN, BOARD, 0x01, REDUNDANCY),
            *parts("Power Supply {}", 2, SUPPLY, PSU, 0x01),
            Sensor("Power Supplies", SUPPLY, BOARD, 0x01, REDUNDANCY),
            *parts("Mem_Stat_C01S0{}", 6, MEMORY, DIMM, 0x40),
            power("Power Meter", 186),
        ],
        {"fan": ("Fans", 0x02), "supply": ("Power Supply 2", 0x03), "temperature": ("02-CPU 1", 78)},
    )


def supermicro() -> Profile:
    """Empty fan headers, an asserted power-good signal, a margin, and supplies that set their reserved state bits."""
    return Profile(
        [
            temperature("CPU Temp", CPU, 41, lnr=0, lc=0, lnc=5, unc=85, uc=90, unr=95),
            temperature("CPU Margin", CPU, 49, lc=2, lnc=6),
            temperature("System Temp", BOARD, 29, unc=80, uc=85, unr=90),
            *(fan(f"FAN{n}", n, 4200 if n <= 3 else 0, lnr=300, lc=500, lnc=700) for n in range(1, 7)),
            *(rail(name, volts) for name, volts in (("12V", 12), ("5VCC", 5), ("3.3VCC", 3.3), ("VDIMM", 1.2))),
            Sensor("Power Good", SUPPLY, BOARD, 0x02, DIGITAL),
            Sensor("Chassis Intru", INTRUSION, BOARD, 0, SPECIFIC),
            *parts("PS{} Status", 2, SUPPLY, PSU, 0x7F01),
            *parts("DIMMA{}", 6, MEMORY, DIMM, 0x40),
        ],
        {"fan": ("FAN2", 0), "supply": ("PS1 Status", 0x7F03), "temperature": ("CPU Margin", 1)},
    )


def lenovo(modules: int = 4, drives: int = 2, answer_seconds: float = 0) -> Profile:
    """DTS sensors that count up to zero. The second processor and its memory are on LUN 1, the supplies on LUN 3."""

    def socket(n: int) -> list[Sensor]:
        return [
            temperature(f"CPU {n} Temp", CPU, 44 + n, n, unc=88, uc=94),
            temperature(f"CPU {n} DTS", CPU, -50 + n, n, uc=-1),
            Sensor(f"CPU {n} Status", PROCESSOR, CPU, 0x80, SPECIFIC, n),
            *parts(f"P{n} DIMM {{}}", modules, MEMORY, DIMM, 0x40),
            *(temperature(f"P{n} DIMM {m} Temp", DIMM, 30 + m % 5, m, uc=85) for m in range(1, modules + 1)),
        ]

    return Profile(
        [
            *socket(1),
            *(replace(sensor, lun=1) for sensor in socket(2)),
            *(replace(sensor, lun=3) for sensor in parts("Power Supply {}", 2, SUPPLY, PSU, 0x01)),
            temperature("Ambient Temp", INLET, 23, unc=43, uc=47, unr=50),
            *(fan(f"Fan {n} Tach", n, 6300, lc=900) for n in range(1, 13)),
            *(rail(f"SysBrd {volts}V", volts) for volts in (3.3, 5, 12)),
            *parts("Drive {}", drives, DRIVE, BAY, 0x01),
        ],
        {"fan": ("Fan 4 Tach", 0), "supply": ("Power Supply 1", 0x03), "temperature": ("CPU 2 Temp", 97)},
        answer_seconds,
    )


PROFILES: dict[str, Profile] = {
    "dell": dell(),
    "hpe": hpe(),
    "supermicro": supermicro(),
    "lenovo": lenovo(),
    # 180 sensors.
    "slow": lenovo(modules=32, drives=28, answer_seconds=0.115),
}
