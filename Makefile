# `make` lists the targets.
# Variables: VAR (directory), PORT (web), CEPH_PORT, SALT_PORT, CARBON_PORT, ARGS (passed on),
# WORKERS (of the tests: each has its own cluster and server),
# CALAMARI_BASE_PYTHON (the interpreter for `make serve`, `make wheel` and `make test-fast`).
SHELL := /bin/bash
PYTHON := .venv/bin/python
VAR ?= var
PORT ?= 8000
CEPH_PORT ?= 16789
SALT_PORT ?= 14505
CARBON_PORT ?= 12003
WORKERS ?= 3
IN_PARALLEL = -n $(WORKERS) --dist loadfile --no-loadscope-reorder
PYTEST = $(PYTHON) -m pytest $(IN_PARALLEL) --second-try
TIERS = exec $(PYTHON) -m tests.tiers
DEMO = $(PYTHON) -m calamari_demo
OPTIONS = --dir $(VAR) --port $(PORT) --ceph-port $(CEPH_PORT) --salt-port $(SALT_PORT) --carbon-port $(CARBON_PORT) $(ARGS)

# Containers often set it, and each process would then recompile all of Calamari
unexport PYTHONDONTWRITEBYTECODE

.DEFAULT_GOAL := help
.PHONY: help install run start stop status test test-fast bench lint format lock clean

help:
	@echo "make cli        install only .venv/bin/calamari, which can judge a saved report of Ceph"
	@echo "make serve      install what is missing, run a server for your own clusters until Ctrl-C (ARGS=--help)"
	@echo "make run        install what is missing, run the demo until Ctrl-C"
	@echo "make start      the same in the background; make stop, make status"
	@echo "make hosts      simulated hosts on which Calamari deploys a real cluster, until Ctrl-C"
	@echo "make sim        300 simulated hosts with mock clusters, and a Calamari server, until Ctrl-C"
	@echo "make test-fast  only the quick tests that need no daemons, for any user on any Linux"
	@echo "make test       install what is missing, lint, the quick and thorough tests, and all smoke tests"
	@echo "make test-suite NAME=rbd  all tests of these features, also on Ceph 18 and 20"
	@echo "make test-due   a share of the rotating tests, about 45 minutes"
	@echo "make test-soak  the same crashes and takeovers many times over (hours)"
	@echo "make release-check  make test and the blocking tests, and the summary of a release"
	@echo "make version NAME=2.1.0  set the version"
	@echo "make release-set NAME=2.1.0  record a release's interfaces and data for the compatibility tests"
	@echo "make wheel      build/*.whl: the server with the web UI and Graphite, and the client alone"
	@echo "make archive    build/calamari-*.tar.xz: the server with Python and Ceph 20's client, for any Linux"
	@echo "make packages   build/*.deb: server and agent for Debian 12 and 13"
	@echo "make image      the whole server as the container image localhost/calamari (ENGINE=docker, BASE=, IMAGE=)"
	@echo "make bench      run the benchmarks, write bench/results/"
	@echo "make generate   write the client's operations and docs/reference from the schema, for any user"
	@echo "make docs       the same, with the examples of a live run, and the output of the guides (NAME=docs or guides: only one)"
	@echo "make lint       ruff, mypy, import-linter"
	@echo "make format     ruff format"
	@echo "make lock       upgrade and audit requirements/*.txt"
	@echo "make clean      stop the demo, remove its data, .venv and the UI's build"
	@echo "Variables: VAR=$(VAR) PORT=$(PORT) CEPH_PORT=$(CEPH_PORT) SALT_PORT=$(SALT_PORT) CARBON_PORT=$(CARBON_PORT) ARGS='--osds 6'"

install:
	@tools/install.sh run

.PHONY: cli serve
cli:
	@tools/install.sh cli
	@echo "Next: $(CURDIR)/.venv/bin/calamari status --from report.json"

serve:
	@tools/install.sh serve
	@$(PYTHON) -m tools.archive client
	@exec .venv/bin/calamari serve $(if $(filter file,$(origin PORT)),,--port $(PORT)) $(ARGS)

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

# tests/README.md describes the targets for tests. The linters run while the daemons start.
# In a new clone, one process compiles the tests first, because each worker would compile them all.
COLLECTED = .venv/.stamp-collected
test: install-test
	@nice tools/lint.sh & \
	  [ -e $(COLLECTED) ] || { $(PYTHON) -m pytest --collect-only -qq >/dev/null; touch $(COLLECTED); }; \
	  $(PYTEST) $(ARGS); tests=$$?; \
	  wait $$! || { echo "Linting failed: make lint"; exit 1; }; exit $$tests

test-fast: install-test-fast
	@$(PYTHON) -m pytest -n auto --dist worksteal -m "not slow and not thorough and not long" $(ARGS)

.PHONY: test-suite test-due test-soak release-check
test-suite: install-test
	@set -f; $(TIERS) suite $(or $(NAME),$(error Name a feature: make test-suite NAME=rbd)) --workers $(WORKERS) $(ARGS)

test-due: install-test
	@set -f; $(TIERS) due $(NAME) --workers $(WORKERS) $(ARGS)

test-soak: install-test
	@$(PYTHON) -m pytest -m soak $(ARGS)

release-check: install-test
	@tools/lint.sh || { echo "Linting failed: make lint"; exit 1; }
	@set -f; $(TIERS) release-check $(NAME) --candidate $(or $(CANDIDATE),HEAD) --workers $(WORKERS) $(ARGS)

include tests/tiers/earlier-targets.mk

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

.PHONY: wheel
wheel:
	@tools/install.sh wheel
	@$(PYTHON) -m pip wheel --disable-pip-version-check --no-deps --wheel-dir build . ./client

# docs/dev/archive.md
.PHONY: archive
archive:
	@tools/install.sh serve
	@$(PYTHON) -m tools.archive build $(ARGS)

.PHONY: generate version
generate: install-test-fast
	@$(PYTHON) -m tools.generate $(ARGS)

version: install-test-fast
	@$(PYTHON) -m tools.set_version $(or $(NAME),$(error Name the version: make version NAME=2.1.0))

# Rewrites the pages that differ from the API of the tests' stack, and the output in the guides
.PHONY: docs
docs: export CALAMARI_WRITE_REFERENCE = 1
docs: install-test
ifneq ($(filter docs,$(or $(NAME),docs)),)
	@$(PYTHON) -m pytest -q -m '' tests/docs $(ARGS)
endif
ifneq ($(NAME),docs)
	@$(TIERS) suite $(or $(NAME),guides) --again --workers 1
endif

# Records the interfaces and stored data of the release NAME: later ones are tested against them
.PHONY: release-set
release-set: install-test
	@$(PYTHON) -m tests.releases $(NAME) $(ARGS)

bench:
	@tools/install.sh bench
	@$(PYTHON) -m bench $(ARGS)

.PHONY: install-test install-test-fast
install-test install-test-fast:
	@tools/install.sh $(@:install-%=%)

lint: install-test-fast
	@tools/lint.sh

format: install-test-fast
	@.venv/bin/ruff check --fix-only --quiet . && .venv/bin/ruff format .

lock: install-test
	@tools/lock.sh $(or $(ARGS),--upgrade)

clean:
	@[ ! -x $(PYTHON) ] || $(DEMO) destroy $(OPTIONS)
	@rm -rf .venv .mypy_cache .ruff_cache .pytest_cache .hypothesis .import_linter_cache webapp/ui/node_modules webapp/ui/dist
