"""The imports that describe the sub-district itself: places, units and accounts."""
