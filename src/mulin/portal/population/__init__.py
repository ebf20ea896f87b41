"""The page of population change (人口变动)."""
