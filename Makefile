# The commands of this repository; `make help` lists the everyday ones. Each can be run again.
SHELL := lab/tools/make-shell
.DEFAULT_GOAL := help
# What is built needs the packages that are installed before it.
ifndef SIDE_BY_SIDE
.NOTPARALLEL:
endif
.PHONY: help packages build programs deb check test test-full test-deb test-metal metal drill drill-numbers drill-long soak endurance chaos judge bench throughput simulate sweep latency footprint fuzz model \
	lint format clean release recovery demo demo-programs test-packages core-test-packages test-debian13 test-unstable test-upgrade installed rpm test-rpm test-el9 release-check \
	history image test-kubernetes test-kubelet test-slurm

# `make test-full` is `make test` with more tests, so together they run each test once.
FULL := $(filter test-full,$(MAKECMDGOALS))
# demo, check and test share one build, debug or release. The long simulation of test-full needs optimisation.
CONFIG := $(if $(FULL),release,debug)
ifeq ($(filter debug release,$(CONFIG)),)
$(error CONFIG is "$(CONFIG)"; use CONFIG=debug or CONFIG=release)
endif
# Packages and benchmarks always use the optimised build. `make release` has its own, without this machine's paths.
BUILD := .build
BUILD_FLAGS := -c release -debug-info-format none --scratch-path $(BUILD)
CONFIG_FLAGS := -c $(CONFIG) -debug-info-format none --scratch-path $(BUILD)
BUILT := $(BUILD)/$(CONFIG)
# What the packages install, and the demo runs.
PRODUCTS := forewarn,forewarnd,forewarn-actuator,forewarn-monitor,forewarn-probe,forewarn-stall,fence_forewarn
# Huge pages for malloc save the compiler many page faults.
SWIFT_BUILD := GLIBC_TUNABLES=glibc.malloc.hugetlb=1:glibc.malloc.top_pad=33554432 swift build
# Of `make fuzz`, for each target.
SECONDS ?= 60
# Of `make chaos`; without SEED=n one is drawn and printed.
MINUTES ?= 30
# Few tests at a time: all at once, one that only waits for its turn misses the deadlines of what it tests. And freed memory
# is overwritten (mallopt(3)), so that who reads it is found.
FEW_AT_A_TIME := --experimental-maximum-parallelization-width 8
# These compute and never suspend, so they hold every thread of Swift's pool: beside them a test that waits for a child or a
# socket gets no turn until its deadline has passed.
COMPUTING := ^(Adapter|AgentConfiguration|Architecture|Assessing|DriveData|FaultSequence|HealthModel|HealthPolicy|Measuring)Tests
# These block their threads on BMCs and child processes, with the same effect.
BLOCKING := ^(Operations|PowerControl|RedfishServer)Tests
# Only `make test-full` runs these: without optimisation they take too long.
LONG := ^SimulationTests\.(LongSimulation|Mutation)Tests|InFull\(
SKIP_LONG := $(if $(FULL),,--skip '$(LONG)')
# Each run takes a few minutes; one that hangs is ended, and says where.
RUN_TESTS := lab/tools/swift-test 1200 $(BUILT) $(if $(FILTER),,$(SKIP_LONG))
RUN_CHECKS := FOREWARN_TARGETS='$(TARGETS)' $(RUN_TESTS) $(FEW_AT_A_TIME)
# Labelled files of real machines, for judge.
DATA ?= ../shared/data
MEASURE := .build/release/forewarn-measure
# How many labs share the drills of `make test` and `make test-full`.
LABS ?= 3
# Of `make image`.
IMAGE ?= localhost/forewarn
# Of `make history`, for each workload.
HISTORIES ?= 5
# Of `make simulate`.
SEEDS ?= 1000
# The lab is torn down whatever happens, also when make is interrupted; one that is up already is somebody else's.
WITH_LAB = if [ -e "/run/netns/$${FOREWARN_LAB_PREFIX:-fwlab}-sw" ]; then echo "a lab is up already; run: lab/lab down" >&2; exit 1; fi; \
	trap 'lab/lab down' EXIT; trap 'exit 130' INT TERM;

# What `make help` shows, in this order.
EVERYDAY := demo check test test-full lint format build deb rpm image bench release-check clean
DESCRIBE := awk -F ':.*\#\# ' '{ printf "  make %-16s %s\n", $$1, $$2 }'

help:
	@for target in $(EVERYDAY) help-all; do grep "^$$target:.*## " Makefile; done | $(DESCRIBE)

.PHONY: help-all
help-all: help ## also the single suites, measurements and build steps
	@echo
	@grep -E '^[a-z0-9-]+:.*## ' Makefile | grep -v $(patsubst %,-e '^%:',$(EVERYDAY) help-all) | $(DESCRIBE)

packages: ## install the Debian packages that the build and the lab lack (as root)
	@lab/tools/install-packages

test-packages:
	@lab/tools/install-packages tests

core-test-packages:
	@lab/tools/requirements debian swift
	@lab/tools/install-packages core-tests

demo: ## an evacuation, a notification and a fencing on two simulated servers; PACKAGES=DIR needs no Swift, KEEP=1 leaves them running
	@exec lab/tools/make-demo "$$DEMO_PACKAGES" $(BUILT) $(if $(KEEP),--keep) $(if $(FAST),--fast)

demo: export DEMO_PACKAGES = $(patsubst ~/%,$(HOME)/%,$(PACKAGES))

demo-programs:
	FOREWARN_TARGETS=$(PRODUCTS) $(SWIFT_BUILD) $(CONFIG_FLAGS)

build: packages ## release build into .build, with the development tools
	@echo "== release build"
	$(SWIFT_BUILD) $(BUILD_FLAGS)

# Package.swift drops the other targets. The compiler's arguments stay the same, so this shares its objects with `build` and `test`.
programs:
	@echo "== release build of the installed programs"
	FOREWARN_TARGETS=$(PRODUCTS) $(SWIFT_BUILD) $(BUILD_FLAGS) $(if $(REPRODUCIBLE),-Xswiftc -file-prefix-map -Xswiftc $(CURDIR)=/forewarn -Xcc -ffile-prefix-map=$(CURDIR)=/forewarn)

# The programs as the packages have them, with their shared libraries.
installed: packages programs
	debian/link-programs $(BUILD)/release $(BUILD)/installed

deb: ## Debian packages into deb/ (as root: installs what that needs)
	@lab/tools/requirements debian swift
	@lab/tools/install-packages packaging
	@mkdir -p deb && rm -f deb/*.deb
	@echo "== packages"
	DEB_OUT=$(CURDIR)/deb dpkg-buildpackage --build=binary --no-sign --no-check-builddeps \
		--buildinfo-file=deb/forewarn.buildinfo --buildinfo-option=-u$(CURDIR)/deb \
		--changes-file=deb/forewarn.changes --changes-option=-u$(CURDIR)/deb
	cp Package.resolved deb/
	@echo "== lintian"
	lintian --fail-on error,warning deb/*.deb
	lab/checks/symbol_versions.py deb/*.deb
	@ls -l deb/*.deb

rpm: deb ## RPM packages with the same files, into rpm/packages/
	@lab/tools/install-packages rpm
	rpm/build deb rpm/packages
	rpmlint --strict --config rpm/rpmlint.toml rpm/packages/*.rpm
	@ls -l rpm/packages/*.rpm

image: ## the image of the Helm chart, in Buildah's store; IMAGE=NAME:TAG names it
	@lab/tools/install-packages kubernetes
	FOREWARN_TARGETS=forewarn-kubernetes,fence_forewarn,forewarn,forewarn-probe $(SWIFT_BUILD) $(BUILD_FLAGS)
	integrations/kubernetes/build-image $(BUILD)/release '$(IMAGE)'

release: ## as deb, from a separate build that gives the same bytes on every machine
	@REPRODUCIBLE=1 $(MAKE) --no-print-directory deb

release-check: ## every suite that has not yet passed for this version; PARTS='a b' runs those again, LIST=1 shows the results
	@lab/tools/release_check.py $(if $(LIST),--list) $(PARTS)

check: core-test-packages ## unit tests and scenarios, no lab; FILTER=regex picks tests, TARGETS=ATests,BTests what is built
	FOREWARN_TARGETS='$(TARGETS)' $(SWIFT_BUILD) --build-tests $(CONFIG_FLAGS)
ifdef FILTER
	$(RUN_CHECKS) --filter '$(value FILTER)'
else
	$(RUN_CHECKS) --filter '$(COMPUTING)'
	$(RUN_CHECKS) --filter '$(BLOCKING)'
	$(RUN_CHECKS) --skip '$(COMPUTING)|$(BLOCKING)|^(Simulation|Scenario)Tests'
	$(RUN_CHECKS) --filter '^ScenarioTests'
endif

test: ## unit tests of every module, scenarios, lint, a few simulation seeds and the core drills; CONFIG=release optimises
	@lab/tools/requirements debian swift || { lab/tools/requirements lab; exit 1; }
	@lab/tools/possible "make test" || [ $$? -eq 2 ]
	@lab/tools/install-packages $(if $(FULL),tests,core-tests)
	@echo "== build with tests ($(BUILT))"
	$(SWIFT_BUILD) --build-tests $(CONFIG_FLAGS)
	@echo "== unit tests"
	MALLOC_PERTURB_=165 $(RUN_TESTS) $(FEW_AT_A_TIME) --filter '$(COMPUTING)'
	@echo "== the other tests and lint, side by side; each part prints its output when it ends"
	@$(MAKE) --no-print-directory --jobs --output-sync=recurse SIDE_BY_SIDE=1 FULL=$(FULL) CONFIG=$(CONFIG) \
		policy-tests background-lint fencing-tests program-checks
	@echo "== $(if $(FULL),short drills and chaos,core drills)"
	@$(MAKE) --no-print-directory --jobs FULL=$(FULL) CONFIG=$(CONFIG) lab-drills $(if $(FULL),long-simulation)

test-full: test ## make test with the long simulation, all short drills and chaos, on the optimised build
	@:

# Parts of `make test`. The first two only compute, and get the processor time that the others spend waiting.
.PHONY: policy-tests background-lint process-tests fencing-tests program-checks lab-drills long-simulation

policy-tests:
	@echo "== the policy on simulated clusters, and the golden scenarios"
	nice -n 19 lab/tools/swift-test 2400 $(BUILT) $(FEW_AT_A_TIME) --filter '^$(if $(FULL),Scenario,(Simulation|Scenario))Tests' $(SKIP_LONG)

# The drills spend most of their time waiting.
long-simulation:
	nice -n 19 lab/tools/swift-test 2400 $(BUILT) $(FEW_AT_A_TIME) --filter '^SimulationTests'

lab-drills:
	@if lab/tools/possible; then lab/lab all $(if $(FULL),--short,--core) --labs $(LABS) --build $(BUILT); else [ $$? -eq 2 ]; fi

background-lint:
	@nice -n 19 $(MAKE) --no-print-directory lint

process-tests:
	@echo "== unit tests with processes, sockets and BMCs"
	@skip='$(COMPUTING)|$(BLOCKING)|^(Simulation|Scenario)Tests'; if lab/tools/possible "what starts a BMC"; then :; \
		elif [ $$? -eq 2 ]; then skip="$$skip|^BMCProbeTests"; else exit 1; fi; \
	MALLOC_PERTURB_=165 $(RUN_TESTS) $(FEW_AT_A_TIME) --skip "$$skip"

# These two start after process-tests, which has the shortest deadlines.
fencing-tests: process-tests
	@echo "== fencing, setup and doctor"
	@if lab/tools/possible "what starts a BMC"; then MALLOC_PERTURB_=165 $(RUN_TESTS) $(FEW_AT_A_TIME) --filter '$(BLOCKING)'; else [ $$? -eq 2 ]; fi

program-checks: process-tests
	lab/tools/check_docs.py $(BUILT)
	@echo "== libraries of other distributions"
	$(if $(filter release,$(CONFIG)),lab/checks/symbol_versions.py $(BUILT)/{$(PRODUCTS)},@echo "symbol versions: skipped, as only CONFIG=release links the programs as they ship")
	lab/checks/pacemaker-library-check
	lab/checks/crmsh-check
	@if lab/tools/possible "the libsensors check"; then lab/checks/libsensors-check $(BUILT)/forewarn-probe; else [ $$? -eq 2 ]; fi
	@echo "== fence agent under Pacemaker's own fencer"
	@if lab/tools/possible "the fencer check"; then lab/checks/fencer-check.sh $(BUILT)/fence_forewarn; else [ $$? -eq 2 ]; fi
	@echo "== a simulated BMC starts again while its chassis is busy"
	@if lab/tools/possible "the restart check"; then lab/checks/bmc-restart-check; else [ $$? -eq 2 ]; fi
	@echo "== vendor BMC profiles and recorded BMCs through probe and daemon$(if $(FULL),; a repair on one of them)"
	@if lab/tools/possible "the profile check"; then \
		$(if $(FULL),lab/bmc/repair_drill.py $(BUILT) && lab/bmc/parts_drill.py $(BUILT),true) & repair=$$!; \
		lab/bmc/check_recorded.py $(BUILT) & recorded=$$!; failed=0; lab/bmc/check_profiles.py $(BUILT) || failed=1; \
		lab/bmc/check_doubtful.py $(BUILT) || failed=1; lab/bmc/check_clock_step.py $(BUILT) || failed=1; \
		wait $$recorded || failed=1; wait $$repair && [ $$failed = 0 ]; else [ $$? -eq 2 ]; fi

# Guests and databases need more of the processor than the short drills.
drill: LABS = 2
drill: test-packages installed ## release build, each drill once; resumes after a failure or interruption; SHARE=2/5 runs a fifth
	@if lab/tools/possible; then lab/lab all --build $(BUILD)/installed --labs $(LABS) --resume --share $(or $(SHARE),1/1); else [ $$? -eq 2 ]; fi

history: test-packages installed ## known incidents and HISTORIES=5 seeded ones on each real workload, until PROTECTED; resumes as drill does
	@if lab/tools/possible; then FOREWARN_HISTORY_SEEDS=$(HISTORIES) lab/lab drill history --build $(BUILD)/installed --labs $(LABS) --resume; else [ $$? -eq 2 ]; fi

drill-numbers: test-packages installed ## moves, migrations and fencings, each paired with the same by hand
	@if lab/tools/possible; then $(WITH_LAB) lab/lab drill vm-heat --build $(BUILD)/installed --numbers drill; else [ $$? -eq 2 ]; fi

drill-long: test-packages build ## as drill, with the repetitions: both-sick 20 times, idle 10 minutes, crash pairs, BMC in band, units, soaks, endurance
	@if lab/tools/possible; then $(WITH_LAB) lab/lab all --build .build/release --numbers long; else [ $$? -eq 2 ]; fi
	@if lab/tools/possible "the rest of the repetitions"; then $(MAKE) --no-print-directory repetitions; else [ $$? -eq 2 ]; fi

.PHONY: repetitions
repetitions:
	lab/checks/kcs-check.sh .build/release/forewarn-probe
	lab/checks/units-check.sh .build/release
	@$(MAKE) --no-print-directory soak endurance

recovery: test-packages build ## the outage after a crash, a power loss and a dead link, and with slow Redfish BMCs
	lab/bench/recovery.py .build/release
	lab/checks/redfish_fencing.py .build/release
	lab/bench/bench_disasters.py .build/release

soak: build ## 10,000 polls of a BMC with random errors, and 1,000,000 readings for the daemon: all stays flat
	lab/checks/soak-bmc.sh
	lab/checks/soak-daemon.sh

endurance: build ## 1,000 times off and on, then 1,000 times at a BMC that loses a fifth of all packets: no wrong answer
	lab/checks/fence-endurance --cycles 1000
	lab/checks/fence-endurance --cycles 1000 --loss 20 --lanes 24

test-deb: release ## autopkgtest in an empty Debian, and a second build that has to give the same bytes
	lab/tools/deb-check deb

test-metal: deb ## the packages on an emulated server: Debian's kernel, systemd as process 1, a BMC on KCS
	lab/metal deb smoke

test-debian13: deb ## the packages in a Debian 13 root: the core and database drills on Pacemaker 3
	lab/tools/newer-debian trixie deb

test-unstable: deb ## the packages in a root of Debian unstable: the core drills on the newest Pacemaker and libxml2
	lab/tools/newer-debian sid deb

test-rpm: rpm ## the RPM packages installed, upgraded and removed in a temporary root
	lab/checks/rpm-check deb rpm/packages

test-el9: deb ## four drills with the packaged programs on EL9's C library, libcurl and libarchive (needs micromamba)
	@lab/tools/install-packages el9
	lab/checks/el9.py deb

test-kubernetes: ## the Helm chart and its image on a real control plane (needs micromamba)
	@lab/tools/install-packages kubernetes
	@lab/tools/install-kubernetes
	FOREWARN_TARGETS=$(PRODUCTS),forewarn-kubernetes $(SWIFT_BUILD) $(CONFIG_FLAGS)
	lab/platform $(BUILT) python3 -m pytest --noconftest -v lab/tests/platforms/test_{kubernetes,workloads,fencing,fencer_guards}.py

test-kubelet: ## the same under a real kubelet in QEMU; needs an idle machine
	@lab/tools/install-packages kubernetes kubelet
	@lab/tools/install-kubernetes
	lab/fwplatform/guest-image.sh /opt/forewarn-kubernetes/guest
	FOREWARN_TARGETS=$(PRODUCTS),forewarn-kubernetes $(SWIFT_BUILD) $(CONFIG_FLAGS)
	lab/platform $(BUILT) python3 -m pytest --noconftest -v lab/tests/platforms/test_kubelet.py

test-slurm: ## the health check under real slurmctld, slurmd and munged
	@lab/tools/install-packages slurm
	FOREWARN_TARGETS=$(PRODUCTS) $(SWIFT_BUILD) $(CONFIG_FLAGS)
	lab/platform $(BUILT) python3 -m pytest --noconftest -v lab/tests/platforms/test_slurm.py

test-upgrade: deb ## a mixed pair and a rolling upgrade from the previous release, and the upgrade from each release on an emulated server
	@lab/tools/install-packages
	lab/tools/released-packages deb/released
	lab/checks/mixed_pair.py deb/released/0.5.0/bin $(BUILD)/installed
	lab/checks/rolling_upgrade.py deb/released/0.5.0 $(BUILD)/installed
	lab/checks/rolling_upgrade.py deb/released/0.5.0 $(BUILD)/installed --mixed
	lab/metal deb release

metal: deb ## two emulated servers by docs/guide/install.md, and DRILLS=install|senses|replica|upkeep|faults|power|storage on them (all by default)
	lab/metal deb $(DRILLS)

chaos: installed ## MINUTES=30 of random faults on the pair by SEED=n: one writer, and back after each
	@if lab/tools/possible chaos; then $(WITH_LAB) lab/lab chaos --build $(BUILD)/installed --minutes $(MINUTES) $(if $(SEED),--seed $(SEED)); else [ $$? -eq 2 ]; fi

judge: build ## the rules against the labelled files of DATA=DIR: confusion matrix and every disagreement
	$(MEASURE) judge --data "$(DATA)"

bench: build ## the benchmarks of docs/development/benchmarks.md that have no target of their own
	@lab/tools/install-packages bench
	lab/bench/bench_monitoring.py .build/release
	lab/bench/bench_second_fault.py .build/release
	lab/bench/bench_status.py .build/release
	lab/bench/bench_doctor.py .build/release
	lab/bench/bench_tenfold.py .build/release
	lab/bench/bench_constraints.py .build/release
	lab/bench/bench_fence.py .build/release
	lab/bench/bench_planning.py .build/release
	lab/bench/bench_scale_moves.py .build/release
	lab/bench/bench_scale_idle.py .build/release
	lab/bench/bench_kernel.py .build/release
	lab/bench/bench_maintenance.py .build/release
	lab/tools/install-packages kubernetes slurm && lab/tools/install-kubernetes
	lab/platform .build/release lab/bench/bench_kubernetes.py
	lab/platform .build/release lab/bench/bench_kubernetes_fencing.py
	lab/platform .build/release lab/bench/bench_slurm.py
	lab/bench/bench_databases.py .build/release
	lab/bench/bench_repairs.py .build/release
	lab/bench/bench_guest_check.py .build/release
	lab/bench/bench_guest_hook.py .build/release
	lab/bench/bench-assess.sh .build/release/forewarn
	lab/bmc/check_profiles.py .build/release

throughput: build ## readings assessed in a second
	$(MEASURE) throughput

simulate: build ## the policy on a simulated cluster with faults, SEEDS=1000: coverage, and every broken invariant
	$(MEASURE) simulate --seeds $(SEEDS) --threads $$(nproc)

sweep: packages ## every pair of failures at the shipped settings, in virtual time; CASES=words picks some
	FOREWARN_TARGETS=ScenarioTests $(SWIFT_BUILD) --build-tests $(BUILD_FLAGS)
	FOREWARN_TARGETS=ScenarioTests FOREWARN_SWEEP='$(or $(CASES),all)' lab/tools/swift-test 3600 $(BUILD)/release --filter SweepTests

latency: build ## from a lost carrier, and from a removed disk, to the finding in the daemon
	@if lab/tools/possible "the latency measurement"; then $(WITH_LAB) lab/lab latency --build .build/release; else [ $$? -eq 2 ]; fi

footprint: installed ## CPU, memory and BMC requests of an idle node beside two exporters, and its reaction times
	@if lab/tools/possible "the footprint measurement"; then $(WITH_LAB) lab/lab footprint --build $(BUILD)/installed; else [ $$? -eq 2 ]; fi

fuzz: packages ## fuzz every decoder, each for SECONDS=60 (the findings: .build-fuzz/artifacts)
	lab/fuzz $(SECONDS)

model: ## the pair's protocol checked exhaustively with SPIN, and each protection taken away once (docs/model)
	docs/model/check

lint: core-test-packages ## formatting and style, without changing anything
	@echo "== lint"
	swift format lint --strict --recursive Package.swift Sources Tests
	lab/tools/lint
	lab/tools/lint-scripts
	lab/tools/unit-scores

format: ## format the Swift sources
	swift format --in-place --recursive Package.swift Sources Tests

clean: ## remove the lab and everything that was built
	lab/lab down
	rm -rf .build .build-check .build-deb .build-demo .build-fuzz rpm/packages lab/run lab/run-* lab/report.json lab/report.xml
