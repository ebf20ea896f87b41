"""Reading a danger to life in what somebody wrote, for every app. `reading.read_danger` is the way in."""
