"""The roles of the files that a resident sends with a voice, a supplement or an evaluation."""

RESIDENT_PHOTO_ROLES = ("said", "added", "judged")
WITHHOLDABLE_PHOTO_ROLES = ("said", "added")  # what `Voice.photos_withheld` keeps from the units
RECORDING_ROLES = ("said_aloud", "added_aloud", "judged_aloud")
REPORT_RECORDING, ADDITION_RECORDING, EVALUATION_RECORDING = RECORDING_ROLES
REPLACED_PHOTO = "replaced"  # a photo that its speaker or a worker removed; only local staff still see it
