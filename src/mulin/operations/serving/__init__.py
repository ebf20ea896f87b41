"""Running an installation: the web server, the worker, and their supervisor."""
