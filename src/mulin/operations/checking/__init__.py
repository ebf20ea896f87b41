"""`mulin check`: reports unsafe or missing configuration, with remedies, in Chinese and English."""
