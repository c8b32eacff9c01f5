# `make` lists the targets.
# Variables: VAR (directory), PORT (web), CEPH_PORT, SALT_PORT, CARBON_PORT, ARGS (passed on),
# WORKERS (of `make test`: each has its own cluster and server).
SHELL := /bin/bash
PYTHON := .venv/bin/python
VAR ?= var
PORT ?= 8000
CEPH_PORT ?= 16789
SALT_PORT ?= 14505
CARBON_PORT ?= 12003
WORKERS ?= 3
PYTEST = $(PYTHON) -m pytest -n $(WORKERS) --dist loadfile --no-loadscope-reorder
DEMO = $(PYTHON) -m calamari_demo
OPTIONS = --dir $(VAR) --port $(PORT) --ceph-port $(CEPH_PORT) --salt-port $(SALT_PORT) --carbon-port $(CARBON_PORT) $(ARGS)

# Containers often set it, and each process would then recompile all of Calamari
unexport PYTHONDONTWRITEBYTECODE

.DEFAULT_GOAL := help
.PHONY: help install run start stop status test test-fast test-long bench lint format lock clean

help:
	@echo "make run        install what is missing, run the demo until Ctrl-C"
	@echo "make start      the same in the background; make stop, make status"
	@echo "make hosts      simulated hosts on which Calamari deploys a real cluster, until Ctrl-C"
	@echo "make test       install what is missing, lint, run one real test of each feature and all quick ones (25 minutes)"
	@echo "make test-fast  only the tests that need no daemons"
	@echo "make sim        300 simulated hosts with mock clusters, and a Calamari server, until Ctrl-C"
	@echo "make release-check  make test, then Ceph 18 and 20, cephadm, Python 3.9, packages and crashes (over three hours)"
	@echo "make test-long  the long tests: scenarios, crashes, hundreds of hosts, thousands of generated calls (hours)"
	@echo "make test-soak  the same crashes and takeovers many times over (hours)"
	@echo "make release-set NAME=2.1.0  record a release's interfaces and data for the compatibility tests"
	@echo "make test-newer-ceph  the tests on real daemons against Ceph 18 and 20"
	@echo "make test-guests  the packages on Debian 12 and 13, in guests with LVM and encryption (DEBIANS=trixie: one)"
	@echo "make test-image  the container image with podman on Ceph 16, 18 and 20, and its manifests"
	@echo "make wheel      build/*.whl: the server with the web UI and Graphite, and the client alone"
	@echo "make packages   build/*.deb: server and agent for Debian 12 and 13"
	@echo "make image      the whole server as the container image localhost/calamari (ENGINE=docker, BASE=, IMAGE=)"
	@echo "make bench      run the benchmarks, write bench/results/"
	@echo "make docs       generate docs/reference from the schema and a live run"
	@echo "make lint       ruff, mypy, import-linter"
	@echo "make format     ruff format"
	@echo "make lock       upgrade and audit requirements/*.txt"
	@echo "make clean      stop the demo, remove its data, .venv and the UI's build"
	@echo "Variables: VAR=$(VAR) PORT=$(PORT) CEPH_PORT=$(CEPH_PORT) SALT_PORT=$(SALT_PORT) CARBON_PORT=$(CARBON_PORT) ARGS='--osds 6'"

install:
	@tools/install.sh run

# The demo handles Ctrl-C itself: it stops everything and exits with 0
run: install
	@exec $(DEMO) run $(OPTIONS)

start: install
	@$(DEMO) start $(OPTIONS)

stop:
	@[ ! -x $(PYTHON) ] || $(DEMO) stop $(OPTIONS)

status:
	@[ -x $(PYTHON) ] || { echo "nothing is installed: make run"; exit 3; }
	@$(DEMO) status $(OPTIONS)

# Hosts with empty disks: docs/dev/hosts-demo.md
.PHONY: hosts
hosts:
	@tools/install.sh hosts
	@exec $(PYTHON) -m calamari_demo.rack --dir $(VAR)/hosts run --port $(PORT) $(ARGS)

# docs/dev/simulator.md
.PHONY: sim
sim: install
	@exec $(PYTHON) -m calamari_sim.stack --port $(PORT) $(ARGS)

# The linters run while the daemons start
test: install-test
	@tools/lint.sh & $(PYTEST) $(ARGS); tests=$$?; \
	  wait $$! || { echo "Linting failed: make lint"; exit 1; }; exit $$tests

test-fast: install-test
	@$(PYTHON) -m pytest -n auto -m "not slow and not thorough and not long" $(ARGS)

# Writes tests/release-check.json. ARGS='--only storage' runs one stage, and leaves that file alone.
.PHONY: release-check
release-check: install-test
	@for suite in trixie forky; do tools/newer-ceph.sh $$suite /var/cache/calamari/$$suite || true; done
	@exec $(PYTHON) -m tests.release_check $(ARGS)

.PHONY: test-soak
test-soak: install-test
	@$(PYTHON) -m pytest -m soak $(ARGS)

test-long: install-test
	@$(PYTHON) -m pytest -m "long and not soak" --ignore=tests/long --ignore=tests/guests --ignore=tests/cephadm/test_cephadm.py \
	  --ignore=tests/container -n $(WORKERS) --dist loadfile $(ARGS)
	@$(PYTHON) -m pytest -m "long and not soak" tests/long $(ARGS)
	@$(MAKE) --no-print-directory test-newer-ceph
	@$(MAKE) --no-print-directory test-guests
	@$(MAKE) --no-print-directory test-image

# What `make test` runs on real daemons, against Ceph 18 (trixie) and 20 (forky). The hosts of
# tests/hosts take Ceph from the machine's packages.
SUITES ?= trixie forky
.PHONY: test-newer-ceph
test-newer-ceph: install-test
	@for suite in $(SUITES); do \
	  tools/newer-ceph.sh $$suite /var/cache/calamari/$$suite && PATH=/var/cache/calamari/$$suite/bin:$$PATH \
	  $(PYTEST) -m "slow and not long" --ignore=tests/hosts $(ARGS) || exit; \
	done

DEBIANS ?= bookworm trixie
.PHONY: packages
packages: install
	@tools/debian/packages.sh build $(DEBIANS)

# docs/container-image.md. In podman's own format an image cannot have a health check.
ENGINE ?= podman
IMAGE ?= localhost/calamari
.PHONY: image
image:
	@BUILDAH_FORMAT=docker $(ENGINE) build --file conf/container/Containerfile --tag $(IMAGE) \
	  $(if $(BASE),--build-arg BASE=$(BASE)) $(ARGS) .

.PHONY: test-image
test-image: install-test
	@$(PYTHON) -m pytest -m long tests/container $(ARGS)

.PHONY: test-guests
test-guests: install-test
	@DEBIANS='$(DEBIANS)' $(PYTHON) -m pytest -m long tests/guests tests/cephadm/test_cephadm.py $(ARGS)

.PHONY: wheel
wheel: install
	@$(PYTHON) -m pip wheel --disable-pip-version-check --no-deps --wheel-dir build . ./client

# Starts the tests' stack, and rewrites the pages that differ from the API
.PHONY: docs
docs: install-test
	@CALAMARI_WRITE_REFERENCE=1 $(PYTHON) -m pytest -q tests/docs $(ARGS)

# Records the interfaces and stored data of the release NAME: later ones are tested against them
.PHONY: release-set
release-set: install-test
	@$(PYTHON) -m tests.releases $(NAME) $(ARGS)

bench:
	@tools/install.sh bench
	@$(PYTHON) -m bench $(ARGS)

.PHONY: install-test
install-test:
	@tools/install.sh test

lint: install-test
	@tools/lint.sh

format: install-test
	@.venv/bin/ruff check --fix-only --quiet . && .venv/bin/ruff format .

lock: install-test
	@tools/lock.sh $(or $(ARGS),--upgrade)

clean:
	@[ ! -x $(PYTHON) ] || $(DEMO) destroy $(OPTIONS)
	@rm -rf .venv .mypy_cache .ruff_cache .pytest_cache .hypothesis .import_linter_cache webapp/ui/node_modules webapp/ui/dist
