"""The staff pages of imports: uploading, previewing, and past imports."""
