"""Compiled loops are optional and are loaded only from a folder of one's own."""

import ctypes

import pytest

from mulin import compiled


@pytest.fixture
def source(tmp_path, monkeypatch):
    monkeypatch.setenv("MULIN_CACHE", str(tmp_path / "cache"))
    compiled.load_c_library.cache_clear()
    folder = tmp_path / "half"
    folder.mkdir()
    (folder / "kernel.c").write_text("int half(int n) { return n / 2; }\n")
    yield folder / "kernel.c"
    compiled.load_c_library.cache_clear()


def test_changed_source_is_rebuilt(source):
    library = compiled.load_c_library(source)

    assert library is not None
    assert library.half(ctypes.c_int(84)) == 42

    source.write_text("int half(int n) { return n - 1; }\n")
    compiled.load_c_library.cache_clear()
    rebuilt_library = compiled.load_c_library(source)

    assert rebuilt_library is not None
    assert rebuilt_library.half(ctypes.c_int(84)) == 83


def test_nothing_is_compiled_in_production(source, monkeypatch):
    monkeypatch.setenv("MULIN_MODE", "production")
    assert compiled.load_c_library(source) is None


def test_nothing_is_compiled_when_kernels_are_turned_off(source, monkeypatch):
    monkeypatch.setenv("MULIN_KERNEL", "0")
    assert compiled.load_c_library(source) is None


def test_a_folder_others_can_write_to_is_not_trusted(source, monkeypatch, tmp_path):
    (tmp_path / "mulin").mkdir()
    (tmp_path / "mulin").chmod(0o777)
    monkeypatch.setenv("MULIN_CACHE", str(tmp_path))

    assert compiled.load_c_library(source) is None


def test_failing_compiler_gives_no_library(source, monkeypatch, tmp_path):
    compiler = tmp_path / "cc"
    compiler.write_text("#!/bin/sh\nexit 1\n")
    compiler.chmod(0o755)
    monkeypatch.setenv("PATH", str(tmp_path))

    assert compiled.load_c_library(source) is None
