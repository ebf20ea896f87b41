"""Moving an installation to another database, and the PostgreSQL schemas that hold one installation each."""
