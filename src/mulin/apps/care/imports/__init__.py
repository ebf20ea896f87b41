"""The imports of helpers and of residents who need one."""
