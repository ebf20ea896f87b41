"""The operator's status page: background jobs, backups and restore drills, and alarms with remedies."""
