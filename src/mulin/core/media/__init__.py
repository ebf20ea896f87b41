"""Audio and video files: their format, their length, and running ffmpeg on them."""
