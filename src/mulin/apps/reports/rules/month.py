"""The section codes and comment length limit of the monthly report."""

SECTIONS = ("heard", "doing", "judged", "decided", "late", "urged", "topics", "raised", "meetings", "work", "problems")
LONGEST_NOTE = 2000
