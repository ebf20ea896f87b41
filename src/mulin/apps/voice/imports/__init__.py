"""The import of reports received elsewhere, such as a hotline's export."""
