"""The fixture of the full export's tests."""

from tests.new_street import street  # noqa: F401 - a fixture
