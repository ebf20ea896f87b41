"""`mulin init`, which turns the installed package into an empty sub-district installation."""
