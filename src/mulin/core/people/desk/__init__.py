"""Staff pages for residents, guests, households, doors and marks, and the parts that other apps show too."""
