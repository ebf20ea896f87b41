"""What apps offer for publication: newspaper stories, chat group posts and budget results."""
