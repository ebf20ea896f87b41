"""One Django app for each feature. They share core's events; only surveys, diary and reports import `voice`."""
