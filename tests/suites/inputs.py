"""Which files can affect a test, and their hash.

A file outside tests/ that no suite names is an input of every suite, so a forgotten declaration
repeats too much and not too little.
"""

from __future__ import annotations

import ast
import hashlib
import subprocess
from collections.abc import Iterable
from pathlib import Path
from posixpath import basename, dirname

from .declarations import ALL, Suite, SuiteError, Unit, file_of, matches

RECORDS = ("tests/results/", "bench/results/")
"""Tests write these."""
WEB_UI = "webapp/ui/"
BROWSER = "tests/fixtures/ui/browser.py"


def git(tree: Path, *words: str) -> str:
    done = subprocess.run(["git", *words], cwd=tree, text=True, capture_output=True)
    if done.returncode:
        raise SuiteError(f"git {words[0]} failed: {done.stderr.strip()}")
    return done.stdout.strip()


def changed_since(tree: Path, commit: str) -> set[str]:
    """Includes uncommitted changes, and new and deleted files."""
    changed = git(tree, "diff", "-z", "--name-only", "--no-renames", commit, "--")
    return _paths(changed) | _paths(git(tree, "ls-files", "-z", "-o", "--exclude-standard"))


def _paths(listing: str) -> set[str]:
    return {path for path in listing.split("\0") if path and not path.startswith(RECORDS)}


def _is_text(path: str) -> bool:
    return path.startswith("docs/") or path.endswith(".md")


class Inputs:
    """Reads each file once. `changed` adds paths that may have been deleted."""

    def __init__(self, tree: Path, suites: dict[str, Suite], changed: Iterable[str] = ()) -> None:
        self._tree = tree
        self._suites = suites
        self._files = _paths(git(tree, "ls-files", "-z", "-co", "--exclude-standard")) | {*changed}
        self._digests: dict[str, bytes] = {}
        self._imports: dict[str, set[str]] = {}
        self._named = {name: self._expand(suite.inputs) for name, suite in suites.items()}
        code = {path for path in self._files if not _is_text(path)}
        self._of_tests = {path for path in code if path.startswith("tests/")}
        self._product = code - self._of_tests
        self._shared = self._product.difference(*self._named.values())
        self._data = self._data_by_package()

    def hash_of(self, unit: Unit) -> str:
        entries = self._suites[unit.suite].entries()
        selection = sorted(
            (tier, pattern)
            for tier, ceph, pattern in entries
            if ceph == unit.ceph and unit.file in (ALL, file_of(pattern))
        )
        total = hashlib.sha256(repr(selection).encode())
        for path in sorted(self.of(unit.suite, unit.file)):
            total.update(path.encode() + self._digest(path))
        return total.hexdigest()[:16]

    def of(self, suite: str, file: str) -> set[str]:
        """The inputs of one test file, or with `*` of all."""
        directory = f"tests/{suite}/"
        own = {path for path in self._of_tests if path.startswith(directory)}
        own.discard(f"{directory}suite.toml")
        tests = {path for path in own if basename(path).startswith("test_")}
        imported = self._with_imports(tests if file == ALL else [directory + file])
        product = self._shared | self._named[suite] | self._of_used_suites(suite)
        if BROWSER not in imported:
            product = {path for path in product if not path.startswith(WEB_UI)}
        imported |= self._with_imports(["tests/conftest.py", f"{directory}conftest.py"])
        data = [self._data.get(dirname(path), ()) for path in imported]
        return product.union(own - tests, imported, *data)

    def undeclared_uses(self, suite: str, roots: Iterable[Path]) -> dict[str, str]:
        """Return the suites that are missing in `uses`, each with an import that shows it.

        Only the direct imports of the suite's inputs and tests count. `roots` is Python's path.
        """
        if ALL in self._suites[suite].uses:
            return {}
        covered = self.of(suite, ALL)
        packages = self._packages_in(roots)
        tests = {path for path in self._of_tests if path.startswith(f"tests/{suite}/")}
        missing: dict[str, str] = {}
        for importer in sorted(self._named[suite] | tests):
            if not importer.endswith(".py"):
                continue
            imported = self._files_of(self._imported_names(importer), packages) - covered
            for owner, files in self._named.items():
                if found := imported & files:
                    missing.setdefault(owner, f"{importer} imports {min(found)}")
        return missing

    def _packages_in(self, roots: Iterable[Path]) -> dict[str, str]:
        """Map each top-level package to its real directory. The agent is behind a link."""
        return {
            init.parent.name: str(init.parent.resolve().relative_to(self._tree.resolve()))
            for root in roots
            for init in root.glob("*/__init__.py")
        }

    def _files_of(self, modules: Iterable[str], packages: dict[str, str]) -> set[str]:
        paths = set()
        for module in modules:
            top, *rest = module.split(".")
            for directory in (top, packages.get(top, top)):
                stem = "/".join([directory, *rest])
                paths.add(f"{stem}.py")
                if rest:  # a single word may be any string
                    paths.add(f"{stem}/__init__.py")
        return paths & self._files

    def _of_used_suites(self, suite: str) -> set[str]:
        used = self._suites[suite].uses
        if ALL in used:
            return self._product
        return set().union(*(self._named[name] for name in used))

    def _expand(self, patterns: list[str]) -> set[str]:
        found = set()
        for pattern in patterns:
            start = pattern.partition("*")[0]
            below = f"{pattern.rstrip('/')}/*"
            for path in self._files:
                if path.startswith(start) and (matches(pattern, path) or matches(below, path)):
                    found.add(path)
        return found

    def _data_by_package(self) -> dict[str, set[str]]:
        """No import shows who reads a script or a recording, so it counts for its whole package."""
        data: dict[str, set[str]] = {}
        for path in self._of_tests:
            if not path.endswith((".py", "/suite.toml")):
                package = dirname(path)
                while package != "tests" and f"{package}/__init__.py" not in self._files:
                    package = dirname(package)
                data.setdefault(package, set()).add(path)
        return data

    def _with_imports(self, paths: Iterable[str]) -> set[str]:
        seen, waiting = set(), [path for path in paths if path in self._files]
        while waiting:
            path = waiting.pop()
            if path not in seen:
                seen.add(path)
                if path not in self._imports:
                    self._imports[path] = self._read_imports(path)
                waiting += self._imports[path]
        return seen

    def _read_imports(self, path: str) -> set[str]:
        return {name.replace(".", "/") + ".py" for name in self._imported_names(path)} & self._files

    def _imported_names(self, path: str) -> list[str]:
        """Return the dotted names that a file may import. Relative ones begin at the repository."""
        try:
            module = ast.parse((self._tree / path).read_bytes())
        except (FileNotFoundError, SyntaxError):
            return []  # pytest reports it, and its correction changes the hash
        names = []
        for node in ast.walk(module):
            if isinstance(node, ast.ImportFrom):
                parts = path.split("/")[: -node.level] if node.level else []
                source = ".".join([*parts, node.module] if node.module else parts)
                names += [source, *(f"{source}.{alias.name}" for alias in node.names)]
            elif isinstance(node, ast.Import):
                names += [alias.name for alias in node.names]
            elif isinstance(node, ast.Constant) and isinstance(node.value, str):
                names.append(node.value)  # as in `pytest_plugins`, or after `python -m`
        return names

    def _digest(self, path: str) -> bytes:
        if path not in self._digests:
            file = self._tree / path
            if file.is_symlink():
                content = bytes(file.readlink())
            elif file.is_file():
                content = b"%o " % (file.stat().st_mode & 0o100) + file.read_bytes()
            else:
                content = b"deleted"
            self._digests[path] = hashlib.sha256(content).digest()
        return self._digests[path]
