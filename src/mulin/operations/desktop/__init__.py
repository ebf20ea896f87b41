"""`mulin start`: running Mulin on an office computer, with a browser and no commands."""
