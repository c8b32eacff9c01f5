# Earlier releases had these targets. They go on working, but no page lists them.
.PHONY: check test-status test-times test-cause test-long test-newer-ceph test-guests test-image
SUITES ?= trixie forky
ON_DEBIANS = -k 'test_ $(foreach other,$(filter-out $(DEBIANS),bookworm trixie),and not $(other))'

check: test

test-status test-times: install-test
	@set -f; $(TIERS) $(@:test-%=%) $(NAME) $(ARGS)

test-cause:
	@echo "Causes are no longer recorded. Say the cause in the commit that fixes it."; exit 2

# The status 5 of pytest means that ARGS has selected no test. That is an error only if no run has one.
test-long: install-test
	@result=5; \
	long() { $(PYTHON) -m pytest "$$@" $(ON_DEBIANS) $(ARGS); case $$? in 0) result=0;; 5) ;; *) exit 1;; esac; }; \
	for ceph in installed $(subst trixie,ceph18,$(subst forky,ceph20,$(SUITES))); do \
	  for tier in blocking rotating; do \
	    long --ceph=$$ceph --tier=$$tier -m 'not alone' $(IN_PARALLEL); \
	    long --ceph=$$ceph --tier=$$tier -m alone; \
	  done; \
	done; exit $$result

# The hosts of the shared rack take Ceph from the machine's packages
test-newer-ceph: install-test
	@for suite in $(SUITES); do \
	  tools/newer-ceph.sh $$suite /var/cache/calamari/$$suite && PATH=/var/cache/calamari/$$suite/bin:$$PATH \
	  $(PYTEST) -m 'slow and not long' --ignore-glob='*/test_rack_*' $(ARGS) || exit; \
	done

test-guests: install-test
	@$(PYTHON) -m pytest -m long $$(grep -l tests.fixtures.guests tests/*/test_*.py) tests/cephadm/test_cephadm.py \
	  $(ON_DEBIANS) $(ARGS)

test-image: install-test
	@$(PYTHON) -m pytest -m long tests/container $(ARGS)
