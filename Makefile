VERSION := -c 'import sys, ensurepip; print(sys.version_info[:2])'
# Of two Pythons of one version take the distribution's: it is built with optimisations, which pyenv leaves out.
PYTHON  ?= $(shell [ "$$(/usr/bin/python3 $(VERSION) 2>/dev/null)" = "$$(python3 $(VERSION) 2>&1)" ] && echo /usr/bin/)python3
VENV    := .venv
BIN     := $(VENV)/bin
PIP     := $(BIN)/python -m pip --disable-pip-version-check install --quiet --no-compile --require-hashes  # python compiles what it imports, when it does
OFFLINE := $(if $(WHEELS),--no-index --find-links "$(WHEELS)")
OURS    := --disable-pip-version-check --quiet --no-index --no-deps --no-build-isolation
LOCKED  := -r requirements/run.lock -r requirements/build.lock
BOTH    := --numprocesses 2  # both cores; tests/shares.py says which tests stay together
DJHTML  := find src -name '*.html' | xargs $(BIN)/djhtml --tabwidth 2
ON_POSTGRES := $(BIN)/python tools/with_postgres.py $(BIN)/python -m pytest
APP_TESTS = $(or $(wildcard $(addsuffix /$(APP),tests/apps tests/core tests/operations tests)),$(error There is no app named $(APP)))
unexport PYTHONDONTWRITEBYTECODE  # where it is set, every process would compile all it imports again
.DEFAULT_GOAL := help
.PHONY: help demo install wheels test test-full full-on-sqlite full-on-postgres postgres format check soak simulate chrome69 bench cluster split streets coverage mutation bundle windows linux lock messages reference clean

help:  ## Show these lines
	@awk -F ':.*## ' '/^[a-z0-9-]+:.*## /{printf "make %-9s %s\n", $$1, $$2}' Makefile
demo: $(VENV)/run  ## Run Mulin with a made-up sub-district, http://127.0.0.1:8000
	$(BIN)/mulin demo
install: | $(VENV)/bin/python  ## Install the package for `mulin serve`; without a network: make install WHEELS=folder
	$(PIP) $(OFFLINE) $(LOCKED)
	$(BIN)/python -m pip install $(OURS) --force-reinstall $(if $(WHEELS),"$(WHEELS)"/mulin-*.whl,.)
	@rm -f $(VENV)/run  # `make demo` and `make test` go back to the checkout
	$(BIN)/python -m compileall -q -j 0 $(VENV)/lib  # the service may write nothing there
wheels: | $(VENV)/bin/python  ## Put Mulin and all it needs into wheels/, for a machine without a network
	$(PIP) -r requirements/build.lock
	rm -f wheels/*.whl
	$(BIN)/python -m pip download --disable-pip-version-check --quiet --require-hashes --dest wheels $(LOCKED)
	$(BIN)/python -m pip wheel $(OURS) --wheel-dir wheels .
test: $(VENV)/dev  ## The tests without a database and every main path, with nothing but Python; all of one app: APP=sharing
	$(BIN)/python -m pytest $(if $(APP),$(APP_TESTS) -m "not full",-m quick) $(BOTH)
test-full: $(VENV)/dev  ## All the other tests, and on PostgreSQL those marked for it
	@$(MAKE) --no-print-directory --jobs 2 --keep-going full-on-sqlite full-on-postgres  # each uses the other's waits
full-on-sqlite:
	$(BIN)/python -m pytest -m "not quick" $(BOTH)
full-on-postgres:
	$(ON_POSTGRES) tests -m "(postgresql or both_databases or main_path) and not browser and not once"
postgres: $(VENV)/dev  ## Every data test on PostgreSQL, for a release
	$(ON_POSTGRES) tests -m "not browser and not once" $(BOTH)
format: $(VENV)/dev  ## Format Python, templates and style sheets
	$(BIN)/ruff format . && $(DJHTML) && $(BIN)/python tools/format_css.py
check: $(VENV)/dev  ## Format, lint, layers, types, and the generated pages
	$(BIN)/ruff format --check . && $(DJHTML) --check && $(BIN)/python tools/format_css.py --check
	$(BIN)/python -m tools.reference --check
	$(BIN)/ruff check . && $(BIN)/lint-imports && $(BIN)/mypy src
soak: $(VENV)/dev  ## For a release, in hours: every stored format on both databases, long random runs and hundreds of kills
	MULIN_SOAK=1 $(BIN)/python -m pytest -m soak $(BOTH)
	MULIN_SOAK=1 $(BIN)/python -m pytest tests/pages/test_pages.py tests/project/test_url_access_by_role.py $(BOTH)
	MULIN_SOAK=1 $(ON_POSTGRES) tests/core tests/apps tests/operations tests/checklist tests/district tests/demo tests/bench tests/project tests/promises tests/trust/test_database_restart.py tests/trust/test_migrations_over_rows.py tests/trust/test_concurrent_submissions.py -m "soak and not once" $(BOTH)
simulate: $(VENV)/dev  ## New lives of a simulated community: MINUTES=10, or SEED=7; FROM=demo or ON=postgres (docs/simulation.md)
	MULIN_SIMULATE=$(or $(MINUTES),10) $(if $(filter postgres,$(ON)),$(ON_POSTGRES),$(BIN)/python -m pytest) tests/simulation -m simulate --show-capture=no
chrome69: $(VENV)/dev  ## Open every page in Chrome 69, the engine of Qt 5.12 (Linux on x86-64, 330 MB)
	test -d $(VENV)/qt || $(PIP) --target $(VENV)/qt -r requirements/chrome69.lock
	CHROME69=$(VENV)/qt $(BIN)/python -m pytest tests/pages/test_chrome69.py
bench: $(VENV)/bench  ## Every benchmark beside its peers
	$(BIN)/mulin bench --all
cluster: $(VENV)/dev  ## A cluster on loopback loses its primary and a server while residents write (docs/cluster.md)
	$(BIN)/python -m tools.cluster trial
split: $(VENV)/dev  ## A cluster in network namespaces is cut and healed while residents write (as root; docs/cluster.md)
	$(BIN)/python -m tools.cluster split
streets: $(VENV)/dev  ## Memory and connections of 25 idle streets, and the time to add one (needs 10 GB)
	$(BIN)/python -m tools.cluster idle
coverage: $(VENV)/quality  ## Branch coverage of each app and core package; APP=sharing shows missing lines
	$(BIN)/python tools/branch_coverage.py $(APP)
mutation: $(VENV)/quality  ## Faults in an app's rules and policies that no test notices: APP=sharing
	@$(BIN)/python tools/mutation.py --app "$(APP)" --source $(SOURCE) --tests $(TESTS) --skip $(SKIP)
bundle: $(VENV)/dev  ## Bundles with their own Python for Windows and for Linux on x86-64 and ARM, in dist/ (wants micromamba)
	$(BIN)/python tools/bundle.py
windows: $(VENV)/dev  ## The ZIP under Wine: set-up, concurrent writes, restore, upgrade, demo (wants wine and ld)
	WINDOWS_ZIP=$$($(BIN)/python tools/bundle.py --only windows) $(BIN)/python -m pytest tests/operations/desktop -m windows
linux: $(VENV)/dev  ## The Linux bundles under glibc 2.28: set-up, a solved report, restore, upgrade; one: CPU=x86_64 (wants qemu-user-static)
	$(BIN)/python tools/bundle.py --only $(addprefix linux-,$(or $(CPU),x86_64 aarch64))
	LINUX_BUNDLES=dist $(BIN)/python -m pytest tests/operations/desktop -m linux -k "$(CPU)"
lock:  ## Rewrite the lock files (maintainers; wants `pip install uv`)
	uv pip compile --quiet --no-header --universal --python-version 3.14 --generate-hashes pyproject.toml -o requirements/run.lock
	uv pip compile --quiet --no-header --universal --python-version 3.14 --generate-hashes pyproject.toml --extra s3 -c requirements/run.lock -o requirements/s3.lock
	uv pip compile --quiet --no-header --universal --python-version 3.14 --generate-hashes pyproject.toml --extra s3 --group dev -c requirements/s3.lock -o requirements/dev.lock
	uv pip compile --quiet --no-header --universal --python-version 3.14 --generate-hashes pyproject.toml --extra s3 --group dev --group bench -c requirements/dev.lock -o requirements/bench.lock
	uv pip compile --quiet --no-header --universal --python-version 3.14 --generate-hashes --group build -c requirements/dev.lock -o requirements/build.lock
	uv pip compile --quiet --no-header --universal --python-version 3.14 --generate-hashes --group quality -c requirements/dev.lock -o requirements/quality.lock
	uv pip compile --quiet --no-header --python-version 3.14 --generate-hashes --group chrome69 -o requirements/chrome69.lock
messages: $(VENV)/dev  ## Collect and compile the interface texts (maintainers; wants gettext)
	cd src/mulin && ../../$(BIN)/python -m django makemessages --settings mulin.project.settings -l en --no-wrap --no-location && ../../$(BIN)/python -m django compilemessages --settings mulin.project.settings -l en
reference: $(VENV)/dev  ## Rewrite the pages of docs/ that come from the code
	$(BIN)/python -m tools.reference
clean:  ## Forget the environment and the demo's data
	rm -rf $(VENV) .mulin

$(VENV)/bin/python:
	@$(PYTHON) -c 'import sys, ensurepip; sys.exit(sys.version_info < (3, 14))' 2>/dev/null || { \
	  echo 'Mulin needs Python 3.14 or newer, with venv; see deploy/README.md for getting one.'; exit 1; }
	$(PYTHON) -m venv $(VENV)
$(VENV)/run: requirements/run.lock | $(VENV)/bin/python
	@$(BIN)/python -m compileall -qq src &  # on the other core, while pip works
	$(PIP) -r $<
	@$(BIN)/python -m pip uninstall -qq --yes mulin  # a copy left by `make install` would hide the checkout
	@$(BIN)/python tools/link.py
	@touch $@
$(VENV)/dev: requirements/dev.lock $(VENV)/run
	$(PIP) -r $<
	@touch $@
$(VENV)/bench: requirements/bench.lock $(VENV)/dev
	$(PIP) -r $<
	@touch $@
$(VENV)/quality: requirements/quality.lock $(VENV)/dev
	$(PIP) -r $<
	@touch $@
