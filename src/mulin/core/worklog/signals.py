"""What the log of visits asks of the apps that record them."""

from django.dispatch import Signal

# Sent with `contacts` and `viewer`; a receiver returns what was found at its visits, by their `source_uuid`.
findings_wanted = Signal()
